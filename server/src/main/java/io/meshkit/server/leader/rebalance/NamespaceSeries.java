package io.meshkit.server.leader.rebalance;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The metrics that name a namespace, so that each has alerts of its own. Only namespaces with a problem have series, and
 * of those only the ones whose problem began last, so that abandoned namespaces cannot hide a new one. Thread-safe.
 */
final class NamespaceSeries {
    static final int NAMESPACES_MAX = 100;

    private final MetricRegistry registry;

    /** The values by series name, for each namespace with a problem, in the order in which the problems began. */
    private final SequencedMap<String, Map<String, Long>> problems = new LinkedHashMap<>();

    private final Map<String, Long> exported = new ConcurrentHashMap<>();

    NamespaceSeries(MetricRegistry registry) {
        this.registry = registry;
    }

    synchronized void update(RebalanceStatus status) {
        Map<String, Long> values = valuesOf(status);
        if (values.isEmpty()) {
            remove(status.getNamespace());
        } else if (!values.equals(problems.put(status.getNamespace(), values))) {
            export();
        }
    }

    synchronized void remove(String namespace) {
        if (problems.remove(namespace) != null) {
            export();
        }
    }

    synchronized void clear() {
        problems.clear();
        export();
    }

    private static Map<String, Long> valuesOf(RebalanceStatus status) {
        // Ids need no escaping. The label is not called "namespace", which Kubernetes adds to every target.
        String label = "{shard_namespace=\"" + status.getNamespace() + "\"";
        Map<String, Long> values = new HashMap<>();
        values.put(
                "meshkit_rebalance_namespace_failed" + label + "}",
                status.getState() == RebalanceState.REBALANCE_STATE_FAILED ? 1L : 0L);
        values.put(
                "meshkit_rebalance_namespace_shards_unowned" + label + "}",
                status.getUnownedShards() - status.getQuarantinedShardIdsCount());
        values.put("meshkit_rebalance_namespace_workers_failing" + label + "}", (long) status.getFailingNodeIdsCount());
        status.getQuarantinedShardIdsList()
                .forEach(
                        id -> values.put("meshkit_rebalance_shard_quarantined" + label + ",shard=\"" + id + "\"}", 1L));
        values.values().removeIf(value -> value <= 0);
        return values;
    }

    private void export() {
        Map<String, Long> wanted = new HashMap<>();
        problems.sequencedValues().reversed().stream().limit(NAMESPACES_MAX).forEach(wanted::putAll);
        exported.keySet().stream().filter(series -> !wanted.containsKey(series)).forEach(registry::remove);
        exported.keySet().retainAll(wanted.keySet());
        wanted.forEach((series, value) -> {
            if (exported.put(series, value) == null) {
                registry.register(series, (Gauge<Number>) () -> exported.getOrDefault(series, 0L));
            }
        });
    }
}
