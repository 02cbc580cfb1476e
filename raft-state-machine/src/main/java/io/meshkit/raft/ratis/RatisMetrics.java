package io.meshkit.raft.ratis;

import io.meshkit.raft.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counting;
import org.apache.ratis.thirdparty.com.codahale.metrics.Gauge;
import org.apache.ratis.thirdparty.com.codahale.metrics.Metric;
import org.apache.ratis.thirdparty.com.codahale.metrics.Sampling;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * Exports Ratis's own metrics as plain numbers for the node's metrics endpoint. Ratis keeps them in a shaded registry
 * that is global to the JVM, so one member's metrics are selected by their name prefix.
 */
final class RatisMetrics {
    private static final double NANOS_PER_MS = 1e6;

    private RatisMetrics() {}

    /**
     * Returns the member's metrics, sorted by their names {@code <component>.<metric>}. A timer yields two values,
     * with the suffixes {@code .count} and {@code .p99_ms}.
     */
    static Map<String, Number> collect(NodeId member, RaftGroupId group) {
        Map<String, Number> metrics = new TreeMap<>();
        for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
            MetricRegistryInfo info = registry.getMetricRegistryInfo();
            if (!(registry instanceof RatisMetricRegistryImpl impl) || !belongsTo(info.getPrefix(), member, group)) {
                continue;
            }
            String namePrefix =
                    String.join(".", info.getApplicationName(), info.getMetricsComponentName(), info.getPrefix(), "");
            for (Map.Entry<String, Metric> metric :
                    impl.getDropWizardMetricRegistry().getMetrics().entrySet()) {
                String name = metric.getKey();
                String shortName = name.startsWith(namePrefix) ? name.substring(namePrefix.length()) : name;
                addMetric(metrics, info.getMetricsComponentName() + "." + shortName, metric.getValue());
            }
        }
        return metrics;
    }

    private static boolean belongsTo(String prefix, NodeId member, RaftGroupId group) {
        return prefix.equals(member.value()) || prefix.startsWith(member.value() + "@" + group);
    }

    private static void addMetric(Map<String, Number> metrics, String name, Metric metric) {
        switch (metric) {
            case Timer timer -> {
                metrics.put(name + ".count", timer.getCount());
                metrics.put(name + ".p99_ms", timer.getSnapshot().get99thPercentile() / NANOS_PER_MS);
            }
            case Gauge<?> gauge -> {
                if (gauge.getValue() instanceof Number number) {
                    metrics.put(name, number);
                }
            }
            case Counting counting -> {
                metrics.put(name + (metric instanceof Sampling ? ".count" : ""), counting.getCount());
            }
            default -> {}
        }
    }
}
