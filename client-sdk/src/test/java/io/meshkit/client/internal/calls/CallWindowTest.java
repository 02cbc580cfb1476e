package io.meshkit.client.internal.calls;

import static io.meshkit.client.internal.calls.CallWindow.LISTS_MAX;
import static io.meshkit.client.internal.calls.CallWindow.MUTATIONS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.transport.client.session.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Slow
class CallWindowTest {
    private final FakeCalls calls = new FakeCalls("a");

    @BeforeEach
    void answerAfterASecond() {
        calls.dialer("a").answersAfter = Duration.ofSeconds(1);
    }

    private <Q extends Message, R extends Message> CompletableFuture<?> call(
            MethodDescriptor<Q, R> method, Q request, long deadlineMs) {
        CallSettings settings = CallSettings.DEFAULT.withDeadline(Duration.ofMillis(deadlineMs));
        return new CallTask<>(calls, method, MethodTraits.of(method), request, settings, CallHooks.NONE)
                .startThrottled();
    }

    private List<CompletableFuture<?>> mutations(int count, long deadlineMs) {
        return Stream.<CompletableFuture<?>>generate(() ->
                        call(PeerServiceGrpc.getCordonPeerMethod(), CordonPeerRequest.getDefaultInstance(), deadlineMs))
                .limit(count)
                .toList();
    }

    private List<CompletableFuture<?>> lists(int count, ReadLevel level) {
        ListPeersRequest request = ListPeersRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setLevel(level))
                .build();
        return Stream.<CompletableFuture<?>>generate(() -> call(PeerServiceGrpc.getListPeersMethod(), request, 30_000))
                .limit(count)
                .toList();
    }

    private static boolean succeeded(CompletableFuture<?> call) {
        return call.isDone() && !call.isCompletedExceptionally();
    }

    @Test
    void burst_isSentInOrder_andEachMutationOnce() {
        List<CompletableFuture<?>> burst = mutations(8 * MUTATIONS_MAX, 30_000);
        assertThat(calls.attempts()).isEqualTo(MUTATIONS_MAX);

        calls.time.pass(Duration.ofMillis(2_500));
        assertThat(burst.subList(0, 2 * MUTATIONS_MAX)).allMatch(CallWindowTest::succeeded);

        calls.time.pass(Duration.ofSeconds(6));
        assertThat(burst).allMatch(CallWindowTest::succeeded);
        assertThat(calls.attempts()).isEqualTo(burst.size());
    }

    @Test
    void keepAlivesAndReads_doNotWait() {
        mutations(2 * MUTATIONS_MAX, 30_000);
        call(LeaseServiceGrpc.getKeepAliveMethod(), KeepAliveRequest.getDefaultInstance(), 30_000);
        call(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), 30_000);

        assertThat(calls.attempts()).isEqualTo(MUTATIONS_MAX + 2);
    }

    @Test
    void burstOfMutationsAndLists_leavesRoomInTheSessionForKeepAlives() {
        mutations(2 * MUTATIONS_MAX, 30_000);
        lists(2 * LISTS_MAX, ReadLevel.READ_LEVEL_LINEARIZABLE);

        assertThat(calls.attempts()).isLessThan(SessionOptions.DEFAULT.callsInFlightMax());
    }

    @Test
    void lists_waitOnlyForListsOfTheirLevel() {
        List<CompletableFuture<?>> burst = lists(3 * LISTS_MAX, ReadLevel.READ_LEVEL_LINEARIZABLE);
        lists(1, ReadLevel.READ_LEVEL_UNSPECIFIED);
        assertThat(calls.attempts()).isEqualTo(LISTS_MAX);

        lists(1, ReadLevel.READ_LEVEL_LOCAL);
        mutations(1, 30_000);
        call(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), 30_000);
        assertThat(calls.attempts()).isEqualTo(LISTS_MAX + 3);

        calls.time.pass(Duration.ofSeconds(4));
        assertThat(burst).allMatch(CallWindowTest::succeeded);
    }

    @Test
    void lastingOverload_startsTheMutationsThatCanStillFinish() {
        mutations(MUTATIONS_MAX, 1_200);
        List<CompletableFuture<?>> old = mutations(MUTATIONS_MAX, 1_200);
        calls.time.pass(Duration.ofMillis(900));
        List<CompletableFuture<?>> recent = mutations(MUTATIONS_MAX, 1_200);
        calls.time.pass(Duration.ofSeconds(2));

        assertThat(recent).allMatch(CallWindowTest::succeeded);
        assertThat(calls.attempts()).isEqualTo(2 * MUTATIONS_MAX);
        assertThatThrownBy(() -> old.get(0).getNow(null)).cause().isInstanceOfSatisfying(RegistryException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
            assertThat(e.detail().getApplied()).isEqualTo(Applied.APPLIED_NO);
        });
    }

    @Test
    void cancelledMutations_giveUpTheirPlaces() {
        List<CompletableFuture<?>> running = mutations(MUTATIONS_MAX, 30_000);
        mutations(MUTATIONS_MAX, 30_000).forEach(waiting -> waiting.cancel(true));
        running.forEach(call -> call.cancel(true));
        assertThat(calls.attempts()).isEqualTo(MUTATIONS_MAX);

        mutations(2 * MUTATIONS_MAX, 30_000);
        assertThat(calls.attempts()).isEqualTo(2 * MUTATIONS_MAX);
    }

    @Test
    void mutationsThatFailAsTheyStart_doNotOverflowTheStack() {
        CallWindow window = new CallWindow(MUTATIONS_MAX);
        List<CallWindow.Ticket> turns =
                Stream.generate(() -> window.enqueue(0, 10)).limit(50_000).toList();
        turns.stream().skip(MUTATIONS_MAX).forEach(turn -> turn.started.thenRun(() -> turn.end(0)));

        turns.get(0).end(0);

        assertThat(turns).allMatch(turn -> turn.started.isDone());
    }
}
