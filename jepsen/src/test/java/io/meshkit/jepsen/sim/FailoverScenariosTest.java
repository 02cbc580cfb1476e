package io.meshkit.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.sim.Step.ClusterEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverScenariosTest {
    private static final Step SETTLE = new Step.Run(200);
    private static final Step DOWN = new Step.ChangeCluster(0, 0, ClusterEvent.PEER_DOWN);
    private static final Step SECOND = new Step.Tick(1_000);
    private static final Step MINUTE = new Step.Tick(60_000);

    private static int failovers(Step... steps) {
        List<Step> schedule = new ArrayList<>(FailoverScenarios.setUp());
        schedule.addAll(List.of(steps));
        return failovers(new Schedule(3, schedule));
    }

    private static int failovers(Schedule schedule) {
        SimResult result = Simulation.run(schedule);
        assertThat(result.failure()).isEmpty();
        return result.failovers();
    }

    @Test
    void deadCluster_failsOver() {
        assertThat(failovers(DOWN, SETTLE, SECOND, MINUTE, SETTLE)).isOne();
    }

    @Test
    void partition_neitherTheOldLeaderNorTheNewOneFailsOver() {
        assertThat(failovers(
                        DOWN,
                        SETTLE,
                        SECOND,
                        SETTLE,
                        new Step.Isolate(0),
                        MINUTE,
                        new Step.Elect(1),
                        SETTLE,
                        SECOND,
                        new Step.Tick(15_000),
                        SETTLE))
                .isZero();
    }

    @Test
    void randomSchedules_containFailovers() {
        assertThat(IntStream.range(0, 20)
                        .map(i -> failovers(ScheduleGenerator.random(8L * i + 7, 150)))
                        .sum())
                .isPositive();
    }
}
