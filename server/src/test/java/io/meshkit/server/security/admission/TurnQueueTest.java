package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.security.admission.TurnQueue.Turn;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TurnQueueTest {
    private static final int RUNNING_MAX = 100;

    private final MetricRegistry metrics = new MetricRegistry();
    private long nowNanos;
    private final TurnQueue queue = TurnQueue.ofMutations(() -> RUNNING_MAX, () -> nowNanos, metrics);

    private List<Turn> join(String identity, int count) {
        return Stream.generate(() -> queue.join(identity)).limit(count).toList();
    }

    private Object waiting() {
        return metrics.getGauges().get("meshkit_admission_mutations_waiting").getValue();
    }

    private static CompletableFuture<Void> started(Turn turn) {
        return turn.whenStarted(60_000);
    }

    @Test
    void beyondTheLimit_mutationsWait_andIdentitiesTakeTurns() {
        List<Turn> running = join("fleet", RUNNING_MAX);
        assertThat(waiting()).isEqualTo(0);
        List<Turn> fleet = join("fleet", 50);
        Turn operator = queue.join("operator");

        running.get(0).close();
        running.get(1).close();
        running.get(1).close();

        assertThat(started(fleet.getFirst())).isCompleted();
        assertThat(started(operator)).isCompleted();
        assertThat(waiting()).isEqualTo(49);
    }

    @Test
    void whileAMutationIsSlow_onlyFewRun_untilItHasEnded() {
        Turn slow = queue.join("a");
        nowNanos += TurnQueue.SLOW_NANOS;

        join("a", RUNNING_MAX);
        assertThat(waiting()).isEqualTo(1 + RUNNING_MAX - TurnQueue.MUTATIONS_RUNNING_MIN);

        slow.close();
        assertThat(waiting()).isEqualTo(0);
    }

    @Test
    void mutationThatWaitsTooLong_isRefused_andTakesNoPlace() {
        List<Turn> running = join("a", RUNNING_MAX);
        Turn late = queue.join("a");
        Turn next = queue.join("a");

        assertThatThrownBy(() -> late.whenStarted(2).get(60, TimeUnit.SECONDS))
                .cause()
                .isInstanceOfSatisfying(RegistryException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
                    assertThat(refusal.detail().hasRetryDelay()).isTrue();
                });
        running.getFirst().close();

        assertThat(started(next)).isCompleted();
        assertThat(metrics.counter("meshkit_admission_refused_total{limit=\"mutations\"}")
                        .getCount())
                .isEqualTo(1);
    }

    @Test
    void mutationThatWouldWaitTooLong_isRefusedImmediately_butNotThatOfAnotherIdentity() {
        List<Turn> slow = join("fleet", RUNNING_MAX);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        slow.forEach(Turn::close);
        List<Turn> fleet = join("fleet", 5 * RUNNING_MAX);

        assertThatThrownBy(() -> started(fleet.getLast()).getNow(null))
                .cause()
                .isInstanceOfSatisfying(RegistryException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
                    assertThat(refusal.detail().getRetryDelay().getSeconds()).isBetween(2L, 5L);
                });

        CompletableFuture<Void> operator = started(queue.join("operator"));
        fleet.subList(0, 2).forEach(Turn::close);
        assertThat(operator).isCompleted();
    }

    @Test
    void callerThatHasGone_leavesTheQueue() {
        List<Turn> running = join("a", RUNNING_MAX);
        Turn gone = queue.join("a");
        Turn next = queue.join("a");

        gone.close();
        assertThat(waiting()).isEqualTo(1);
        running.getFirst().close();

        assertThat(started(next)).isCompleted();
    }
}
