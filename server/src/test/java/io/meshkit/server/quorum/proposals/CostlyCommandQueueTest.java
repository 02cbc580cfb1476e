package io.meshkit.server.quorum.proposals;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.CommandOutcome;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CostlyCommandQueueTest {
    private static final CommandOutcome POSTPONED =
            CommandOutcome.newBuilder().setPostponed(true).build();
    private static final CommandOutcome DONE = CommandOutcome.getDefaultInstance();

    private final CostlyCommandQueue turns = new CostlyCommandQueue();

    private CommandOutcome costly(String principal, long ms, Supplier<CommandOutcome> inTurn) {
        return turns.repeat(principal, POSTPONED, Deadline.inMs(ms), inTurn);
    }

    @Test
    void principalHasOneTurn_andTheNodeTwo_whileOrdinaryCommandsPass() {
        CommandOutcome outcome = costly("a", 60_000, () -> {
            assertThat(costly("a", 1, () -> DONE)).isEqualTo(POSTPONED);
            return costly("b", 60_000, () -> {
                assertThat(costly("c", 1, () -> DONE)).isEqualTo(POSTPONED);
                return turns.repeat("a", DONE, Deadline.inMs(60_000), () -> POSTPONED);
            });
        });

        assertThat(outcome).isEqualTo(DONE);
        assertThat(costly("a", 60_000, () -> costly("c", 60_000, () -> DONE))).isEqualTo(DONE);
    }

    @Test
    void commandThatIsPostponedAgain_isRepeated() {
        Iterator<CommandOutcome> outcomes = List.of(POSTPONED, POSTPONED, DONE).iterator();

        assertThat(costly("a", 60_000, outcomes::next)).isEqualTo(DONE);
    }
}
