package io.meshkit.raft.ratis;

import static io.meshkit.raft.Failures.failureOf;
import static io.meshkit.raft.ratis.TestQuorum.DEADLINE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.TestConfigs;
import io.meshkit.raft.TestState;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CommandOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between members in one JVM: real Ratis, TLS and disks. */
@Order(1)
@Slow
class LinksTest {
    private static final int PIPELINED = 8;

    @TempDir
    Path root;

    private TestQuorum quorum;

    @BeforeEach
    void prepare() throws Exception {
        quorum = new TestQuorum(root, 3, SnapshotPolicy.defaults());
        for (int member = 1; member <= 3; member++) {
            quorum.standings.put(TestQuorum.node(member), new TestRevocationCheck());
        }
    }

    @AfterEach
    void stop() {
        quorum.close();
        assertThat(quorum.fatals).isEmpty();
    }

    private RatisReplica startLinked() throws Exception {
        quorum.startAll();
        quorum.awaitLinks(2);
        quorum.put("a");
        quorum.requireSameState();
        return quorum.leader();
    }

    private static boolean isOnLink() {
        return Thread.currentThread().getName().startsWith("raft-links-");
    }

    private void passWhen(BooleanSupplier passage) {
        quorum.standings.values().forEach(standing -> standing.passage = passage);
    }

    /** For tests that hold back the followers' replies: the leader must not step down meanwhile. */
    private void keepLeaderWithoutReplies(Duration electionMin) {
        RaftTimeouts usual = quorum.timeouts;
        quorum.timeouts = new RaftTimeouts(
                electionMin,
                electionMin.multipliedBy(2),
                usual.firstElectionMin(),
                usual.firstElectionMax(),
                usual.request(),
                usual.readRound());
    }

    @Test
    void writesAndReads_needNothingButTheLinks() throws Exception {
        RatisReplica leader = startLinked();
        passWhen(LinksTest::isOnLink);
        quorum.cutOff(leader.self());
        quorum.put("b");
        quorum.put("large".repeat(200_000));
        assertThat(quorum.read(quorum.follower(), "b")).isEqualTo(1);
        quorum.requireSameState();
    }

    @Test
    void isolatedLeader_refusesTheBarrierThoughRatisStillTakesItForTheLeader() throws Exception {
        RatisReplica leader = startLinked();
        passWhen(() -> !isOnLink());
        quorum.cutOff(leader.self());
        assertThat(failureOf(leader.readIndex(DEADLINE_MS)).code()).isEqualTo(ErrorCode.NO_QUORUM);
        quorum.heal();
        assertThat(quorum.read(leader, "a")).isEqualTo(1);
    }

    @Test
    void linksThatHang_giveWayToGrpc_andTheirLateAppendsChangeNothing() throws Exception {
        startLinked();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        passWhen(() -> !isOnLink() || released.join());
        try {
            quorum.put("b");
            quorum.put("c");
            quorum.awaitLinks(0);
        } finally {
            released.complete(true);
        }
        quorum.awaitLinks(2);
        quorum.put("d");
        quorum.requireSameState();
        assertThat(quorum.read(quorum.follower(), "b")).isEqualTo(1);
    }

    @Test
    void pipelinedAppends_areAppliedOnce_whereverTheLinksBreak() throws Exception {
        keepLeaderWithoutReplies(Duration.ofSeconds(5));
        quorum.entriesInFlightMax = PIPELINED;
        RatisReplica leader = startLinked();
        for (int framesAccepted : List.of(Integer.MAX_VALUE, PIPELINED, 2 * PIPELINED)) {
            quorum.awaitLinks(2);
            String key = "k" + framesAccepted;
            AtomicInteger frames = new AtomicInteger();
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            passWhen(() -> !isOnLink() || (released.join() && frames.incrementAndGet() <= framesAccepted));
            List<CompletableFuture<CommandOutcome>> writes = new ArrayList<>();
            try {
                for (int i = 0; i < PIPELINED; i++) {
                    long sentBefore = appendsSent(leader);
                    writes.add(leader.propose(TestState.set(key), DEADLINE_MS));
                    Await.until("an append to each follower", () -> appendsSent(leader) >= sentBefore + 2);
                }
            } finally {
                released.complete(true);
            }
            writes.forEach(CompletableFuture::join);
            if (framesAccepted < Integer.MAX_VALUE) {
                quorum.awaitLinks(0);
            }
            quorum.put(key);
            passWhen(() -> true);
            quorum.requireSameState();
            assertThat(quorum.read(quorum.follower(), key)).isEqualTo(PIPELINED + 1);
        }
    }

    @Test
    void appendWhoseReplyIsLostWithItsGrpcStream_isCommittedWithoutAnotherWrite() throws Exception {
        // Ratis takes six seconds to close the connections.
        keepLeaderWithoutReplies(Duration.ofSeconds(10));
        passWhen(() -> !isOnLink());
        quorum.startAll();
        RatisReplica leader = quorum.leader();
        quorum.stop(quorum.follower().self());
        quorum.put("a");
        quorum.requireSameState();
        CountDownLatch received = new CountDownLatch(1);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        passWhen(() -> {
            if (isOnLink()) {
                return false;
            }
            received.countDown();
            return released.join();
        });

        CompletableFuture<CommandOutcome> write = leader.propose(TestState.set("b"), 2 * DEADLINE_MS);
        try {
            Await.until("the follower to receive the append", () -> received.getCount() == 0);
            // A heartbeat that overtook the append would reveal a gap, and the leader would send the entry again.
            passWhen(() -> false);
            leader.disconnect(quorum.follower().self());
        } finally {
            released.complete(true);
            passWhen(() -> true);
        }

        write.join();
        quorum.requireSameState();
        assertThat(quorum.read(quorum.follower(), "b")).isEqualTo(1);
    }

    @Test
    void slowLinks_raiseTheLimitOfEntriesInFlight() throws Exception {
        passWhen(() -> !isOnLink() || passAfter(Duration.ofMillis(50)));
        RatisReplica leader = startLinked();
        Await.until("entries to overlap", () -> {
            leader.propose(TestState.set("b"), DEADLINE_MS).join();
            return leader.entriesInFlightLimit() > 1;
        });
        passWhen(() -> !isOnLink());
        Await.until("the overlap to end with the links", () -> leader.entriesInFlightLimit() == 1);
    }

    private static boolean passAfter(Duration delay) {
        LockSupport.parkNanos(delay.toNanos());
        return true;
    }

    /** Counts the appends with entries, on links and over gRPC. */
    private static long appendsSent(RatisReplica leader) {
        return leader.metrics().get("log_appender.num_requests").longValue();
    }

    @Test
    void followerThatAlwaysHasAppendsInFlight_getsALink() throws Exception {
        quorum.entriesInFlightMax = PIPELINED;
        RatisReplica leader = startLinked();
        // Every commit now needs the remaining follower, so the writers keep its pipeline full.
        quorum.stop(quorum.follower().self());
        passWhen(() -> !isOnLink());
        quorum.awaitLinks(0);
        AtomicBoolean linked = new AtomicBoolean();
        List<Future<Boolean>> writers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 2 * PIPELINED; i++) {
                writers.add(threads.submit(() -> {
                    while (!linked.get()) {
                        leader.propose(TestState.set("b"), DEADLINE_MS).join();
                    }
                    return true;
                }));
            }
            try {
                AtomicInteger framesOnLinks = new AtomicInteger();
                passWhen(() -> isOnLink() ? framesOnLinks.incrementAndGet() > 0 : passAfter(Duration.ofMillis(20)));
                Await.until("a link that carries the writes", () -> framesOnLinks.get() > 200);
            } finally {
                linked.set(true);
            }
        }
        assertThat(writers).allMatch(Future::resultNow);
        quorum.requireSameState();
    }

    @Test
    void memberThatAcceptsNoLink_getsAllByGrpc_andCanLead() throws Exception {
        RatisReplica first = quorum.start(TestQuorum.node(1));
        quorum.start(TestQuorum.node(2));
        RatisReplica older = quorum.start(TestConfigs.withoutLinks(quorum.config(TestQuorum.node(3))));
        quorum.handOver(first);
        quorum.awaitLinks(1);
        quorum.put("a");
        quorum.requireSameState();
        quorum.handOver(older);
        quorum.put("b");
        quorum.requireSameState();
        assertThat(older.metrics()).containsEntry("replica.links", 0L);
    }

    @Test
    void followerThatWasAway_catchesUp_andGetsALinkAgain() throws Exception {
        startLinked();
        NodeId away = quorum.follower().self();
        quorum.stop(away);
        for (int i = 0; i < 100; i++) {
            quorum.put("k" + i);
        }
        quorum.awaitLinks(1);
        quorum.start(away);
        quorum.awaitLinks(2);
        quorum.requireSameState();
    }
}
