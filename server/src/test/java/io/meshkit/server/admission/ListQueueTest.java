package io.meshkit.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.verbs.waiting.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ListQueueTest {
    private static final long HOUR_MS = 3_600_000;
    private static final int MIB = 1 << 20;

    private long nowNanos;
    private final ListQueue queue =
            new ListQueue(() -> new ListLimits(1, 3 * MIB), () -> nowNanos, new MetricRegistry());

    private record Call(ListQueue.Turn turn, CompletableFuture<Void> taken) {}

    private Call list(String identity, long remainingMs) {
        ListQueue.Turn turn = queue.turn(identity);
        return new Call(turn, turn.take(remainingMs));
    }

    private static RegistryException refusal(Call call) {
        return call.taken()
                .handle((done, failure) -> Waits.asRegistryException(failure))
                .join();
    }

    @Test
    void identitiesTakeTurns() {
        Call running = list("greedy", HOUR_MS);
        Call second = list("greedy", HOUR_MS);
        Call third = list("greedy", HOUR_MS);
        Call other = list("other", HOUR_MS);
        assertThat(running.taken()).isCompleted();
        assertThat(second.taken()).isNotDone();

        running.turn().release();
        second.turn().release();

        assertThat(other.taken()).isCompleted();
        assertThat(third.taken()).isNotDone();
    }

    @Test
    void listThatWouldWaitTooLong_isRefusedAtOnce_butNotAnotherIdentitys() {
        for (int i = 0; i < 50; i++) {
            Call slow = list("greedy", HOUR_MS);
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            slow.turn().release();
        }
        for (int i = 0; i < 2_000; i++) {
            list("greedy", 2 * HOUR_MS);
        }

        Call late = list("greedy", HOUR_MS);

        assertThat(late.taken()).isCompletedExceptionally();
        assertThat(refusal(late).code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refusal(late).detail().getRetryDelay().getSeconds()).isBetween(2L, 4L);
        assertThat(list("other", HOUR_MS).taken()).isNotDone();
    }

    @Test
    void listsThatTimedOutOrWereCancelled_takeNoTurn() {
        Call running = list("a", HOUR_MS);
        Call impatient = list("a", 2);
        Call cancelled = list("a", HOUR_MS);
        Call patient = list("a", HOUR_MS);
        assertThat(refusal(impatient).code()).isEqualTo(ErrorCode.OVERLOADED);
        cancelled.turn().ended();

        running.turn().ended();

        assertThat(patient.taken()).isCompleted();
    }

    @Test
    void undeliveredResponses_limitOnlyFurtherLargeOnesOfIdentitiesThatHaveSome() {
        ListQueue.Turn unread = queue.turn("slow");
        unread.respond(3 * MIB);

        assertThatThrownBy(() -> queue.turn("slow").respond(MIB)).hasMessageContaining("large responses");
        queue.turn("slow").respond(ListQueue.LARGE_BYTES - 1);
        queue.turn("other").respond(MIB);

        unread.ended();
        queue.turn("other").respond(MIB);
    }
}
