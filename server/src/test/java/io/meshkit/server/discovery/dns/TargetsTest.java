package io.meshkit.server.discovery.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.services.HostPort;
import io.meshkit.server.discovery.dns.Targets.Target;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetsTest {
    private static List<Target> subset(String name, int weight, int peers) {
        return Collections.nCopies(peers, new Target(HostPort.of("10.0.0.1:1"), name, weight, 0, 0));
    }

    /** HAProxy uses a 256th of each weight, rounded up. */
    @ParameterizedTest
    @CsvSource({
        // weight and peers of one subset, of the other, and then the weight of each one's peers in HAProxy
        "99, 10, 1, 10, 198, 2",
        "1, 3, 1, 3, 255, 255",
        "1, 1, 1, 4, 252, 63",
        "90, 9, 10, 1, 255, 255",
        "1000, 1, 1, 99, 256, 1"
    })
    void weights_keepTheSplitInHaproxy(int weight, int peers, int otherWeight, int otherPeers, int own, int other) {
        int[] weights = Targets.weights(
                Stream.concat(subset("a", weight, peers).stream(), subset("b", otherWeight, otherPeers).stream())
                        .toList());

        assertThat(Math.ceilDiv(weights[0], 256)).isEqualTo(own);
        assertThat(Math.ceilDiv(weights[peers], 256)).isEqualTo(other);
    }
}
