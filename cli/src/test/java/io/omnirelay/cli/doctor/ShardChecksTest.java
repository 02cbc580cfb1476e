package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardChecksTest {
    private static final RebalanceStatus MOVING = RebalanceStatus.newBuilder()
            .setNamespace("carts")
            .setState(RebalanceState.REBALANCE_STATE_EXECUTING)
            .build();

    @Test
    void failedNamespace_isAWarning_withItsReasonAndACommand() {
        RebalanceStatus failed = RebalanceStatus.newBuilder()
                .setNamespace("orders")
                .setState(RebalanceState.REBALANCE_STATE_FAILED)
                .setDetail("3 shards are unserved")
                .build();

        assertThat(ShardChecks.check(List.of(MOVING, failed))).singleElement().satisfies(finding -> {
            assertThat(finding.isWarning()).isTrue();
            assertThat(finding.observation()).isEqualTo("3 shards are unserved");
            assertThat(finding.command()).endsWith("shards list --namespace orders");
        });
    }

    @Test
    void withoutAFailure_theCheckPasses() {
        assertThat(ShardChecks.check(List.of())).hasSize(1).noneMatch(Finding::isWarning);
        assertThat(ShardChecks.check(List.of(MOVING))).hasSize(1).noneMatch(Finding::isWarning);
    }
}
