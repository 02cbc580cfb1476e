package io.meshkit.client.internal.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.TaskStatus.Kind;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.client.internal.threads.FakeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SupervisionTest {
    private static final RegistryException OUTAGE = RegistryException.of(ErrorCode.NO_QUORUM, "no majority", "");
    private static final RegistryException TIMEOUT = RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "late", "");
    private static final RegistryException REFUSAL = RegistryException.of(ErrorCode.FORBIDDEN, "not you", "Grant it.");
    private static final Duration LONG = Duration.ofMinutes(10);

    private final FakeTime time = new FakeTime();
    private final List<String> log = new ArrayList<>();
    private final Supervisor supervisor = new Supervisor(
            time,
            Runnable::run,
            time::nanoTime,
            round -> TimeUnit.SECONDS.toNanos(round + 1),
            (message, cause) -> log.add(message));
    private final Supervision task = supervisor.start(Kind.LEADER_LOOP, "billing");

    @Test
    void problem_isLoggedOnce_againWhenItsKindChanges_andWhenItIsOver() {
        task.failed(OUTAGE);
        task.failed(TIMEOUT);
        task.failed(REFUSAL);
        task.failed(REFUSAL);
        assertThat(task.status().state()).isEqualTo(State.RETRYING);
        task.succeeded();
        time.pass(LONG);

        assertThat(log)
                .containsExactly(
                        "The leader loop billing has failed and will retry: NO_QUORUM: no majority."
                                + " Meanwhile, this process may be unable to act as the leader."
                                + " Next step: Check the quorum with omnirelay doctor.",
                        "The leader loop billing has failed and will retry: FORBIDDEN: not you."
                                + " Meanwhile, this process may be unable to act as the leader. Next step: Grant it.",
                        "The leader loop billing has recovered.");
        assertThat(task.status().state()).isEqualTo(State.RUNNING);
        assertThat(task.status().lastProblem()).isSameAs(REFUSAL);
    }

    @Test
    void briefFailure_countsOnlyIfItLasts() {
        task.succeeded();
        task.failedBriefly(OUTAGE);
        task.succeeded();
        time.pass(LONG);
        assertThat(log).isEmpty();

        task.failedBriefly(OUTAGE);
        assertThat(task.status().state()).isEqualTo(State.RUNNING);
        time.pass(Duration.ofNanos(Supervision.GRACE_NANOS));
        assertThat(task.status().state()).isEqualTo(State.RETRYING);
        assertThat(log).hasSize(1);
    }

    @Test
    void problemThatKeepsReturning_doesNotFloodTheLog() {
        for (int i = 0; i < 1_000; i++) {
            task.failed(OUTAGE);
            task.succeeded();
            time.pass(Duration.ofSeconds(10));
        }
        time.pass(LONG);

        assertThat(log).hasSizeLessThan(10).last().asString().endsWith("has recovered.");
    }

    @Test
    void thousandsOfTasksWithOneProblem_areSummarized() {
        for (int i = 0; i < 5_000; i++) {
            supervisor.start(Kind.WATCH, "w" + i).failed(OUTAGE);
        }
        time.pass(LONG);

        assertThat(log).hasSize(ProblemLog.WARNINGS_MAX + 1).last().asString().startsWith("Omitted 4990 similar");
        assertThat(supervisor.statuses()).filteredOn(TaskStatus::hasProblem).hasSize(5_000);
    }

    @Test
    void task_isInTheWorstStateOfItsParts() {
        task.succeeded();
        Supervision first = task.part();
        Supervision second = task.part();
        first.degraded(REFUSAL);
        second.part().failed(OUTAGE);
        assertThat(task.status()).hasToString("leader loop billing is retrying: NO_QUORUM: no majority");

        second.close();
        assertThat(task.status()).hasToString("leader loop billing is degraded: FORBIDDEN: not you");
        first.succeeded();
        assertThat(task.status()).hasToString("leader loop billing is running");
    }

    @Test
    void retry_backsOff_andEndsWithTheTask() {
        AtomicInteger attempts = new AtomicInteger();
        task.retry(OUTAGE, attempts::incrementAndGet);
        task.retry(OUTAGE, attempts::incrementAndGet);
        time.pass(Duration.ofSeconds(1));
        assertThat(attempts).hasValue(1);

        task.close();
        time.pass(LONG);
        assertThat(attempts).hasValue(1);
        assertThat(supervisor.statuses()).isEmpty();
    }

    @Test
    void stoppedTasks_areListedUntilTheyAreReplaced_butNotWithoutLimit() {
        task.stop(REFUSAL);
        assertThat(supervisor.statuses()).extracting(TaskStatus::state).containsExactly(State.STOPPED);
        supervisor.start(Kind.LEADER_LOOP, "billing").close();
        assertThat(supervisor.statuses()).isEmpty();

        for (int i = 0; i < 2 * Supervisor.STOPPED_MAX; i++) {
            supervisor.start(Kind.LEASE, "l" + i).stop(OUTAGE);
        }
        assertThat(supervisor.statuses()).hasSize(Supervisor.STOPPED_MAX);
    }

    @Test
    void callback_thatThrowsOrBlocks_degradesTheTaskUntilItReturnsNormally() {
        task.succeeded();
        Callback callback = task.callback("the listener");
        callback.invoke(() -> {
            Thread.currentThread().interrupt();
            throw new StackOverflowError();
        });
        assertThat(Thread.interrupted()).isFalse();
        assertThat(task.status().lastProblem()).hasCauseInstanceOf(StackOverflowError.class);
        callback.invoke(() -> {});
        assertThat(task.status().state()).isEqualTo(State.RUNNING);

        callback.invoke(() -> time.pass(Duration.ofSeconds(12)));
        assertThat(log).last().asString().contains("the listener has not returned for 10 s");
        assertThat(task.status().state()).isEqualTo(State.RUNNING);
    }

    @Test
    void close_waitsForWhatTheTasksRelease_andRefusesNewOnes() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        task.onClientClose(() -> supervisor.awaitOnClose(release));

        CompletableFuture<Void> closed = supervisor.close();
        assertThat(closed).isNotDone();
        release.completeExceptionally(OUTAGE);
        assertThat(closed).isCompleted();
        assertThatThrownBy(() -> supervisor.start(Kind.WATCH, "")).isInstanceOf(IllegalStateException.class);
    }
}
