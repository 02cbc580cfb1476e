package io.meshkit.domain.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rebalance.RebalanceStatuses;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import org.junit.jupiter.api.Test;

class ReadMemoryTest {
    private long heldBytes;

    private void hold(long bytes) {
        heldBytes += bytes;
        if (heldBytes > 8_000) {
            throw RegistryException.of(ErrorCode.LIMIT_EXCEEDED, "too large", "");
        }
    }

    @Test
    void namespaceThatIsTooLarge_failsAlone() {
        try (Registry registry = new Registry().atNewestLevel()) {
            for (int i = 0; i < 100; i++) {
                registry.mutate(Make.shard("large", "s" + i, ""));
            }
            registry.mutate(Make.shard("small", "s", ""));

            assertThat(RebalanceStatuses.compute(registry.store, "", this::hold))
                    .extracting(RebalanceStatus::getState)
                    .containsExactly(RebalanceState.REBALANCE_STATE_FAILED, RebalanceState.REBALANCE_STATE_STEADY);
        }
    }
}
