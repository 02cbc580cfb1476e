package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ResolveServiceResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListingTest {
    @ParameterizedTest
    @CsvSource({
        "'',   v1, any wording,             passing",
        "'',   '', any wording,             critical",
        "east, v1, cluster draining,        critical",
        "east, v1, address of another peer, passing"
    })
    void excludedInstance_passesIfOnlyItsAddressIsUnusable(
            String cluster, String subset, String reason, String status) {
        CatalogInstance.Service service = ServiceDefinition.parse(JsonParser.parseString("{\"Name\": \"shop\"}"))
                .service();
        CatalogInstance instance =
                new CatalogInstance(new CatalogInstance.Node("host", "127.0.0.1", Map.of()), service, List.of());
        Peer peer = PeerRecords.toPeer(instance, "http").toBuilder()
                .setStatus(PeerStatus.PEER_STATUS_ALIVE)
                .setAdminState(PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                .build();
        ResolveServiceResponse.Builder resolution = ResolveServiceResponse.newBuilder();
        resolution.getServiceBuilder().addSubsetsBuilder().setName("v1").setWeight(1);
        resolution
                .addEndpointsBuilder()
                .setPeerId(peer.getId())
                .setClusterId(cluster)
                .setSubset(subset)
                .setLeftOut(reason);

        assertThat(new Listing("shop", resolution.build()).instances(Stream.of(peer), true))
                .extracting(CatalogInstance::status)
                .containsExactly(status);
    }
}
