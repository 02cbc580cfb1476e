package io.omnirelay.cli.ops.backup;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.BlockingWatch;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.WatchSignal;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import io.omnirelay.cli.common.Session;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a consistent snapshot of records at one revision, by opening a watch that ends after its initial state. Backup
 * and restore use it.
 *
 * @param node the node to read from; null for any
 */
public record RecordScan(Session session, @Nullable String node) {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** An open scan of the records at one revision. It can be iterated only once. */
    public record Records(BlockingWatch watch, long revision) implements AutoCloseable {
        /**
         * Passes each record to the consumer.
         *
         * @throws ConnectionLostException if the connection breaks
         */
        public void forEach(Consumer<RegistryRecord> consumer) {
            for (WatchResponse message = next(watch, true); !message.hasSynced(); message = next(watch, true)) {
                message.getState().getRecordsList().forEach(consumer);
            }
        }

        @Override
        public void close() {
            watch.close();
        }
    }

    /**
     * Starts a scan.
     *
     * @param kinds the record kinds to read; empty for all
     */
    public Records open(List<String> kinds) {
        WatchRequest request = WatchRequest.newBuilder()
                .addAllKinds(kinds)
                .setWatch(WatchOptions.newBuilder()
                        .setStart(WatchStart.WATCH_START_INITIAL_STATE)
                        .setUntilSynced(true))
                .build();
        BlockingWatch watch = session.client()
                .blockingWatch(
                        session.withReadOptions(request),
                        WatchSettings.DEFAULT.withResync(false).withNode(node));
        try {
            // The first message of the watch supplies the snapshot's revision.
            return new Records(watch, next(watch, false).getRevision());
        } catch (RuntimeException e) {
            watch.close();
            throw e;
        }
    }

    /**
     * Returns the next message that is not a bookmark (a progress notification without records).
     *
     * @param hasReceivedData true if the scan has begun, in which case a disconnect fails it instead of being retried
     */
    private static WatchResponse next(BlockingWatch watch, boolean hasReceivedData) {
        try {
            long deadlineNanos = System.nanoTime() + IDLE_TIMEOUT.toNanos();
            RegistryException lastError = null;
            while (System.nanoTime() - deadlineNanos < 0) {
                switch (watch.next(IDLE_TIMEOUT)) {
                    case WatchSignal.Received received
                    when !received.message().hasBookmark() -> {
                        return received.message();
                    }
                    case WatchSignal.Disconnected disconnect -> {
                        lastError = disconnect.cause();
                        if (hasReceivedData) {
                            throw new ConnectionLostException(lastError);
                        }
                    }
                    case null, default -> {}
                }
            }
            throw lastError != null
                    ? lastError
                    : RegistryException.of(
                            ErrorCode.DEADLINE_EXCEEDED,
                            "timed out reading the records: the registry has sent nothing for "
                                    + IDLE_TIMEOUT.toSeconds() + " s",
                            "To check the quorum, run: omnirelay quorum status");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED, "interrupted while reading the records", "Repeat the command.", e);
        }
    }
}
