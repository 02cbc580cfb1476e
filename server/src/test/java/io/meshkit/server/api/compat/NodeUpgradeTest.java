package io.meshkit.server.api.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.mesh.control.v1.DrainControlNodeRequest;
import io.omnirelay.mesh.control.v1.GetControlUpgradeRequest;
import io.omnirelay.mesh.control.v1.ResumeControlNodeRequest;
import io.omnirelay.transport.json.ProtoJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the original's command line reads, byte by byte. */
class NodeUpgradeTest {
    private final List<Message> asked = new ArrayList<>();
    private PeerAdminState state = PeerAdminState.PEER_ADMIN_STATE_ACTIVE;
    private final NodeUpgrade upgrade = new NodeUpgrade((method, request, deadline) -> answer(request), "node-1");

    private Message answer(Message request) {
        asked.add(request);
        if (request instanceof GetPeerRequest get) {
            return GetPeerResponse.newBuilder().setPeer(peer(get.getId())).build();
        }
        state = request instanceof DrainPeerRequest
                ? PeerAdminState.PEER_ADMIN_STATE_DRAINING
                : PeerAdminState.PEER_ADMIN_STATE_ACTIVE;
        return PeerMutationResponse.newBuilder().setPeer(peer("")).build();
    }

    private Peer peer(String id) {
        return Peer.newBuilder()
                .setId(id)
                .setMeta(RecordMeta.newBuilder().setUpdatedAt(Make.TIME))
                .setAdminState(state)
                .build();
    }

    private String json(Message request) {
        return new String(ProtoJson.print(upgrade.handle(request, Deadline.inMs(1_000))), StandardCharsets.UTF_8);
    }

    @Test
    void drainAndResume_changeThePeerOfTheNodeThatAnswers() {
        assertThat(json(DrainControlNodeRequest.newBuilder().setReason("2.9").build()))
                .isEqualTo(
                        "{\"state\":1,\"reason\":\"2.9\",\"updatedAt\":\"2025-11-24T16:00:00Z\",\"participants\":[]}");
        DrainPeerRequest drain = (DrainPeerRequest) asked.getLast();
        assertThat(drain.getId()).isEqualTo("node-1");
        assertThat(drain.getHandOver()).isTrue();
        assertThat(drain.getOptions().getReason()).isEqualTo("2.9");
        assertThat(json(ResumeControlNodeRequest.getDefaultInstance()))
                .isEqualTo("{\"state\":0,\"updatedAt\":\"2025-11-24T16:00:00Z\",\"participants\":[]}");
    }

    @Test
    void drain_ofADrainedPeer_changesNothing() {
        state = PeerAdminState.PEER_ADMIN_STATE_DRAINED;
        assertThat(json(DrainControlNodeRequest.newBuilder().setNodeId("gw-1").build()))
                .startsWith("{\"state\":2,");
        assertThat(json(GetControlUpgradeRequest.newBuilder().setNodeId("gw-1").build()))
                .startsWith("{\"state\":2,");
        assertThat(asked).containsOnly(GetPeerRequest.newBuilder().setId("gw-1").build());
    }
}
