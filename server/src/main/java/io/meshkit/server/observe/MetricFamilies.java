package io.meshkit.server.observe;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog of all of the server's Prometheus metrics. {@code /metrics} takes its types and help texts from it,
 * docs/reference/metrics.md is generated from it, and alerts and dashboards are checked against it.
 */
public final class MetricFamilies {
    private MetricFamilies() {}

    public static final List<MetricFamily> ALL = Stream.of(
                    RaftFamilies.ALL,
                    StateFamilies.ALL,
                    RegionFamilies.ALL,
                    DiscoveryFamilies.ALL,
                    ProbeFamilies.ALL,
                    CallFamilies.ALL)
            .flatMap(List::stream)
            .toList();

    private static final Map<String, MetricFamily> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(MetricFamily::name, Function.identity()));

    /** Returns the family, or null if it is not declared. */
    static @Nullable MetricFamily find(String name) {
        return BY_NAME.get(name);
    }
}
