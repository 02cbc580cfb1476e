package io.meshkit.server.api.watch;

import io.meshkit.server.runtime.config.JournalSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import java.time.Duration;

/**
 * The limits of watches on a node, from the {@code watch.*} settings.
 *
 * @param bufferRevisionsMax the number of newest revisions buffered for all watchers; watchers that are further behind
 *     read the journal, the stored history of changes
 * @param bufferBytesMax the buffer's size limit in journal bytes; the newest revision is always buffered
 * @param catchUpsMax the number of watchers that may read the store concurrently
 * @param bookmarkInterval the longest time without a message on a watch
 */
public record WatchLimits(int bufferRevisionsMax, long bufferBytesMax, int catchUpsMax, Duration bookmarkInterval) {

    public static WatchLimits of(ServerConfig config) {
        return new WatchLimits(
                config.get(JournalSettings.WATCH_BUFFER_REVISIONS_MAX),
                // The buffer may use at most an eighth of the heap, where each journal byte takes up to HEAP_PER_BYTE
                // bytes.
                Math.min(
                        config.get(JournalSettings.WATCH_BUFFER_BYTES_MAX),
                        Runtime.getRuntime().maxMemory() / 8 / Feed.HEAP_PER_BYTE),
                config.get(JournalSettings.WATCH_CATCH_UPS_MAX),
                Duration.ofMillis(config.get(JournalSettings.WATCH_BOOKMARK_INTERVAL_MS)));
    }

    public WatchLimits {
        require(bufferRevisionsMax >= 1, "bufferRevisionsMax");
        require(bufferBytesMax >= 1, "bufferBytesMax");
        require(catchUpsMax >= 1, "catchUpsMax");
        require(bookmarkInterval.isPositive(), "bookmarkInterval");
    }

    private static void require(boolean condition, String name) {
        if (!condition) {
            throw new IllegalArgumentException(name + " is out of range");
        }
    }
}
