package io.meshkit.server.discovery.xds;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The metrics of xDS: open streams, and responses sent and rejected (NACKed) by resource type. Thread-safe. */
final class XdsMetrics {
    private final Map<ResourceType, Counters> counters = new EnumMap<>(ResourceType.class);

    private record Counters(Counter responses, Counter bytes, Counter refusals) {}

    XdsMetrics(MetricRegistry registry, Gauge<Number> streams) {
        registry.register("meshkit_xds_streams", streams);
        for (ResourceType type : ResourceType.values()) {
            String label = "{type=\"" + type.label() + "\"}";
            counters.put(
                    type,
                    new Counters(
                            registry.counter("meshkit_xds_responses_total" + label),
                            registry.counter("meshkit_xds_sent_bytes_total" + label),
                            registry.counter("meshkit_xds_refusals_total" + label)));
        }
    }

    void recordSent(ResourceType type, int bytes) {
        countersFor(type).responses().inc();
        countersFor(type).bytes().inc(bytes);
    }

    void recordRejected(ResourceType type) {
        countersFor(type).refusals().inc();
    }

    private Counters countersFor(ResourceType type) {
        return Objects.requireNonNull(counters.get(type));
    }
}
