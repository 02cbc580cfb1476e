package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Informer;
import io.meshkit.client.LeadershipHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ResyncReason;
import io.meshkit.client.TransportMode;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.server.process.Mutators;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The SDK's watches and informers on three nodes that are killed one after the other, over gRPC's own port and over HTTP/3. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(4)
class SdkWatchIT {
    private static final int WATCHERS_PER_TRANSPORT = 12;

    /** A ring so small, snapshots so often, that catching up and installing happen; bookmarks that show life. */
    private static final Map<String, String> SETTINGS = Map.of(
            "raft",
            "{snapshot-threshold-entries: 40, log-entries-kept: 0, log-segment-bytes-max: 8192,"
                    + " election-timeout-min-ms: 600, election-timeout-max-ms: 1200}",
            "watch",
            "{buffer-revisions-max: 16, bookmark-interval-ms: 500}");

    @TempDir
    static Path directory;

    private static TestQuorum quorum;
    private static Mutators mutators;
    private static final List<MeshKitClient> clients = new ArrayList<>();
    private static final List<Follower> followers = new ArrayList<>();
    private static final List<Informer<Peer>> informers = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        quorum = TestQuorum.ofProcesses(directory, 3, SETTINGS);
        mutators = new Mutators(quorum);
        for (TransportMode transport : List.of(TransportMode.GRPC, TransportMode.HTTP3)) {
            MeshKitClient client = quorum.clientBuilder(QuorumFiles.ADMIN_TOKEN)
                    .transport(transport)
                    .build();
            clients.add(client);
            for (int i = 0; i < WATCHERS_PER_TRANSPORT; i++) {
                followers.add(new Follower(client, transport));
            }
            informers.add(Informer.peers(client, WatchPeersRequest.getDefaultInstance())
                    .index("role", peer -> List.of(peer.getRole()))
                    // Ten bookmarks that do not come.
                    .staleAfter(Duration.ofSeconds(5))
                    .start());
        }
    }

    @AfterAll
    static void stop() throws Exception {
        informers.forEach(Informer::close);
        clients.forEach(MeshKitClient::close);
        if (quorum != null) {
            quorum.close();
        }
    }

    /** One {@code watch()} of everything from the first revision on, and all that its listener received. */
    private static final class Follower implements WatchListener {
        private final TransportMode transport;
        private final List<WatchResponse> changes = new CopyOnWriteArrayList<>();
        private final List<ResyncReason> resyncs = new CopyOnWriteArrayList<>();
        private final Watch watch;
        private volatile int connections;
        private volatile boolean closed;
        private volatile @Nullable RegistryException failure;

        Follower(MeshKitClient client, TransportMode transport) {
            this.transport = transport;
            this.watch = client.watch(
                    WatchRequest.newBuilder()
                            .setWatch(WatchOptions.newBuilder()
                                    .setStart(WatchStart.WATCH_START_REVISION)
                                    .setFromRevision(1))
                            .build(),
                    this);
        }

        @Override
        public void onMessage(WatchResponse message) {
            if (message.hasChange()) {
                changes.add(message);
            }
        }

        @Override
        public void onConnected(String node) {
            connections++;
        }

        @Override
        public void onResync(ResyncReason reason, String detail) {
            resyncs.add(reason);
        }

        @Override
        public void onClosed(@Nullable RegistryException reason) {
            failure = reason;
            closed = true;
        }

        @Override
        public String toString() {
            return transport + " at " + watch.revision() + (closed ? ", closed: " + failure : "");
        }
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Await.every(20)
                .untilAsserted(() -> assertThat(condition.getAsBoolean())
                        .as(() -> what + ": " + followers)
                        .isTrue());
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    @Test
    @Order(1)
    void nodesKilledUnderLoad_everyWatcherReceivesTheAuditHistory() throws Exception {
        mutators.start(4);
        mutators.awaitAcknowledged(100);
        String leader = quorum.leader();
        List<String> victims = new ArrayList<>(quorum.nodes());
        victims.remove(leader);
        victims.addFirst(leader);
        for (String victim : victims) {
            quorum.kill(victim);
            mutators.awaitAcknowledged(mutators.acknowledged() + 60);
            // Nothing is kept of the log here: under full load a member could install for ever and still be behind.
            mutators.stop();
            quorum.startInJvm(victim);
            quorum.awaitReady(victim);
            mutators.start(4);
            mutators.awaitAcknowledged(mutators.acknowledged() + 40);
        }
        mutators.stop();
        long last = mutators.newestRevision();
        await(
                "every watcher to reach " + last,
                () -> followers.stream().allMatch(follower -> follower.closed || follower.watch.revision() >= last));

        List<AuditEntry> audit = clients.getFirst()
                .audit()
                .list(ListAuditRequest.getDefaultInstance())
                .toList();
        assertThat(audit).extracting(AuditEntry::getRevision).isEqualTo(upTo(last));
        for (Follower follower : followers) {
            assertThat(follower.closed).as("%s", follower).isFalse();
            assertThat(follower.resyncs).as("%s", follower).isEmpty();
            assertThat(follower.changes)
                    .as("%s", follower)
                    .extracting(WatchResponse::getRevision)
                    .isEqualTo(upTo(last));
            for (int i = 0; i < audit.size(); i++) {
                var change = follower.changes.get(i).getChange();
                assertThat(change.getRequestId()).isEqualTo(audit.get(i).getRequestId());
                assertThat(change.getEvents(0).getRecord())
                        .isEqualTo(audit.get(i).getChanges(0).getAfter());
            }
        }
        assertThat(followers).as("nodes were killed").anyMatch(follower -> follower.connections > 1);
    }

    @Test
    @Order(2)
    void informers_holdWhatTheRegistryHolds() throws Exception {
        long last = mutators.newestRevision();
        for (int i = 0; i < informers.size(); i++) {
            Informer<Peer> informer = informers.get(i);
            await("an informer to reach " + last, () -> informer.hasSynced() && informer.revision() >= last);
            List<Peer> listed = clients.get(i)
                    .peers()
                    .list(ListPeersRequest.getDefaultInstance())
                    .toList();
            assertThat(informer.list()).containsExactlyInAnyOrderElementsOf(listed);
            assertThat(informer.byIndex("role", "worker")).hasSameSizeAs(listed);
            assertThat(informer.failure()).isEmpty();
        }
    }

    @Test
    @Order(3)
    void candidateInTheQueue_isNotifiedOfItsElection_longBeforeItsNextKeepAlive() throws Exception {
        // The next keep-alive is due in a third of the TTL: twenty minutes.
        Duration ttl = Duration.ofHours(1);
        LeadershipHandle first = clients.getFirst().leadership("placement").campaign("c1", ttl, reason -> {});
        try (LeadershipHandle second = clients.getLast().leadership("placement").campaign("c2", ttl, reason -> {})) {
            assertThat(first.isLeader()).isTrue();
            assertThat(second.isLeader()).isFalse();
            long token = first.fencingToken();

            first.resign();

            assertThat(second.elected().get(60, TimeUnit.SECONDS)).isGreaterThan(token);
            assertThat(second.isLeader()).isTrue();
        }
    }

    @Test
    @Order(4)
    void quorumAway_informersServeWhatTheyHeld_andGoOnWhenItIsBack() throws Exception {
        int held = informers.getFirst().size();
        quorum.stopAll();
        for (Informer<Peer> informer : informers) {
            await("an informer to notice", informer::isStale);
            assertThat(informer.size()).isEqualTo(held);
            assertThat(informer.get("peer-1")).isPresent();
            assertThat(informer.list()).hasSize(held);
        }
        quorum.startAllInJvm();
        clients.getFirst()
                .peers()
                .register(
                        Peer.newBuilder()
                                .setId("after-the-night")
                                .setRole("gateway")
                                .build(),
                        MutationOptions.getDefaultInstance());
        for (Informer<Peer> informer : informers) {
            await("an informer to go on", () -> informer.get("after-the-night").isPresent());
            assertThat(informer.byIndex("role", "gateway")).hasSize(1);
            assertThat(informer.size()).isEqualTo(held + 1);
            assertThat(informer.isStale()).isFalse();
        }
        long last = informers.getFirst().revision();
        for (Follower follower : followers) {
            await("a watcher to go on", () -> follower.closed || follower.watch.revision() >= last);
            assertThat(follower.changes.subList(0, (int) last))
                    .as("%s", follower)
                    .extracting(WatchResponse::getRevision)
                    .isEqualTo(upTo(last));
        }
        assertThat(clients.getLast().transportStats().toString())
                .as("over HTTP/3")
                .containsIgnoringCase("http3");
        for (Follower follower : followers) {
            follower.watch.close();
            assertThat(follower.watch.awaitClosed(Duration.ofSeconds(30))).isTrue();
            assertThat(follower.failure).isNull();
        }
    }
}
