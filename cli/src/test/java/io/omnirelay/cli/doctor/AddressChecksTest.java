package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.Region;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AddressChecksTest {
    private static final List<Endpoint> MEMBERS = endpoints("b", "c", "d");

    private static List<Endpoint> endpoints(String... nodes) {
        return Stream.of(nodes)
                .map(node -> new Endpoint(node, node + ".test", 1, 2))
                .toList();
    }

    @Test
    void contextWithAFormerMember_isAWarning() {
        assertThat(AddressChecks.checkContext(endpoints("a", "b", "c"), MEMBERS).map(Finding::toLine))
                .contains("client.yaml: it lists a, b, c, but the members are b, c, d."
                        + " Update its endpoints: omnirelay context refresh");
    }

    @Test
    void chosenMembersLoadBalancersAndUnknownMembers_areNoWarning() {
        assertThat(AddressChecks.checkContext(endpoints("b"), MEMBERS)).isEmpty();
        assertThat(AddressChecks.checkContext(endpoints("balancer"), MEMBERS)).isEmpty();
        assertThat(AddressChecks.checkContext(MEMBERS, List.of())).isEmpty();
    }

    @Test
    void regionThatIsKnownByAFormerMember_isAWarning() {
        Region.Builder region = Region.newBuilder().setName("us");
        for (String node : List.of("a", "b")) {
            region.addNodesBuilder().setNode(node).setHost(node + ".test").setGrpcPort(2);
        }

        assertThat(AddressChecks.checkRegion(region.build(), MEMBERS).map(Finding::command))
                .contains("omnirelay mesh replication add us --from-context FILE");
    }
}
