package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.Waits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadTurnsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final int MIB = 1 << 20;

    private long nowNanos;
    private final AdmissionLimits limits = new AdmissionLimits(0, 1, 9_000, 9_000, 0, 1, 1, 1, 100 * MIB, MIB, MIB);
    private final Admission admission = new Admission(() -> limits, () -> nowNanos, new MetricRegistry());

    private record Call(Permit permit, CompletableFuture<Void> taken) {}

    private Call list(String identity, long remainingMs) {
        return read(identity, CallKind.LIST, remainingMs);
    }

    private Call read(String identity, CallKind kind, long remainingMs) {
        Permit permit = admission.admit(identity, () -> false, kind.name(), kind);
        return new Call(permit, permit.takeTurn(remainingMs));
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

        running.permit().releaseTurn();
        second.permit().releaseTurn();

        assertThat(other.taken()).isCompleted();
        assertThat(third.taken()).isNotDone();
    }

    @Test
    void listThatWouldWaitTooLong_isRefusedAtOnce_butNotAnotherIdentitys() {
        for (int i = 0; i < 50; i++) {
            Call slow = list("greedy", HOUR_MS);
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            slow.permit().releaseTurn();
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
        cancelled.permit().close();

        running.permit().close();

        assertThat(patient.taken()).isCompleted();
    }

    @Test
    void scans_waitForEachOther_butListsDoNotWaitForThem() {
        assertThat(read("a", CallKind.SCAN, HOUR_MS).taken()).isCompleted();

        assertThat(read("a", CallKind.SCAN, HOUR_MS).taken()).isNotDone();
        assertThat(list("b", HOUR_MS).taken()).isCompleted();
    }

    @Test
    void smallReads_takeTurnsOnlyShortlyAfterALargeResponseToTheirIdentity() {
        list("other", HOUR_MS);
        Call first = read("a", CallKind.SMALL, HOUR_MS);
        assertThat(first.taken()).isCompleted();

        first.permit().recordLargeResponse();

        assertThat(read("a", CallKind.SMALL, HOUR_MS).taken()).isNotDone();
        assertThat(read("b", CallKind.SMALL, HOUR_MS).taken()).isCompleted();
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(read("a", CallKind.SMALL, HOUR_MS).taken()).isCompleted();
    }
}
