package io.omnirelay.transport.client.http3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.InteropFixture;
import io.omnirelay.transport.http3.Http3Options;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ConnectionTest {
    /** Longer than QUIC waits before it repeats a packet of the handshake. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Test
    void close_beforeTheServerHasConfirmedTheHandshake_ends() throws Exception {
        try (InteropFixture server =
                        new InteropFixture(TransportLimits.builder().build(), Http3Options.defaults(), 0);
                UdpRelay relay = new UdpRelay(server.server.httpsPort())) {
            relay.cutHandshake();
            Http3Channel channel = Http3Channel.builder("localhost", relay.port())
                    .tls(TestPki.anonymous())
                    .connectTimeout(Duration.ofMinutes(1))
                    .build();

            // This runs on the event loop, so the close comes after a pause, as a garbage collection causes one.
            channel.connect()
                    .thenRun(() -> {
                        channel.shutdownNow();
                        Uninterruptibles.sleepUninterruptibly(PAUSE);
                    })
                    .get();

            assertThat(channel.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
        }
    }
}
