package io.meshkit.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.client.DowngradeReason;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.SharedTls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When the network stack of HTTP/2 is set up for a node whose HTTP/3 has failed. */
@Timeout(60)
class Http2FallbackTest {
    private ServerSocket port;
    private NodeChannels channels;
    private Http2Fallback fallback;

    @BeforeEach
    void open() throws IOException {
        port = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        channels = new NodeChannels(
                new Endpoint("node-1", "127.0.0.1", port.getLocalPort(), 1),
                SharedTls.of(new TlsMaterial(null, null, null)),
                null);
        fallback = new Http2Fallback(channels);
    }

    @AfterEach
    void close() throws IOException {
        channels.close();
        port.close();
    }

    private Channel prepare(DowngradeReason reason) {
        CompletableFuture<Channel> given = new CompletableFuture<>();
        fallback.prepare(reason, given::complete);
        return given.join();
    }

    @Test
    void nodeRefusesTcpToo_callsFailUnsentAndNothingIsSetUp() throws IOException {
        port.close();
        Channel channel = prepare(DowngradeReason.REFUSED);
        StatusRuntimeException thrown = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> PeerServiceGrpc.newBlockingStub(channel).getPeer(GetPeerRequest.getDefaultInstance()));
        assertThat(thrown.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(thrown.getStatus().getCause()).isInstanceOf(ConnectException.class);
        assertThat(fallback.channel()).isNull();
    }

    @Test
    void onlyUdpIsRefused_isSetUpOnAnotherThread() {
        CompletableFuture<Thread> on = new CompletableFuture<>();
        fallback.prepare(DowngradeReason.REFUSED, channel -> on.complete(Thread.currentThread()));
        assertThat(on.join()).isNotSameAs(Thread.currentThread());
        assertThat(fallback.channel()).isNotNull();
    }

    @Test
    void udpIsSilent_isSetUpWithoutAsking() throws IOException {
        port.close();
        assertThat(prepare(DowngradeReason.QUIC_BLOCKED)).isSameAs(fallback.channel());
    }

    @Test
    void proxyIsInBetween_aDirectRefusalSaysNothing() throws IOException {
        port.close();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return uri.getPort() == port.getLocalPort()
                        ? List.of(new Proxy(Proxy.Type.HTTP, new InetSocketAddress("127.0.0.1", port.getLocalPort())))
                        : before.select(uri);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
        try {
            assertThat(prepare(DowngradeReason.REFUSED)).isSameAs(fallback.channel());
        } finally {
            ProxySelector.setDefault(before);
        }
    }
}
