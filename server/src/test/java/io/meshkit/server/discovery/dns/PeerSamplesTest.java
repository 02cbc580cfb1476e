package io.meshkit.server.discovery.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.server.discovery.TestCatalog;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerSamplesTest {
    private static ServiceResolution service(int peers) {
        return Objects.requireNonNull(TestCatalog.of(IntStream.rangeClosed(1, peers)
                        .mapToObj(i -> Peer.newBuilder()
                                .setId("p" + i)
                                .setRole("web")
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport("http")
                                        .setAddress("192.0.2.1:" + i))
                                .build())
                        .toArray(Peer[]::new))
                .service("web"));
    }

    private static List<String> sample(ServiceResolution service, String client) {
        return PeerSamples.of(service, "", true, InetAddress.ofLiteral(client)).stream()
                .flatMap(List::stream)
                .map(ServiceInstance::peerId)
                .sorted()
                .toList();
    }

    @Test
    void largeService_givesEachClientABoundedAndStableSample() {
        ServiceResolution service = service(1_200);
        List<String> sample = sample(service, "192.0.2.7");

        assertThat(sample)
                .hasSize(PeerSamples.PEERS_MAX)
                .doesNotHaveDuplicates()
                .isNotEqualTo(sample(service, "192.0.2.8"));
        assertThat(sample(service(1_201), "192.0.2.7"))
                .filteredOn(id -> !sample.contains(id))
                .hasSizeLessThanOrEqualTo(1);
    }
}
