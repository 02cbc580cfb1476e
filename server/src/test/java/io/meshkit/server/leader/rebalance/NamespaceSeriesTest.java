package io.meshkit.server.leader.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NamespaceSeriesTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final NamespaceSeries series = new NamespaceSeries(registry);

    private static RebalanceStatus.Builder abandoned(String namespace) {
        return RebalanceStatus.newBuilder()
                .setNamespace(namespace)
                .setState(RebalanceState.REBALANCE_STATE_FAILED)
                .setUnownedShards(8);
    }

    private static String failed(String namespace) {
        return "meshkit_rebalance_namespace_failed{shard_namespace=\"" + namespace + "\"}";
    }

    @Test
    void newProblem_hasItsOwnSeries_howeverManyNamespacesAreAbandoned() {
        IntStream.range(0, 1_000)
                .forEach(i -> series.update(abandoned("old-" + i).build()));
        series.update(abandoned("orders").build());
        // The leader examines every namespace again and again.
        IntStream.range(0, 1_000)
                .forEach(i ->
                        series.update(abandoned("old-" + i).setUnownedShards(9).build()));

        assertThat(registry.getNames())
                .hasSize(2 * NamespaceSeries.NAMESPACES_MAX)
                .contains(failed("orders"))
                .doesNotContain(failed("old-900"));

        series.update(RebalanceStatus.newBuilder().setNamespace("orders").build());
        assertThat(registry.getNames()).doesNotContain(failed("orders")).contains(failed("old-900"));

        series.clear();
        assertThat(registry.getNames()).isEmpty();
    }

    @Test
    void quarantinedShard_isNamed_andNotCountedAsUnowned() {
        series.update(abandoned("orders")
                .setUnownedShards(1)
                .addQuarantinedShardIds("s7")
                .build());

        assertThat(registry.getNames())
                .containsExactlyInAnyOrder(
                        failed("orders"),
                        "meshkit_rebalance_shard_quarantined{shard_namespace=\"orders\",shard=\"s7\"}");
    }
}
