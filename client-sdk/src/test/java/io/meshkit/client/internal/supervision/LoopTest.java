package io.meshkit.client.internal.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus.Kind;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.client.internal.threads.FakeTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopTest {
    private static final RegistryException OUTAGE = RegistryException.of(ErrorCode.NO_QUORUM, "no majority", "");

    private final FakeTime time = new FakeTime();
    private final long startNanos = time.nanoTime();

    /** The backoff is 10 s, then 20 s, and so on. */
    private final Supervision task = new Supervisor(
                    time,
                    Runnable::run,
                    time::nanoTime,
                    round -> TimeUnit.SECONDS.toNanos(10L * (round + 1)),
                    (_, _) -> {})
            .start(Kind.REGISTRATION, "orders-1");

    /** The second at which each step began. */
    private final List<Long> starts = new ArrayList<>();

    private final Queue<CompletableFuture<Duration>> steps = new ArrayDeque<>();
    private final Loop loop = Loop.async(task, () -> {
        recordStart();
        steps.add(new CompletableFuture<>());
        return steps.element();
    });

    private void recordStart() {
        starts.add(TimeUnit.NANOSECONDS.toSeconds(time.nanoTime() - startNanos));
    }

    private static Duration seconds(long seconds) {
        return Duration.ofSeconds(seconds);
    }

    @Test
    void step_isRepeatedAfterItsPause_orAtAnEarlierWakeUp() {
        loop.wakeWithin(seconds(1));
        time.pass(seconds(1));
        steps.remove().complete(seconds(30));
        loop.wakeWithin(seconds(60));
        time.pass(seconds(30));
        steps.remove().complete(seconds(30));
        loop.wakeWithin(seconds(5));
        time.pass(seconds(5));
        steps.remove().complete(Loop.UNTIL_WOKEN);
        time.pass(seconds(1_000));

        assertThat(starts).containsExactly(1L, 31L, 36L);
    }

    @Test
    void wakeUpsDuringAStep_causeOneMoreStepAfterIt() {
        loop.wakeWithin(Duration.ZERO);
        CompletableFuture<Void> first = loop.currentStep();
        loop.wakeWithin(Duration.ZERO);
        loop.retryWithin(seconds(1));
        time.pass(seconds(7));
        assertThat(first).isNotDone();

        steps.remove().complete(Loop.UNTIL_WOKEN);
        steps.remove().complete(Loop.UNTIL_WOKEN);
        time.pass(seconds(1_000));

        assertThat(first).isDone();
        assertThat(starts).containsExactly(0L, 7L);
    }

    @Test
    void failure_isReported_andWakeUpsDoNotShortenItsBackoff() {
        loop.wakeWithin(Duration.ZERO);
        loop.wakeWithin(Duration.ZERO);
        steps.remove().completeExceptionally(OUTAGE);
        assertThat(task.status().state()).isEqualTo(State.RETRYING);
        assertThat(task.status().lastProblem()).isSameAs(OUTAGE);
        loop.wakeWithin(Duration.ZERO);
        time.pass(seconds(10));
        steps.remove().completeExceptionally(OUTAGE);
        time.pass(seconds(20));
        steps.remove().complete(Loop.UNTIL_WOKEN);

        assertThat(starts).containsExactly(0L, 10L, 30L);
        assertThat(task.status().state()).isEqualTo(State.RUNNING);
    }

    @Test
    void retry_shortensTheBackoff_evenIfItIsRequestedBeforeTheFailure() {
        loop.wakeWithin(Duration.ZERO);
        loop.retryWithin(seconds(1));
        steps.remove().completeExceptionally(OUTAGE);
        time.pass(seconds(1));
        steps.remove().completeExceptionally(OUTAGE);
        loop.retryWithin(seconds(2));
        time.pass(seconds(2));

        assertThat(starts).containsExactly(0L, 1L, 3L);
    }

    @Test
    void errors_ofTheStepAndOfItsHandler_doNotEndTheLoop() {
        Loop.Task broken = new Loop.Task() {
            @Override
            public Duration step() {
                recordStart();
                throw new AssertionError("thrown by the test");
            }

            @Override
            public Duration onFailure(RegistryException problem, Duration backoff) {
                throw new IllegalStateException("thrown by the test");
            }
        };

        new Loop(task, broken).wakeWithin(Duration.ZERO);
        time.pass(seconds(30));

        assertThat(starts).containsExactly(0L, 10L, 30L);
        assertThat(task.status().lastProblem()).hasMessageContaining("AssertionError");
    }

    @Test
    void closing_endsTheLoop_evenIfItsStepAsksForNoPause() {
        loop.wakeWithin(Duration.ZERO);
        task.close();
        steps.remove().complete(Duration.ZERO);
        loop.wakeWithin(seconds(1));
        time.pass(seconds(1_000));

        assertThat(starts).containsExactly(0L);
    }
}
