package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;

/** A shard that this process holds, from when it acquires the shard until it releases or loses it. Thread-safe. */
public interface OwnedShard {
    String namespace();

    String id();

    /**
     * The owner epoch, which is greater than that of every earlier owner. Send it with writes to your own stores, and
     * have them reject an epoch lower than one they have seen: a thread can pause between checking {@link #isOwned} and
     * writing.
     */
    long epoch();

    /** The shard as the registry has it, with its labels; newer each time it changes. */
    Shard record();

    /**
     * Whether this process may work on the shard. By this process's own clock it becomes false before any other process
     * can hold the shard, even after a pause, and then stays false. Costs one clock read.
     */
    boolean isOwned();

    /**
     * The options with the shard and the epoch: the registry refuses the mutation if another has had the shard since.
     *
     * @throws RegistryException LEASE_EXPIRED if the shard is not owned any more
     */
    MutationOptions guarded(MutationOptions options);

    /** As {@link #guarded(MutationOptions)}, without other options. */
    default MutationOptions guarded() {
        return guarded(MutationOptions.getDefaultInstance());
    }
}
