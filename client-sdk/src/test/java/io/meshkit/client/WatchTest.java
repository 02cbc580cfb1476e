package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchBookmark;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchOpened;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;
import io.meshkit.v1.WatchStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
class WatchTest extends WatchedNodes {
    @Test
    void watch_initialState_thenChanges() throws Exception {
        feed.put("a", "gateway");
        feed.put("b", "gateway");
        Watch watch = client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@2");
        feed.delete("a");
        feed.bookmark();
        log.await("BOOKMARK@3");
        assertThat(log.reported())
                .containsExactly("OPENED@2", "STATE@2", "STATE@2", "SYNCED@2", "CHANGE@3", "BOOKMARK@3");
        assertThat(watch.revision()).isEqualTo(3);
        assertThat(watch.resumeToken()).isEqualTo("t3");
    }

    @Test
    void watch_nodeThatGoes_isFollowedAtAnother() throws Exception {
        FakeNode first = node("node-1");
        FakeNode second = node("node-2");
        client(first, second).watch(PEERS, log);
        log.await("SYNCED@0");
        FakeNode serving = feed.awaitStreams(1).get(0).node();
        feed.put("a", "gateway");
        log.await("CHANGE@1");
        serving.stop();
        feed.put("b", "gateway");
        log.await("CHANGE@2");
        assertThat(feed.awaitStreams(1).get(0).node()).isNotSameAs(serving);
        serving.start();
        assertThat(log.reported()).containsExactly("OPENED@0", "SYNCED@0", "CHANGE@1", "CHANGE@2");
    }

    @Test
    void watch_nodeWithAnUntrustedCertificate_isPassedOver(@TempDir Path other) throws Exception {
        try (FakeNode untrusted = new FakeNode("node-2", TestTls.create(other))) {
            client(node("node-1"), untrusted).watch(PEERS, log);
            log.await("SYNCED@0");
            feed.cut();
            feed.put("a", "gateway");
            log.await("CHANGE@1");
            assertThat(untrusted.requests()).isEmpty();
        }
    }

    @Test
    void watch_everyNodeGoes_isTakenUpWhenOneReturns() throws Exception {
        FakeNode node = node("node-1");
        client(node).watch(PEERS, log);
        log.await("SYNCED@0");
        node.stop();
        feed.put("a", "gateway");
        node.start();
        log.await("CHANGE@1");
        assertThat(log.reported()).containsExactly("OPENED@0", "SYNCED@0", "CHANGE@1");
    }

    @Test
    void watch_cutAgainAndAgain_deliversEachRevisionOnceInOrder() throws Exception {
        client(node("node-1"), node("node-2"), node("node-3")).watch(PEERS, log);
        log.await("SYNCED@0");
        Random random = new Random(42);
        for (int i = 1; i <= 200; i++) {
            feed.put("p" + random.nextInt(10), "role-" + i);
            if (random.nextInt(5) == 0) {
                feed.cut();
            }
        }
        log.await("CHANGE@200");
        assertThat(log.changes())
                .isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
        assertThat(log.reported()).hasSize(202).startsWith("OPENED@0", "SYNCED@0");
    }

    @Test
    void watch_nodeThatRepeats_isDeliveredOnce() throws Exception {
        FakeNode node = node("node-1");
        client(node).watch(PEERS, log);
        log.await("SYNCED@0");
        feed.put("a", "1");
        feed.send(FakeFeed.message(1, true)
                .setChange(WatchChange.newBuilder()
                        .addEvents(WatchEvent.newBuilder().setName("a")))
                .build());
        feed.put("a", "2");
        log.await("CHANGE@2");
        assertThat(log.changes()).containsExactly(1L, 2L);
    }

    @Test
    void watch_batches_areDeliveredOneByOne_andOnce() throws Exception {
        Watch watch = client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@0");

        // More batches than are asked for ahead; each repeats the end of the one before.
        for (int last = 3; last <= 90; last += 3) {
            WatchResponse.Builder batch = FakeFeed.message(last, true).setChange(WatchChange.getDefaultInstance());
            for (int revision = last - 3; revision < last; revision++) {
                batch.getEarlierBuilder()
                        .addMessages(FakeFeed.message(revision, true).setChange(WatchChange.getDefaultInstance()));
            }
            feed.send(batch.build());
        }

        // A watch notes its position after its listener has returned: the next message shows that it has.
        feed.send(FakeFeed.message(90, true)
                .setBookmark(WatchBookmark.getDefaultInstance())
                .build());
        log.await("BOOKMARK@90");
        assertThat(watch.resumeToken()).isEqualTo("t90");
        assertThat(log.changes())
                .isEqualTo(LongStream.rangeClosed(1, 90).boxed().toList());
    }

    @Test
    void watch_nodeThatWouldSkip_isRefused() throws Exception {
        FakeNode skipping = new FakeNode("node-1", tls);
        opened.add(skipping);
        AtomicInteger calls = new AtomicInteger();
        skipping.onStream(WatchServiceGrpc.getWatchPeersMethod(), (request, observer) -> {
            int call = calls.incrementAndGet();
            long revision = call == 1 ? 5 : call == 2 ? 9 : 5;
            observer.onNext(FakeFeed.message(revision, true)
                    .setOpened(WatchOpened.newBuilder().setStart(WatchStart.WATCH_START_NOW))
                    .build());
            if (call == 1) {
                observer.onError(io.grpc.Status.UNAVAILABLE.asRuntimeException());
            } else {
                observer.onNext(FakeFeed.message(revision + 1, true)
                        .setChange(WatchChange.getDefaultInstance())
                        .build());
            }
        });
        client(skipping).watch(from(WatchOptions.newBuilder().setStart(WatchStart.WATCH_START_NOW)), log);
        log.await("CHANGE@6");
        assertThat(log.reported()).containsExactly("OPENED@5", "CHANGE@6");
        assertThat(calls).hasValue(3);
    }

    @Test
    void watch_compacted_resyncsWithTheWholeState() throws Exception {
        feed.put("a", "1");
        client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@1");
        feed.mute(true);
        feed.put("b", "1");
        feed.put("c", "1");
        feed.compactTo(3);
        feed.mute(false);
        feed.cut();
        log.await("SYNCED@3");
        assertThat(log.reported())
                .containsExactly(
                        "OPENED@1",
                        "STATE@1",
                        "SYNCED@1",
                        "resync COMPACTED",
                        "OPENED@3",
                        "STATE@3",
                        "STATE@3",
                        "STATE@3",
                        "SYNCED@3");
    }

    @Test
    void watch_compactedWithoutResync_ends() throws Exception {
        feed.put("a", "1");
        feed.put("b", "1");
        feed.compactTo(2);
        client(node("node-1"))
                .watch(
                        from(WatchOptions.newBuilder()
                                .setStart(WatchStart.WATCH_START_REVISION)
                                .setFromRevision(1)),
                        WatchSettings.DEFAULT.withResync(false),
                        log);
        assertThat(log.awaitFailure().code()).isEqualTo(ErrorCode.COMPACTED);
    }

    @Test
    void watch_stateThatIsCut_beginsAnew() throws Exception {
        feed.put("a", "1");
        feed.put("b", "1");
        feed.cutStates(2);
        client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@2");
        assertThat(log.reported())
                .containsExactly(
                        "OPENED@2",
                        "STATE@2",
                        "resync STATE_CUT",
                        "OPENED@2",
                        "STATE@2",
                        "resync STATE_CUT",
                        "OPENED@2",
                        "STATE@2",
                        "STATE@2",
                        "SYNCED@2");
    }

    @Test
    void watch_tokenOfAnotherQuorum_resyncs() throws Exception {
        client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@0");
        feed.send(WatchResponse.newBuilder()
                .setRevision(7)
                .setResumeToken("of a quorum that is no more")
                .setChange(WatchChange.getDefaultInstance())
                .build());
        log.await("CHANGE@7");
        feed.cut();
        log.await(l -> l.reported().size() == 6);
        assertThat(log.reported())
                .containsExactly("OPENED@0", "SYNCED@0", "CHANGE@7", "resync POSITION_UNKNOWN", "OPENED@0", "SYNCED@0");
    }

    @Test
    void watch_olderStateAtALocalLevel_isRefused() throws Exception {
        FakeNode node = new FakeNode("node-1", tls);
        opened.add(node);
        AtomicInteger calls = new AtomicInteger();
        node.onStream(WatchServiceGrpc.getWatchPeersMethod(), (request, observer) -> {
            long revision = List.of(5L, 3L, 6L).get(calls.getAndIncrement());
            observer.onNext(FakeFeed.message(revision, false)
                    .setOpened(WatchOpened.newBuilder().setStart(WatchStart.WATCH_START_INITIAL_STATE))
                    .build());
            if (revision < 6) {
                observer.onError(io.grpc.Status.UNAVAILABLE.asRuntimeException());
            }
        });
        WatchPeersRequest local = WatchPeersRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setLevel(ReadLevel.READ_LEVEL_LOCAL))
                .build();
        client(node).watch(local, log);
        log.await("OPENED@6");
        assertThat(log.reported()).containsExactly("OPENED@5", "resync STATE_CUT", "OPENED@6");
    }

    @Test
    void watch_silentConnection_isReplaced() throws Exception {
        client(node("node-1"), node("node-2"))
                .watch(PEERS, WatchSettings.DEFAULT.withSilence(Duration.ofMillis(300)), log);
        log.await("SYNCED@0");
        FakeFeed.Stream first = feed.awaitStreams(1).get(0);
        feed.mute(true);
        feed.put("a", "1");
        feed.mute(false);
        log.await("CHANGE@1");
        assertThat(feed.awaitStreams(1).get(0).observer()).isNotSameAs(first.observer());
    }

    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"INVALID_REQUEST", "UNAUTHENTICATED", "FORBIDDEN", "LIMIT_EXCEEDED"})
    void watch_refusedAtTheDoor_ends(ErrorCode code) throws Exception {
        FakeNode node = new FakeNode("node-1", tls);
        opened.add(node);
        node.onStream(
                WatchServiceGrpc.getWatchPeersMethod(),
                (request, observer) -> observer.onError(
                        io.omnirelay.transport.GrpcErrors.toGrpc(RegistryException.of(code, "no", ""))));
        Watch watch = client(node).watch(PEERS, log);
        assertThat(log.awaitFailure().code()).isEqualTo(code);
        assertThat(watch.awaitClosed(SOON)).isTrue();
        assertThat(node.requests()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"OVERLOADED", "NO_LEADER", "NO_QUORUM", "INTERNAL", "DEADLINE_EXCEEDED"})
    void watch_troubleThatPasses_isWaitedOut(ErrorCode code) throws Exception {
        FakeNode node = new FakeNode("node-1", tls);
        opened.add(node);
        AtomicInteger calls = new AtomicInteger();
        node.onStream(WatchServiceGrpc.getWatchPeersMethod(), (request, observer) -> {
            if (calls.incrementAndGet() < 4) {
                observer.onError(io.omnirelay.transport.GrpcErrors.toGrpc(RegistryException.of(code, "not now", "")));
            } else {
                observer.onNext(FakeFeed.message(1, true)
                        .setOpened(WatchOpened.getDefaultInstance())
                        .build());
            }
        });
        client(node).watch(PEERS, log);
        log.await("OPENED@1");
        assertThat(log.closings()).isZero();
    }

    @Test
    void watch_credentialThatExpires_isFetchedAnew() throws Exception {
        FakeNode node = node("node-1");
        client(node).watch(PEERS, log);
        log.await("SYNCED@0");
        feed.failAll(ErrorCode.UNAUTHENTICATED);
        feed.awaitStreams(1);
        feed.put("a", "1");
        log.await("CHANGE@1");
        assertThat(node.authorizations()).containsExactly("Bearer token-1", "Bearer token-2");
    }

    @Test
    void watch_tokenSupplierThatFailsTemporarily_triesAgain() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (MeshKitClient client = clientWithSupplier(() -> {
            if (calls.incrementAndGet() <= 3) {
                throw RegistryException.of(ErrorCode.NO_QUORUM, "the provider is down", "");
            }
            return "token";
        })) {
            client.watch(PEERS, log);
            log.await("SYNCED@0");
        }
    }

    @Test
    void watch_tokenSupplierWhoseSessionHasEnded_failsWithItsHint() throws Exception {
        try (MeshKitClient client = clientWithSupplier(() -> {
            throw RegistryException.of(ErrorCode.UNAUTHENTICATED, "the session has ended", "Sign in again.");
        })) {
            client.watch(PEERS, log);
            assertThat(log.awaitFailure()).isInstanceOfSatisfying(RegistryException.class, failure -> {
                assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                assertThat(failure.detail().getHint()).isEqualTo("Sign in again.");
            });
        }
    }

    private MeshKitClient clientWithSupplier(Supplier<String> token) {
        return MeshKitClient.builder()
                .endpoint(node("node-1").endpoint())
                .ca(tls.ca())
                .bearerToken(token)
                .build();
    }

    @Test
    void watch_untilSynced_isComplete() throws Exception {
        feed.put("a", "1");
        client(node("node-1")).watch(from(WatchOptions.newBuilder().setUntilSynced(true)), log);
        assertThat(log.awaitFailure()).isNull();
        assertThat(log.reported()).containsExactly("OPENED@1", "STATE@1", "SYNCED@1");
    }

    @Test
    void watch_onceANodeHasResponded_furtherWatchesAreSpreadOverTheNodes() throws Exception {
        MeshKitClient client = client(node("node-1"), node("node-2"), node("node-3"));
        client.watch(PEERS, log);
        log.await("SYNCED@0");
        for (int i = 0; i < 9; i++) {
            client.watch(PEERS, log);
        }
        assertThat(feed.awaitStreams(10).stream()
                        .skip(1)
                        .collect(Collectors.groupingBy(stream -> stream.node().id(), Collectors.counting())))
                .containsOnly(
                        org.assertj.core.api.Assertions.entry("node-1", 3L),
                        org.assertj.core.api.Assertions.entry("node-2", 3L),
                        org.assertj.core.api.Assertions.entry("node-3", 3L));
    }

    @Test
    void watch_slowListener_slowsItsStreamAndNoOther() throws Exception {
        int total = 600;
        int bytes = 64 << 10;
        CountDownLatch release = new CountDownLatch(1);
        List<Long> slow = new ArrayList<>();
        FakeNode node = new FakeNode("node-1", tls);
        opened.add(node);
        AtomicInteger sent = new AtomicInteger();
        node.onStream(WatchServiceGrpc.getWatchPeersMethod(), (request, observer) -> {
            observer.onNext(FakeFeed.message(0, true)
                    .setOpened(WatchOpened.newBuilder().setStart(WatchStart.WATCH_START_NOW))
                    .build());
            if (request.getId().equals("quick")) {
                observer.onNext(big(1, 10));
            } else {
                observer.setOnReadyHandler(() -> fill(observer, sent, total, bytes));
            }
        });
        MeshKitClient client = client(node);
        WatchListener listener = message -> {
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (message.hasChange()) {
                synchronized (slow) {
                    slow.add(message.getRevision());
                    slow.notifyAll();
                }
            }
        };
        client.watch(WatchPeersRequest.newBuilder().setId("slow").build(), listener);
        int before = -1;
        for (int idle = 0; idle < 20 || sent.get() == 0; idle = sent.get() == before ? idle + 1 : 0) {
            before = sent.get();
            Thread.sleep(25);
        }
        assertThat((long) sent.get() * bytes).as("bytes in flight").isPositive().isLessThan(16L << 20);
        client.watch(WatchPeersRequest.newBuilder().setId("quick").build(), log);
        log.await("CHANGE@1");
        release.countDown();
        synchronized (slow) {
            while (slow.size() < total) {
                slow.wait();
            }
        }
        assertThat(slow).isEqualTo(LongStream.rangeClosed(1, total).boxed().toList());
    }

    private static void fill(
            ServerCallStreamObserver<WatchResponse> observer, AtomicInteger sent, int total, int bytes) {
        while (sent.get() < total && observer.isReady()) {
            observer.onNext(big(sent.incrementAndGet(), bytes));
        }
    }

    private static WatchResponse big(long revision, int bytes) {
        Peer peer = Peer.newBuilder()
                .setIdBytes(ByteString.copyFrom(new byte[bytes]))
                .build();
        return FakeFeed.message(revision, true)
                .setChange(WatchChange.newBuilder()
                        .addEvents(WatchEvent.newBuilder()
                                .setRecord(RegistryRecord.newBuilder().setPeer(peer))))
                .build();
    }

    @Test
    void watch_requestThatNoVerbWatches_isRefused() {
        MeshKitClient client = client(node("node-1"));
        assertThatThrownBy(() -> client.watch(GetPeerRequest.getDefaultInstance(), log))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("GetPeerRequest");
    }

    @Test
    void watch_unknownNode_ends() throws Exception {
        client(node("node-1")).watch(PEERS, WatchSettings.DEFAULT.withNode("node-9"), log);
        assertThat(log.awaitFailure().code()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }
}
