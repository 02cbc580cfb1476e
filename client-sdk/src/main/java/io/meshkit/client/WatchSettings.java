package io.meshkit.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options for one watch. Immutable; each {@code with} method returns a modified copy.
 *
 * @param silence how long the stream may go without a message before it counts as broken; must be positive. Servers
 *     send a bookmark (a progress notification) at least every 10 s, so a shorter time breaks healthy streams
 * @param resync what to do if the revision from which the watch must resume was compacted: true restarts from the
 *     initial state after {@link WatchListener#onResync}, and false ends the watch with COMPACTED
 * @param node the id of the only node to use, or null for any node
 */
public record WatchSettings(
        Duration silence, boolean resync, @Nullable String node) {

    /** A silence limit of 30 s (three missed bookmarks), with resyncs, on any node. */
    public static final WatchSettings DEFAULT = new WatchSettings(Duration.ofSeconds(30), true, null);

    public WatchSettings {
        if (silence.isZero() || silence.isNegative()) {
            throw new IllegalArgumentException("the watch's silence timeout must be positive: " + silence);
        }
    }

    public WatchSettings withSilence(Duration silence) {
        return new WatchSettings(silence, resync, node);
    }

    public WatchSettings withResync(boolean resync) {
        return new WatchSettings(silence, resync, node);
    }

    public WatchSettings withNode(@Nullable String node) {
        return new WatchSettings(silence, resync, node);
    }
}
