package io.omnirelay.transport.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.UnusedPort;
import io.omnirelay.transport.http.AltSvc;
import io.omnirelay.transport.http.EventLoops;
import io.omnirelay.transport.http.HttpsListener;
import io.omnirelay.transport.http3.Http3Listener;
import io.omnirelay.transport.http3.Http3Options;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpsPortTest {
    private static final String HOST = "127.0.0.1";

    @Test
    void systemChoosesAPortThatIsTakenForUdp_anotherIsUsed() throws Exception {
        TransportLimits limits = TransportLimits.defaults();
        TransportEvents events = TransportEvents.NONE;
        EventLoops loops = new EventLoops();
        try (DatagramSocket taken = new DatagramSocket(UnusedPort.find(), InetAddress.getByName(HOST))) {
            int free = UnusedPort.find();
            Iterator<Integer> chosen = List.of(taken.getLocalPort(), free).iterator();

            // No client connects, so the listeners need neither certificates nor handlers.
            HttpsPort bound = HttpsPort.bind(
                    0,
                    port -> HttpsListener.start(loops, HOST, chosen.next(), null, limits, events, null, new AltSvc()),
                    port -> Http3Listener.start(
                            loops, HOST, port, null, limits, Http3Options.defaults(), events, null));

            assertThat(bound.udp()).isNotNull();
            assertThat(bound.tcp().port()).isEqualTo(free);
        } finally {
            loops.close();
        }
    }
}
