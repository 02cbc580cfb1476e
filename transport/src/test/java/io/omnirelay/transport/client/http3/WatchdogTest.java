package io.omnirelay.transport.client.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.omnirelay.test.v1.InteropEmpty;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.SimpleResponse;
import io.omnirelay.transport.Heartbeat;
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

/** Connections whose server goes without a word. Their timeouts are longer than a test may take. */
@Timeout(120)
@Order(1)
@Slow
class WatchdogTest {
    private static final Duration NEVER = Duration.ofMinutes(10);
    private static final CallOptions BEATING =
            CallOptions.DEFAULT.withOption(Heartbeat.INTERVAL, Duration.ofMillis(20));

    private InteropFixture server;
    private UdpRelay relay;
    private Http3Channel channel;

    @BeforeEach
    void connect() throws Exception {
        server = new InteropFixture(TransportLimits.builder().idleTimeout(NEVER).build(), Http3Options.defaults(), 0);
        relay = new UdpRelay(server.server.httpsPort());
        channel = Http3Channel.builder("localhost", relay.port())
                .tls(TestPki.anonymous())
                .silenceTimeout(NEVER)
                .idleTimeout(NEVER)
                .build();
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow();
        relay.close();
        server.close();
    }

    @Test
    void heartbeat_findsAClosedPort_thoughTheCallSendsNothing() throws Exception {
        Future<SimpleResponse> call = listen();
        // Until nothing but beats is in flight: an acknowledgement would find the closed port, too.
        awaitPackets(30);

        relay.close();

        assertThatThrownBy(() -> call.get(60, TimeUnit.SECONDS))
                .hasMessageContaining("UNAVAILABLE")
                .hasMessageContaining("the UDP port is closed");
    }

    @Test
    void heartbeat_thatIsNotAnswered_endsNoCall() throws Exception {
        Future<SimpleResponse> call = listen();

        relay.swallow(true);
        awaitPackets(30);
        relay.swallow(false);

        InteropServiceGrpc.newBlockingStub(channel).emptyCall(InteropEmpty.getDefaultInstance());
        assertThat(call).isNotDone();
    }

    @Test
    void heartbeat_withoutAnInterval_isRefused() {
        CallOptions options = CallOptions.DEFAULT.withOption(Heartbeat.INTERVAL, Duration.ZERO);

        assertThatThrownBy(() -> channel.newCall(InteropServiceGrpc.getUnaryCallMethod(), options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be positive");
    }

    @Test
    void proof_growsWithTheRoundTrip_upToHalfASecond() {
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(1))).hasMillis(103);
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(80))).hasMillis(340);
        assertThat(Watchdog.probeTimeout(Duration.ofMillis(200))).hasMillis(500);
    }

    private Future<SimpleResponse> listen() throws Exception {
        Future<SimpleResponse> call = ClientCalls.futureUnaryCall(
                channel.newCall(InteropServiceGrpc.getUnaryCallMethod(), BEATING),
                SimpleRequest.newBuilder().setHang(true).build());
        Await.until(() -> server.hanging.get() == 1);
        return call;
    }

    private void awaitPackets(int more) throws Exception {
        int before = relay.fromClient();
        Await.until(() -> relay.fromClient() >= before + more);
    }
}
