package io.meshkit.raft;

import io.meshkit.domain.LogPosition;
import java.io.IOException;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * A {@link Replica} on Apache Ratis and an ordered store.
 *
 * <p>No caller's code runs on Ratis's threads or the apply thread: futures complete on virtual threads.
 */
public interface RatisReplica extends Replica {
    /** {@link io.meshkit.storage.OrderedStore#compactionBytes()} of the live store. */
    long compactionBytes();

    /**
     * Closes the Raft connections that this member has opened to another; it opens new ones when it needs them. Blocks
     * until they are closed, 5 s at most.
     */
    void disconnect(NodeId member);

    /** {@link io.meshkit.storage.OrderedStore#verify} of the live store, and of the file that names it. */
    void verifyStore(LongConsumer bytesRead) throws IOException;

    /** The position of the applied state. */
    LogPosition applied();

    /** The metrics of Ratis and of the replica, by name, for {@code /metrics}. */
    Map<String, Number> metrics();
}
