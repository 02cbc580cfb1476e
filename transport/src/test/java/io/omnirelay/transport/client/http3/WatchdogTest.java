package io.omnirelay.transport.client.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.SimpleResponse;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.InteropFixture;
import io.omnirelay.transport.http3.Http3Options;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests connections whose server disappears. QUIC's idle timeout is longer than a test may take. */
@Timeout(120)
@Order(1)
@Slow
class WatchdogTest {
    private static final Duration NEVER = Duration.ofMinutes(10);

    private InteropFixture server;
    private UdpRelay relay;
    private Http3Channel channel;

    @BeforeEach
    void start() throws Exception {
        server = new InteropFixture(TransportLimits.builder().idleTimeout(NEVER).build(), Http3Options.defaults(), 0);
        relay = new UdpRelay(server.server.httpsPort());
    }

    @AfterEach
    void close() throws Exception {
        if (channel != null) {
            channel.shutdownNow();
        }
        relay.close();
        server.close();
    }

    @Test
    void closedPort_failsTheWaitingCalls() throws Exception {
        connect(NEVER);
        Future<SimpleResponse> call = hangingCall();
        Await.until(() -> server.hanging.get() == 1);

        relay.close();
        // The host reports the closed port only in response to a packet.
        var unused = hangingCall();

        assertThatThrownBy(() -> call.get(60, TimeUnit.SECONDS))
                .hasMessageContaining("UNAVAILABLE")
                .hasMessageContaining("the UDP port is closed");
    }

    @Test
    void silentServer_failsTheWaitingCalls() throws Exception {
        connect(Duration.ofSeconds(2));
        Future<SimpleResponse> call = hangingCall();
        Await.until(() -> server.hanging.get() == 1);

        relay.swallow(true);

        assertThatThrownBy(() -> call.get(60, TimeUnit.SECONDS))
                .hasMessageContaining("UNAVAILABLE")
                .hasMessageContaining("nothing was received");
    }

    @Test
    void proof_growsWithTheRoundTrip_upToHalfASecond() {
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(1))).hasMillis(103);
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(80))).hasMillis(340);
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(200))).hasMillis(500);
    }

    private void connect(Duration silenceTimeout) {
        channel = Http3Channel.builder("localhost", relay.port())
                .tls(TestPki.anonymous())
                .silenceTimeout(silenceTimeout)
                .idleTimeout(NEVER)
                .build();
    }

    private Future<SimpleResponse> hangingCall() {
        return ClientCalls.futureUnaryCall(
                channel.newCall(InteropServiceGrpc.getUnaryCallMethod(), CallOptions.DEFAULT),
                SimpleRequest.newBuilder().setHang(true).build());
    }
}
