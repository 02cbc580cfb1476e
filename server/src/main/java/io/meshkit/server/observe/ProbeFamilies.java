package io.meshkit.server.observe;

import static io.meshkit.server.observe.MetricFamily.counter;
import static io.meshkit.server.observe.MetricFamily.gauge;

import io.meshkit.probes.ProbeMetric;
import java.util.List;
import java.util.stream.Stream;

/** Declares the Prometheus metrics about probes (a node's periodic self-checks) and chaos experiments. */
final class ProbeFamilies {
    private ProbeFamilies() {}

    static final List<MetricFamily> ALL = Stream.concat(
                    ProbeMetric.ALL.stream().map(ProbeFamilies::toFamily),
                    Stream.of(gauge(
                            "meshkit_experiment_active",
                            "1 while a chaos experiment is injecting a fault into this node.")))
            .toList();

    private static MetricFamily toFamily(ProbeMetric metric) {
        return (metric.isCounter() ? counter(metric.name(), metric.help()) : gauge(metric.name(), metric.help()))
                .withLabels("probe");
    }
}
