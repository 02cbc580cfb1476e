package io.meshkit.client;

import java.util.concurrent.CompletionStage;

/**
 * Starts and stops the work on the shards that a process acquires; see {@link MeshKitClient#own}. Calls for one shard
 * never overlap; calls for different shards do, and may block. Each {@code acquired} that returns is followed by
 * {@code released}, by {@code lost}, or by both in that order.
 */
public interface ShardHandler {
    /**
     * Called before {@link #acquired}, to do what takes long and changes nothing, such as loading a cache. If the shard
     * is moving, its old holder serves it until this method returns, so what is loaded here may be outdated by then.
     * Each call that returns is followed by {@code acquired} or by {@link #discard}.
     *
     * @throws Exception if this process cannot serve the shard, with the same result as in {@code acquired}
     * @see ShardOwnerOptions#withPrepareTimeout
     */
    default void prepare(IncomingShard shard) throws Exception {}

    /** Called if this process will not acquire a shard that it has prepared. Free what {@link #prepare} has loaded. */
    default void discard(IncomingShard shard) throws Exception {}

    /**
     * Called when this process has acquired the shard. Start working on it, and return.
     *
     * @throws Exception if the work did not start. It is logged, and its message is shown to operators. The shard is
     *     tried again after a pause, and moves to another worker if it keeps failing here
     * @see ShardOwnerOptions#withStartTimeout
     */
    void acquired(OwnedShard shard) throws Exception;

    /**
     * Called when the shard is moving to another process. Finish the work on it. No other process starts before the
     * stage completes; until then the shard {@linkplain OwnedShard#isOwned() is owned}.
     *
     * @return a stage that completes when the work has stopped. If it fails, the work is assumed to continue, and this
     *     method is called again
     */
    CompletionStage<?> released(OwnedShard shard) throws Exception;

    /**
     * Called when this process can no longer be sure that it holds the shard. Stop immediately, and return when the
     * work has stopped: another process may take the shard after a third of the lease's TTL, or sooner if this process
     * was paused. It may be called before {@code released} has completed.
     */
    void lost(OwnedShard shard) throws Exception;
}
