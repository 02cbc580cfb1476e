package io.meshkit.bench.run.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SteadyLoopTest {
    @Test
    void run_generatorFallsBehind_countsLatencyFromTheSchedule() throws InterruptedException {
        OperationStats stats = SteadyLoop.run(
                sequence -> {
                    if (sequence == 1) {
                        new CompletableFuture<Integer>()
                                .completeOnTimeout(0, 100, TimeUnit.MILLISECONDS)
                                .join();
                        throw new IllegalStateException("blocked the generator");
                    }
                    return CompletableFuture.completedFuture(0);
                },
                1_000,
                Duration.ofMillis(10));

        assertThat(stats.operations()).isEqualTo(9);
        assertThat(stats.percentileMs(0)).isGreaterThan(90);
        assertThat(stats.errors()).isEqualTo(Map.of("IllegalStateException", 1L));
    }

    @Test
    void run_whileNothingIsAnswered_goesOnStarting() throws InterruptedException {
        CompletableFuture<Integer> stall = new CompletableFuture<>();

        OperationStats tally = SteadyLoop.run(
                sequence -> {
                    if (sequence < 20) {
                        return stall;
                    }
                    stall.complete(1);
                    return CompletableFuture.failedFuture(RegistryException.of(ErrorCode.OVERLOADED, "full", ""));
                },
                200,
                Duration.ofMillis(100));

        assertThat(tally.operations()).isEqualTo(19);
        assertThat(tally.retries()).isEqualTo(19);
        assertThat(tally.errors()).isEqualTo(Map.of("OVERLOADED", 1L));
    }
}
