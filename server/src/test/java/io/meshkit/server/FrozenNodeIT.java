package io.meshkit.server;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.FencedLock;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.TransportMode;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * SDK clients on every transport leave a follower that is frozen. Their calls' timeouts are longer than the test may run,
 * so only the health probes can make them leave. The jepsen workload {@code client} measures how quickly.
 */
@Timeout(180)
class FrozenNodeIT {
    private static final MutationOptions PLAIN = MutationOptions.getDefaultInstance();
    private static final Duration NEVER = Duration.ofHours(1);
    private static final String FROZEN = "node-3";

    @TempDir
    Path directory;

    private static MeshKitClient client(TestQuorum quorum, TransportMode transport) {
        return quorum.clientBuilder(ADMIN_TOKEN)
                .retryPolicy(new RetryPolicy(Duration.ofMillis(20), Duration.ofSeconds(1), NEVER))
                .settings(CallSettings.DEFAULT.withDeadline(NEVER))
                .transport(transport)
                .build();
    }

    private static final class Following implements WatchListener {
        private volatile String node = "";
        private volatile String leftBecause = "";
        private volatile long revision;

        @Override
        public void onConnected(String to) {
            node = to;
        }

        @Override
        public void onDisconnected(RegistryException cause) {
            leftBecause = cause.getMessage();
        }

        @Override
        public void onMessage(WatchResponse message) {
            revision = message.getRevision();
        }
    }

    private static Following watchAtFrozen(MeshKitClient client) throws InterruptedException {
        while (true) {
            Following following = new Following();
            Watch watch = client.watch(WatchPeersRequest.getDefaultInstance(), following);
            Await.every(20).until(() -> !following.node.isEmpty());
            if (following.node.equals(FROZEN)) {
                return following;
            }
            watch.close();
        }
    }

    @Test
    void watchesCallsAndKeepAlives_continueAtOtherNodes_andTheNodeReturns() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 3, Map.of("raft", QuorumFiles.STEADY_LEADER));
        List<MeshKitClient> clients = new ArrayList<>();
        try (TestQuorum quorum = TestQuorum.start(files, List.of(FROZEN))) {
            quorum.makeLeader("node-1");
            List<Following> watches = new ArrayList<>();
            for (TransportMode transport : TransportMode.values()) {
                clients.add(client(quorum, transport));
                watches.add(watchAtFrozen(clients.getLast()));
            }
            Peer peer = Peer.newBuilder().setId("a").build();
            long lease = clients.getFirst()
                    .peers()
                    .register(peer, NEVER, PLAIN)
                    .getPeer()
                    .getLease()
                    .getId();

            quorum.process(FROZEN).pause();
            for (MeshKitClient client : clients) {
                for (int i = 0; i < 6; i++) {
                    client.call(
                            LeaseServiceGrpc.getKeepAliveMethod(),
                            KeepAliveRequest.newBuilder().addIds(lease).build());
                    assertThat(localRead(client)).isNotEqualTo(FROZEN);
                }
            }
            long revision = clients.getFirst()
                    .peers()
                    .register(peer.toBuilder().setId("b").build(), PLAIN)
                    .getResult()
                    .getRevision();
            Await.every(20).until(() -> watches.stream().allMatch(watch -> watch.revision >= revision));
            assertThat(watches)
                    .noneMatch(watch -> watch.leftBecause.contains("sent no message on the watch stream for"));

            quorum.process(FROZEN).resume();
            for (MeshKitClient client : clients) {
                Await.every(20).until(() -> localRead(client).equals(FROZEN));
            }
        } finally {
            clients.forEach(MeshKitClient::close);
        }
    }

    /** Such reads go to all nodes in turn. @return the node that has answered */
    private static String localRead(MeshKitClient client) {
        ListPeersRequest request = ListPeersRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setLevel(ReadLevel.READ_LEVEL_LOCAL))
                .build();
        return client.call(PeerServiceGrpc.getListPeersMethod(), request)
                .getReadInfo()
                .getNode();
    }

    @Test
    void callsThatTimedOut_doNotKeepALockFromTheirOwnClient() throws Exception {
        try (TestQuorum quorum = TestQuorum.ofProcesses(directory, 1, Map.of());
                MeshKitClient client = quorum.clientBuilder(ADMIN_TOKEN)
                        .settings(CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(2)))
                        .build();
                FencedLock released = client.lock("released", NEVER);
                FencedLock awaited = client.lock("awaited", NEVER)) {
            assertThat(firstAnswer(released)).isTrue();

            quorum.process("node-1").pause();
            assertThatThrownBy(() -> awaited.tryLock(Duration.ZERO)).isInstanceOf(RegistryException.class);
            released.close();
            quorum.process("node-1").resume();

            assertThat(firstAnswer(awaited)).isTrue();
            assertThat(firstAnswer(released)).isTrue();
        }
    }

    private static boolean firstAnswer(FencedLock lock) {
        return Await.every(50)
                .ignoreException(RegistryException.class)
                .until(() -> lock.tryLock(Duration.ZERO), answer -> true);
    }
}
