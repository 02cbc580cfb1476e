package io.meshkit.server;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.Joiner;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.Renewer;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.internal.HealthProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node tells its clients when they should use another node, or another connection. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own nodes, and mostly waits for their timers.
@Order(1)
@Slow
class ServingTest {
    private static final String NODE = "node-1";

    @TempDir
    Path directory;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private static boolean is(ServingStatus status, ManagedChannel channel) {
        try {
            return HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.newBuilder()
                                    .setService(HealthProtocol.SERVICE)
                                    .build())
                            .getStatus()
                    == status;
        } catch (StatusRuntimeException e) {
            channel.resetConnectBackoff();
            return false;
        }
    }

    private static void list(ManagedChannel channel, String token, ReadLevel level) {
        var unused = TestQuorum.as(token, PeerServiceGrpc.newBlockingStub(channel))
                .listPeers(ListPeersRequest.newBuilder()
                        .setRead(ReadOptions.newBuilder().setLevel(level))
                        .build());
    }

    @Test
    void nodeWithoutItsQuorum_sendsClientsAway_andAfterARestartRefusesAtOnce() throws Exception {
        // A call that waited for a leader would run into its own deadline, and fail with another code.
        Map<String, String> settings = Map.of("limits", "{leader-wait-ms: 60000}");
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 2, settings)) {
            ManagedChannel channel = quorum.channel(NODE);
            Await.until(() -> is(ServingStatus.SERVING, channel));

            quorum.stop("node-2");
            Await.until(() -> channel.getState(false) == ConnectivityState.IDLE);
            assertThat(is(ServingStatus.NOT_SERVING, channel)).isTrue();

            quorum.stop(NODE);
            quorum.startInJvm(NODE);
            Await.until(() -> is(ServingStatus.NOT_SERVING, channel));
            assertThatThrownBy(() -> list(channel, ADMIN_TOKEN, ReadLevel.READ_LEVEL_LINEARIZABLE))
                    .hasMessageContainingAll("UNAVAILABLE", "since it started");
            assertThatThrownBy(() -> list(channel, "mkr_a-token-that-it-may-not-know-yet", ReadLevel.READ_LEVEL_LOCAL))
                    .hasMessageContainingAll("UNAVAILABLE", "since it started");
            list(channel, ADMIN_TOKEN, ReadLevel.READ_LEVEL_LOCAL);

            quorum.startInJvm("node-2");
            Await.until(() -> is(ServingStatus.SERVING, channel));
            list(channel, ADMIN_TOKEN, ReadLevel.READ_LEVEL_LINEARIZABLE);
        }
    }

    @Test
    void connectionWhoseCertificateIsRevoked_isClosedOnEveryTransport_andThatOfItsRenewalStays() throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, Map.of());
                MeshKitClient admin = quorum.clientBuilder(ADMIN_TOKEN).build()) {
            QuorumFiles.Member member = quorum.member(NODE);
            String id = "spiffe://" + quorum.files().clusterId() + "/workload/gateway/a";
            String ticket = admin.bootstrap()
                    .issueToken(IssueJoinTokenRequest.newBuilder()
                            .setRole("gateway")
                            .setSpiffeId(id)
                            .build())
                    .getSecret();
            Path files = directory.resolve("workload");
            new Joiner(List.of(new Endpoint(NODE, "127.0.0.1", member.https(), member.grpc())))
                    .join(JoinTicket.parse(ticket), new Joiner.Wish(id, null, Map.of()))
                    .writeTo(files);
            Renewer renewer = new Renewer(files);
            String serial = renewer.certificate().getSerialNumber().toString(16);
            List<ManagedChannel> old = connect(member, material(files));
            renewer.renew(null);
            List<ManagedChannel> renewed = connect(member, material(files));

            admin.bootstrap().revokeCertificate(serial);

            Await.until(() -> old.stream().allMatch(channel -> channel.getState(false) != ConnectivityState.READY));
            assertThat(renewed).allMatch(channel -> channel.getState(false) == ConnectivityState.READY);
        }
    }

    private static TlsMaterial material(Path files) throws IOException {
        ClientContext context = ClientContext.load(files);
        return TlsMaterial.fromFiles(context.certificate(), context.key(), context.ca());
    }

    /** Connects over every transport. */
    private List<ManagedChannel> connect(QuorumFiles.Member member, TlsMaterial tls) {
        List<ManagedChannel> connected = List.of(
                OmniRelayChannel.builder("127.0.0.1", member.grpc()).tls(tls).build(),
                OmniRelayChannel.builder("127.0.0.1", member.https()).tls(tls).build(),
                Http3Channel.builder("127.0.0.1", member.https()).tls(tls).build());
        channels.addAll(connected);
        for (ManagedChannel channel : connected) {
            Await.until(() -> is(ServingStatus.SERVING, channel));
            // An open stream keeps the connection from being closed as idle.
            HealthGrpc.newBlockingStub(channel)
                    .watch(HealthCheckRequest.getDefaultInstance())
                    .next();
        }
        return connected;
    }

    @Test
    void connectionWhoseCertificateHasExpired_isClosedOnEveryTransport_andOthersStay() throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, Map.of())) {
            QuorumFiles.Member member = quorum.member(NODE);
            Credential credential = quorum.files().clientCertificate("workload/a");
            TlsMaterial tls = new TlsMaterial(
                    credential.certificatePem(),
                    credential.privateKeyPem(),
                    quorum.files().clientCaPem());
            List<ManagedChannel> expiring = connect(member, tls);
            ManagedChannel withoutCertificate = quorum.channel(NODE);
            Await.until(() -> is(ServingStatus.SERVING, withoutCertificate));

            quorum.clock(NODE).advance(Duration.ofDays(2));

            Await.until(
                    () -> expiring.stream().allMatch(channel -> channel.getState(false) != ConnectivityState.READY));
            assertThat(withoutCertificate.getState(false)).isEqualTo(ConnectivityState.READY);
        }
    }
}
