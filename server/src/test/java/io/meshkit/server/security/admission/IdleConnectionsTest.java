package io.meshkit.server.security.admission;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static io.meshkit.server.process.QuorumFiles.READER_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All connections come from one address, as they do behind a proxy. */
class IdleConnectionsTest {
    /** More than the limit of 8 and its spare places. */
    private static final int FLOOD = 24;

    private static final String NODE = "node-1";
    private static TestQuorum quorum;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        quorum = TestQuorum.inJvm(directory, 1, Map.of("limits", "{connections-max: 8}"));
    }

    @AfterAll
    static void stop() throws Exception {
        quorum.close();
    }

    @AfterEach
    void closeConnections() throws Exception {
        for (AutoCloseable connection : opened) {
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"https, false", "https, true", "grpc, false", "grpc, true", "http3, false", "http3, true"})
    void idleConnections_keepNobodyOut_andDisplaceNoOtherIdentity(String listener, boolean authenticated)
            throws Exception {
        ManagedChannel earlier = connect(listener);
        SSLSession session = call(earlier, ADMIN_TOKEN);

        for (int i = 0; i < FLOOD; i++) {
            if (authenticated) {
                call(connect(listener), READER_TOKEN);
            } else {
                checkHealth(connect(listener));
            }
        }
        connectSilently(quorum.member(NODE).https(), FLOOD);
        connectSilently(quorum.member(NODE).grpc(), FLOOD);

        call(connect(listener), ADMIN_TOKEN);
        checkHealth(connect(listener));
        try (Rest probe = new Rest(quorum, NODE)) {
            assertThat(probe.call("", "GET", "/livez", "").statusCode()).isEqualTo(200);
        }
        assertThat(call(earlier, ADMIN_TOKEN)).as("the same connection").isSameAs(session);
    }

    @Test
    void portsOfMembers_keepOnlyTheNewestConnectionsWithoutACertificate() throws Exception {
        for (int port : List.of(quorum.member(NODE).raft(), quorum.member(NODE).nodePort())) {
            List<SocketChannel> flood = connectSilently(port, 40);

            Await.until(() -> isClosed(flood.get(7)));
            assertThat(isClosed(flood.getLast())).isFalse();
        }
    }

    private static boolean isClosed(SocketChannel socket) throws IOException {
        return socket.read(ByteBuffer.allocate(64)) < 0;
    }

    private List<SocketChannel> connectSilently(int port, int count) throws IOException {
        List<SocketChannel> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SocketChannel socket = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
            opened.add(socket);
            socket.configureBlocking(false);
            sockets.add(socket);
        }
        return sockets;
    }

    private ManagedChannel connect(String listener) throws Exception {
        QuorumFiles.Member member = quorum.member(NODE);
        ManagedChannel channel = listener.equals("http3")
                ? quorum.http3(NODE)
                : NettyChannelBuilder.forAddress("127.0.0.1", listener.equals("grpc") ? member.grpc() : member.https())
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(Pem.certificate(quorum.files().clientCaPem()))
                                .build())
                        .build();
        opened.add(channel::shutdownNow);
        return channel;
    }

    /** Makes a call, and returns the TLS session of its connection. */
    private static SSLSession call(ManagedChannel channel, String token) {
        var stub = TestQuorum.as(token, PeerServiceGrpc.newBlockingStub(channel));
        var call = stub.getChannel().newCall(PeerServiceGrpc.getListPeersMethod(), stub.getCallOptions());
        var unused = ClientCalls.blockingUnaryCall(call, ListPeersRequest.getDefaultInstance());
        return Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    private static void checkHealth(ManagedChannel channel) {
        var unused = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    }
}
