package io.meshkit.server.api.watch;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

/** The metrics of a node's watches: open watches, their lag, the shared buffer, and the events sent. Thread-safe. */
public final class WatchMetrics {
    private final MetricRegistry registry;
    private final Counter messages;
    private final Counter bytes;
    private final Counter catchUps;
    private final Counter compactedWatches;

    public WatchMetrics(MetricRegistry registry) {
        this.registry = registry;
        this.messages = registry.counter("meshkit_watch_events_total");
        this.bytes = registry.counter("meshkit_watch_event_bytes_total");
        this.catchUps = registry.counter("meshkit_watch_catch_ups_total");
        this.compactedWatches = registry.counter("meshkit_watch_compacted_total");
    }

    void registerGauges(WatchHub hub) {
        registry.register("meshkit_watchers", (Gauge<Number>) hub::watchers);
        registry.register("meshkit_watch_lag_revisions_max", (Gauge<Number>) hub::lagMax);
        registry.register("meshkit_watch_buffer_revisions", (Gauge<Number>)
                () -> hub.feed().size());
        registry.register(
                "meshkit_watch_buffer_bytes", (Gauge<Number>) () -> hub.feed().bytes());
    }

    /** Counts a revision that was sent to a watcher. */
    void recordDelivery(int messageBytes) {
        messages.inc();
        bytes.inc(messageBytes);
    }

    /** Counts a watcher that has fallen behind the buffer and is served from the store. */
    void recordCatchUp() {
        catchUps.inc();
    }

    /** Counts a watch that failed because its revision was compacted. */
    void recordCompacted() {
        compactedWatches.inc();
    }

    public long catchUps() {
        return catchUps.getCount();
    }
}
