package io.meshkit.client;

import io.meshkit.client.internal.threads.ApplicationCode;
import io.meshkit.client.internal.threads.ClientThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A {@link ShardHandler} that finishes the work on a shard in a blocking method, instead of returning a stage. */
public interface BlockingShardHandler extends ShardHandler {
    /**
     * Called on a thread of its own when the shard is moving to another process. Return when the work on it has stopped. No
     * other process starts before that, unless the shard is lost: {@link #lost} may be called while this method runs.
     *
     * @throws Exception if the work continues; this method is then called again
     */
    void release(OwnedShard shard) throws Exception;

    @Override
    default CompletionStage<?> released(OwnedShard shard) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        ApplicationCode origin = ApplicationCode.ofCurrentThread();
        ClientThreads.CALLBACKS.execute(() -> {
            Throwable thrown = origin.run(() -> release(shard));
            if (thrown == null) {
                stopped.complete(null);
            } else {
                stopped.completeExceptionally(thrown);
            }
        });
        return stopped;
    }
}
