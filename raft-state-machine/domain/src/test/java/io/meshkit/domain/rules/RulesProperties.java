package io.meshkit.domain.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.testing.Samples;
import io.meshkit.v1.RestoreRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the registry's rules after each step of random runs of all mutations. The system properties {@code rules.runs}
 * and {@code rules.seed} select a longer or another series.
 */
@Tag(Samples.TAG)
class RulesProperties {
    private static final int RUNS = Integer.getInteger("rules.runs", Samples.count(50));

    /** So many runs reach the states that the rarest RPCs need. */
    private static final int LONG_RUNS = 2_000;

    /** Every run sends these while it connects its regions. */
    private static final List<String> RPCS_OF_THE_SET_UP = List.of("StartReplication", "FollowPrimary");

    @Test
    void everyRule_holdsAfterEveryMutation() {
        Series series = Series.run(FeatureLevel.NEWEST, Long.getLong("rules.seed", 1), RUNS);

        assertThat(series.faults()).isEmpty();
        if (RUNS >= LONG_RUNS) {
            series.appliedRpcs().addAll(RPCS_OF_THE_SET_UP);
            // It needs a plan that a leader has carried out, and these runs have no leader.
            series.appliedRpcs().add("RollbackRebalancePlan");
            assertThat(series.appliedRpcs()).containsAll(RpcRule.mutationNames());
        }
    }

    /** These runs combine several restores, which few others do. */
    @ParameterizedTest
    @ValueSource(longs = {9142, 9345, 9355})
    void everyRule_holdsAfterRepeatedRestores(long seed) {
        assertThat(Series.run(FeatureLevel.NEWEST, seed, 1).faults()).isEmpty();
    }

    @Test
    void everyMutation_getsValidRequests() {
        RandomRequests requests = new RandomRequests(new Random(1), List.of());

        assertThat(RandomRequests.PROTOTYPES)
                .as("Add the fields that a new RPC needs to Vocabulary.")
                .filteredOn(prototype -> !RPCS_OF_THE_SET_UP.contains(Requests.rpcName(prototype)))
                // A run sends the steps of a restore together.
                .filteredOn(prototype -> !(prototype instanceof RestoreRequest))
                .flatMap(prototype ->
                        RegistryStateMachine.validate(Commands.wrap(requests.next(prototype), "a")).stream()
                                .map(error -> Requests.rpcName(prototype) + ": " + error.getMessage())
                                .toList())
                .isEmpty();
    }
}
