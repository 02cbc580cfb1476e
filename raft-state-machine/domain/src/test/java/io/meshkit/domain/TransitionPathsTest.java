package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.clusters.ClusterTransitions;
import io.meshkit.domain.peers.PeerTransition;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.PeerAdminState;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps by which an import brings a peer or a cluster into another state. */
class TransitionPathsTest {
    @ParameterizedTest
    @CsvSource({
        "ACTIVE, ACTIVE, ''",
        "ACTIVE, UNSPECIFIED, ''",
        "ACTIVE, CORDONED, CORDON",
        "ACTIVE, DRAINING, BEGIN_DRAIN",
        "ACTIVE, DRAINED, BEGIN_DRAIN COMPLETE_DRAIN",
        "CORDONED, ACTIVE, UNCORDON",
        "CORDONED, DRAINING, BEGIN_DRAIN",
        "CORDONED, DRAINED, BEGIN_DRAIN COMPLETE_DRAIN",
        "DRAINING, ACTIVE, RESUME",
        "DRAINING, CORDONED, RESUME CORDON",
        "DRAINING, DRAINED, COMPLETE_DRAIN",
        "DRAINED, ACTIVE, RESUME",
        "DRAINED, CORDONED, RESUME CORDON",
        "DRAINED, DRAINING, RESUME BEGIN_DRAIN"
    })
    void peer_takesTheShortestPath(String from, String to, String steps) {
        var path = PeerTransition.path(
                PeerAdminState.valueOf("PEER_ADMIN_STATE_" + from), PeerAdminState.valueOf("PEER_ADMIN_STATE_" + to));

        assertThat(path.stream().map(Enum::name).collect(Collectors.joining(" ")))
                .isEqualTo(steps);
    }

    @ParameterizedTest
    @CsvSource({
        "PASSIVE, PASSIVE, ''",
        "PASSIVE, ACTIVE, ACTIVE",
        "PASSIVE, DRAINING, DRAINING",
        "PASSIVE, MAINTENANCE, DRAINING MAINTENANCE",
        "ACTIVE, PASSIVE, PASSIVE",
        "ACTIVE, MAINTENANCE, DRAINING MAINTENANCE",
        "DRAINING, ACTIVE, ACTIVE",
        "DRAINING, MAINTENANCE, MAINTENANCE",
        "MAINTENANCE, ACTIVE, ACTIVE",
        "MAINTENANCE, PASSIVE, DRAINING PASSIVE"
    })
    void cluster_drainsOnTheWay_butNotToAvoidADemotion(String from, String to, String states) {
        var path = ClusterTransitions.updatePath(
                ClusterState.valueOf("CLUSTER_STATE_" + from), ClusterState.valueOf("CLUSTER_STATE_" + to));

        assertThat(path.stream()
                        .map(state -> state.name().replace("CLUSTER_STATE_", ""))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(states);
    }
}
