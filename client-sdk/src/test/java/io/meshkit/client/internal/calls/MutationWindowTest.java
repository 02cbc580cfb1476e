package io.meshkit.client.internal.calls;

import static io.meshkit.client.internal.calls.MutationWindow.SIZE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallObserver;
import io.meshkit.client.CallSettings;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.PeerServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MutationWindowTest {
    private final FakeCalls calls = new FakeCalls("a");

    @BeforeEach
    void answerAfterASecond() {
        calls.dialer("a").answersAfter = Duration.ofSeconds(1);
    }

    private <Q extends Message, R extends Message> CompletableFuture<?> call(
            MethodDescriptor<Q, R> method, Q request, long deadlineMs) {
        CallSettings settings = CallSettings.DEFAULT.withDeadline(Duration.ofMillis(deadlineMs));
        return new CallTask<>(calls, method, MethodTraits.of(method), request, settings, CallObserver.NONE)
                .startInTurn();
    }

    private List<CompletableFuture<?>> mutations(int count, long deadlineMs) {
        return Stream.<CompletableFuture<?>>generate(() ->
                        call(PeerServiceGrpc.getCordonPeerMethod(), CordonPeerRequest.getDefaultInstance(), deadlineMs))
                .limit(count)
                .toList();
    }

    private static boolean succeeded(CompletableFuture<?> call) {
        return call.isDone() && !call.isCompletedExceptionally();
    }

    @Test
    void burst_isSentInOrder_andEachMutationOnce() {
        List<CompletableFuture<?>> burst = mutations(8 * SIZE, 30_000);
        assertThat(calls.attempts()).isEqualTo(SIZE);

        calls.time.pass(Duration.ofMillis(2_500));
        assertThat(burst.subList(0, 2 * SIZE)).allMatch(MutationWindowTest::succeeded);

        calls.time.pass(Duration.ofSeconds(6));
        assertThat(burst).allMatch(MutationWindowTest::succeeded);
        assertThat(calls.attempts()).isEqualTo(burst.size());
    }

    @Test
    void keepAlivesAndReads_doNotWait() {
        mutations(2 * SIZE, 30_000);
        call(LeaseServiceGrpc.getKeepAliveMethod(), KeepAliveRequest.getDefaultInstance(), 30_000);
        call(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), 30_000);

        assertThat(calls.attempts()).isEqualTo(SIZE + 2);
    }

    @Test
    void lastingOverload_startsTheMutationsThatCanStillFinish() {
        mutations(SIZE, 1_200);
        List<CompletableFuture<?>> old = mutations(SIZE, 1_200);
        calls.time.pass(Duration.ofMillis(900));
        List<CompletableFuture<?>> recent = mutations(SIZE, 1_200);
        calls.time.pass(Duration.ofSeconds(2));

        assertThat(recent).allMatch(MutationWindowTest::succeeded);
        assertThat(calls.attempts()).isEqualTo(2 * SIZE);
        assertThatThrownBy(() -> old.get(0).getNow(null)).cause().isInstanceOfSatisfying(RegistryException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
            assertThat(e.detail().getApplied()).isEqualTo(Applied.APPLIED_NO);
        });
    }

    @Test
    void cancelledMutations_giveUpTheirPlaces() {
        List<CompletableFuture<?>> running = mutations(SIZE, 30_000);
        mutations(SIZE, 30_000).forEach(waiting -> waiting.cancel(true));
        running.forEach(call -> call.cancel(true));
        assertThat(calls.attempts()).isEqualTo(SIZE);

        mutations(2 * SIZE, 30_000);
        assertThat(calls.attempts()).isEqualTo(2 * SIZE);
    }

    @Test
    void mutationsThatFailAsTheyStart_doNotOverflowTheStack() {
        MutationWindow window = new MutationWindow();
        List<MutationWindow.Turn> turns =
                Stream.generate(() -> window.join(0, 10)).limit(50_000).toList();
        turns.stream().skip(SIZE).forEach(turn -> turn.started.thenRun(() -> turn.end(0)));

        turns.get(0).end(0);

        assertThat(turns).allMatch(turn -> turn.started.isDone());
    }
}
