package io.meshkit.client.internal.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.OwnedShard;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;

/**
 * The {@link OwnedShard} that the application's handler receives: one period during which this process holds a shard,
 * identified by an epoch that serves as a fencing token. It ends when the process releases the shard, or when its lease
 * is too close to expiry. Thread-safe.
 */
public final class HeldShard implements OwnedShard {
    private final long epoch;
    private final LeaseGuard leaseGuard;
    private volatile Shard record;
    private volatile boolean ended;

    HeldShard(Shard record, long epoch, LeaseGuard leaseGuard) {
        this.record = record;
        this.epoch = epoch;
        this.leaseGuard = leaseGuard;
    }

    void update(Shard newRecord) {
        record = newRecord;
    }

    void end() {
        ended = true;
    }

    /** Returns how long the shard must stay claimed after it has {@linkplain #end ended}, if the handler may still run. */
    long safetyMarginNanos() {
        return leaseGuard.marginNanos();
    }

    @Override
    public String namespace() {
        return record.getNamespace();
    }

    @Override
    public String id() {
        return record.getShardId();
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public Shard record() {
        return record;
    }

    @Override
    public boolean isOwned() {
        return !ended && leaseGuard.isValid();
    }

    /**
     * Adds this shard's epoch as a fencing token, so that the registry rejects the mutation if ownership has changed.
     */
    @Override
    public MutationOptions guarded(MutationOptions options) {
        if (!isOwned()) {
            throw RegistryException.of(
                    ErrorCode.LEASE_EXPIRED, this + " is no longer owned by this worker", "Stop working on the shard.");
        }
        return options.toBuilder()
                .setFencingShard(namespace() + "/" + id())
                .setFencingToken(epoch)
                .build();
    }

    @Override
    public String toString() {
        return "shard " + namespace() + "/" + id() + " (epoch " + epoch + ")";
    }
}
