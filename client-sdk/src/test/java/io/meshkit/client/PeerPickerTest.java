package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PeerStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerPickerTest {
    private final List<Peer> peers = new ArrayList<>();
    private long revision;

    private PeerPicker picker() {
        return new PeerPicker(() -> List.copyOf(peers), () -> revision, () -> false, "", "");
    }

    private void put(Peer.Builder peer) {
        peers.removeIf(held -> held.getId().equals(peer.getId()));
        peers.add(peer.build());
        revision++;
    }

    private static Peer.Builder peer(String id, String region, String zone) {
        return Peer.newBuilder()
                .setId(id)
                .setRegion(region)
                .setZone(zone)
                .setStatus(PeerStatus.PEER_STATUS_ALIVE)
                .setAdminState(PeerAdminState.PEER_ADMIN_STATE_ACTIVE);
    }

    private static List<String> ids(PeerPicker picker) {
        return picker.candidates().stream().map(Peer::getId).toList();
    }

    @Test
    void whoIsAwayOrTakesNothing_isNoCandidate() {
        put(peer("a", "eu", "1"));
        put(peer("b", "eu", "1").setStatus(PeerStatus.PEER_STATUS_SUSPECT));
        put(peer("c", "eu", "1").setAdminState(PeerAdminState.PEER_ADMIN_STATE_CORDONED));
        assertThat(ids(picker())).containsExactly("a");
        put(peer("a", "eu", "1").setStatus(PeerStatus.PEER_STATUS_LEFT));
        assertThat(ids(picker())).as("a suspect peer is the last resort").containsExactly("b");
        put(peer("b", "eu", "1").setStatus(PeerStatus.PEER_STATUS_LEFT));
        assertThat(picker().pick()).isEmpty();
    }

    @Test
    void nearPeersComeFirst_untilTheyAreOverloaded() {
        PeerPicker near = picker().near("eu", "1");
        put(peer("far", "us", "1"));
        assertThat(ids(near)).containsExactly("far");
        put(peer("region", "eu", "2"));
        assertThat(ids(near)).containsExactly("region");
        put(peer("zone", "eu", "1"));
        assertThat(ids(near)).containsExactly("zone");
        put(peer("zone", "eu", "1").setHealth(PeerHealth.newBuilder().setBackpressure(1)));
        assertThat(ids(near)).containsExactly("region");
    }

    @Test
    void speaking_choosesAmongPeersThatCanBeCalled_howeverFarTheyAre() {
        PeerEndpoint http = PeerEndpoint.newBuilder()
                .setTransport("http")
                .setAddress("a:80")
                .build();
        PeerEndpoint https = PeerEndpoint.newBuilder()
                .setTransport("https")
                .setAddress("a:443")
                .build();
        put(peer("near", "eu", "1")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("tcp").setAddress("b:1")));
        put(peer("far", "us", "1").addEndpoints(http).addEndpoints(https));
        PeerPicker web = picker().speaking("https", "http").near("eu", "1");

        assertThat(ids(web)).containsExactly("far");
        assertThat(web.pick().flatMap(web::endpointOf)).contains(https);
        assertThat(web.pick().flatMap(picker()::endpointOf)).contains(http);
    }

    @Test
    void ofTwo_theOneWithLessToDo() {
        put(peer("busy", "", "").setHealth(PeerHealth.newBuilder().setPending(100)));
        put(peer("idle", "", ""));
        Map<String, Integer> picked = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            picked.merge(picker().pick().orElseThrow().getId(), 1, Integer::sum);
        }
        // Only when both draws fall on it: one time in four.
        assertThat(picked.get("busy")).isLessThan(picked.get("idle"));
    }

    @Test
    void aKeyStaysWhereItIs_whenAnotherPeerGoes() {
        for (int i = 0; i < 5; i++) {
            put(peer("p-" + i, "", ""));
        }
        Map<String, String> before = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            before.put("key-" + i, picker().pick("key-" + i).orElseThrow().getId());
        }
        assertThat(before.values()).contains("p-0", "p-1", "p-2", "p-3", "p-4");
        peers.removeIf(peer -> peer.getId().equals("p-3"));
        revision++;
        before.forEach((key, peer) -> {
            if (!peer.equals("p-3")) {
                assertThat(picker().pick(key).orElseThrow().getId()).isEqualTo(peer);
            }
        });
    }
}
