package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.testing.Await;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;
import io.omnirelay.transport.GrpcErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How tasks start, fail and end. {@code CarelessApplicationIT} in the server combines all this with a real node. */
@Timeout(120)
class BackgroundTaskTest extends WatchedNodes {
    private static final Duration TTL = Duration.ofSeconds(10);

    private static void assertInvalid(String message, ThrowingCallable start) {
        assertThatThrownBy(start)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
                .hasMessageContaining(message);
    }

    @Test
    void requestThatCanNeverSucceed_failsAtTheStart() {
        MeshKitClient client = client(node("node-1"));
        List<TaskStatus> before = client.backgroundTasks();
        Peer peer = Peer.newBuilder().setId("a").build();

        assertInvalid("peer id \"\"", () -> client.register(Peer.getDefaultInstance(), TTL));
        assertInvalid("TTL 10 ms", () -> client.register(peer, Duration.ofMillis(10)));
        assertInvalid("scope \"a b\"", () -> client.lead("a b", "me", TTL, term -> {}));
        assertInvalid("candidate id", () -> client.lead("s", "me@host", TTL, term -> {}));
        assertInvalid("TTL 48 h", () -> client.lead("s", "me", Duration.ofDays(2), term -> {}));
        assertInvalid("namespace", () -> client.router("a/b"));
        assertInvalid("lease id 0", () -> client.leases().keepAlive(0, TTL, System.nanoTime(), reason -> {}));
        assertInvalid(
                "weight -1", () -> ShardOwnerOptions.DEFAULT.withWeight(-1).validate());

        assertThat(client.backgroundTasks()).isEqualTo(before);
    }

    @Test
    void informer_thatIsRefusedFromTheStart_saysSo_andSyncsOnceItIsAllowed() throws Exception {
        FakeNode node = node("node-1");
        node.onStream(
                WatchServiceGrpc.getWatchPeersMethod(),
                (request, stream) ->
                        stream.onError(GrpcErrors.toGrpc(RegistryException.of(ErrorCode.FORBIDDEN, "no", ""))));
        Informer<Peer> informer = client(node).informer(PEERS).start();
        assertThatThrownBy(() -> informer.awaitSynced(SOON)).hasMessageContaining("FORBIDDEN");
        assertThat(informer.taskStatus().state()).isEqualTo(State.RETRYING);

        feed.serve(node);
        Await.until(informer::hasSynced);
        assertThat(informer.awaitSynced(SOON)).isTrue();
        assertThat(informer.taskStatus().state()).isEqualTo(State.RUNNING);
    }

    @Test
    void indexFunctionThatThrows_leavesOnlyItsRecordOutOfTheIndex() throws Exception {
        feed.put("a", "");
        feed.put("b", "edge");
        Informer<Peer> informer = client(node("node-1"))
                .informer(PEERS)
                .index("initial", peer -> List.of(peer.getRole().substring(0, 1)))
                .start();

        assertThat(informer.awaitSynced(SOON)).isTrue();
        assertThat(informer.list()).hasSize(2);
        assertThat(informer.indexKeys("initial")).containsExactly("e");
        assertThat(informer.taskStatus().lastProblem()).hasMessageContaining("index initial");
    }

    @Test
    void configWatch_thatTimesOut_namesTheCause() {
        FakeNode node = node("node-1");
        AtomicInteger attempts = new AtomicInteger();
        node.onStream(WatchServiceGrpc.getWatchConfigMethod(), (request, stream) -> {
            attempts.incrementAndGet();
            stream.onError(GrpcErrors.toGrpc(RegistryException.of(ErrorCode.NO_LEADER, "an election is running", "")));
        });
        MeshKitClient client = MeshKitClient.builder()
                .endpoint(node.endpoint())
                .ca(tls.ca())
                .retryPolicy(QUICK)
                .settings(CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(3)))
                .build();
        opened.add(0, client);
        // The first connection is not part of the test, and may be slow.
        client.watch(WatchConfigRequest.getDefaultInstance(), log);
        Await.until(() -> attempts.get() > 1);

        assertThatThrownBy(() -> client.config().watch("orders", Object.class))
                .hasMessageContainingAll("DEADLINE_EXCEEDED", "config orders", "an election is running");
    }

    @Test
    void interrupt_isReportedAsAnInterrupt() {
        MeshKitClient client = client(node("node-1"));
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> client.peers().get("a"))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        e -> assertThat(e.isInterrupt()).isTrue())
                .hasMessageContaining("the thread was interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void keepAlive_getsThrough_whileCallsHoldAllStreams() {
        FakeNode node = node("node-1");
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> (GetPeerResponse) FakeNode.SILENCE);
        node.on(
                LeaseServiceGrpc.getKeepAliveMethod(),
                q -> KeepAliveResponse.newBuilder()
                        .addLeases(LeaseStatus.newBuilder().setId(q.getIds(0)).setState(LeaseState.LEASE_STATE_ALIVE))
                        .build());
        MeshKitClient client = client(node);
        CallSettings endless =
                CallSettings.DEFAULT.withDeadline(Duration.ofHours(1)).withRetries(false);
        for (int i = 0; i < 2 * FakeNode.STREAMS_MAX; i++) {
            var unused =
                    client.callAsync(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), endless);
        }
        Await.until(() -> node.requests().size() == FakeNode.STREAMS_MAX);

        // A lease that seems to be half over is renewed at once.
        Duration half = Duration.ofHours(1);
        LeaseHandle lease =
                client.leases().keepAlive(1, half.multipliedBy(2), System.nanoTime() - half.toNanos(), reason -> {});
        Await.until(() -> lease.remaining().compareTo(half) > 0);
    }

    @Test
    void close_interruptsTheListener_andOnClosedIsTheLastCall() throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        Watch watch = client(node("node-1")).watch(PEERS, new WatchListener() {
            @Override
            public void onMessage(WatchResponse message) {
                calls.add("message");
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    calls.add("interrupted");
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public void onClosed(@Nullable RegistryException failure) {
                calls.add(Thread.interrupted() ? "closed with a stale interrupt" : "closed");
            }
        });
        assertThat(calls.take()).isEqualTo("message");
        watch.close();

        assertThat(watch.awaitClosed(SOON)).isTrue();
        assertThat(calls).containsExactly("interrupted", "closed");
    }

    @Test
    void blockingWatch_doesNotCountASignalThatWasNotTaken() throws Exception {
        BlockingWatch watch = client(node("node-1")).blockingWatch(PEERS, WatchSettings.DEFAULT);
        for (int i = 0; i < 3; i++) {
            assertThat(watch.next(SOON)).isNotNull();
        }
        feed.put("a", "1");
        feed.put("b", "1");
        assertThat(watch.next(SOON)).isInstanceOf(WatchSignal.Received.class);
        watch.close();

        assertThat(watch.watch().awaitClosed(SOON)).isTrue();
        assertThat(watch.watch().resumeToken()).isEqualTo("t1");
        assertThat(watch.next(SOON)).isNull();
    }
}
