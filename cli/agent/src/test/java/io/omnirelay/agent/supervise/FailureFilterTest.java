package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ProbeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class FailureFilterTest {
    /** The messages that are stored within a minute, for a check that runs at this interval. */
    private static List<String> stored(int intervalSeconds, IntFunction<String> messageOfRun) {
        FailureFilter filter = new FailureFilter(0);
        List<String> stored = new ArrayList<>();
        for (int second = 0; second < 60; second++) {
            int run = second / intervalSeconds;
            ProbeResult failed = ProbeResult.newBuilder()
                    .setProbe("http")
                    .setRuns(run + 1)
                    .setMessage(messageOfRun.apply(run))
                    .build();
            if (filter.isDue(failed, TimeUnit.SECONDS.toNanos(second))) {
                filter.markStored(failed);
                stored.add(failed.getMessage());
            }
        }
        return stored;
    }

    @Test
    void outputThatChangesAtEachRun_isStoredOnce() {
        assertThat(stored(1, run -> "status 503: run " + run)).containsExactly("status 503: run 3");
        assertThat(stored(10, run -> "status 503: run " + run)).containsExactly("status 503: run 0");
    }

    @Test
    void newCauseOrOutputThatLasts_isStored() {
        assertThat(stored(1, run -> run < 10 ? "refused" : "status 503: run " + run))
                .containsExactly("refused", "status 503: run 13");
        assertThat(stored(2, run -> run < 10 ? "exit code 1: disk" : "exit code 1: db"))
                .containsExactly("exit code 1: disk", "exit code 1: db");
    }

    @Test
    void alternatingCauses_areStoredOnce() {
        assertThat(stored(2, run -> "status 50" + run % 2)).hasSize(1);
    }
}
