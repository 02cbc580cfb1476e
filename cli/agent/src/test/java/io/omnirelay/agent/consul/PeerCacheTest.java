package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Peer;
import io.meshkit.v1.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerCacheTest {
    private static final String ALL = RegistryCache.ALL;

    private final List<String> log = new ArrayList<>();
    private final PeerCache cache = new PeerCache(64 << 10, log::add);
    private final Set<String> changedRoles = new HashSet<>();

    private static Peer peer(String id, String role) {
        Peer.Builder peer = Peer.newBuilder().setId(id).setRole(role);
        peer.getMetaBuilder().setUpdatedBy(role).putAnnotations("note", "x".repeat(100_000));
        return peer.build();
    }

    @Test
    void fullCache_omitsOnlyTheLargestTeamsPeers_untilThereIsRoom() {
        IntStream.range(0, 40).forEach(i -> cache.put(ALL, peer("shop-" + i, "shop"), changedRoles));
        cache.put(ALL, peer("pay-1", "pay"), changedRoles);

        assertThat(cache.peers(ALL, "pay")).singleElement().matches(peer -> peer.getSerializedSize() < 100);
        assertThat(cache.isIncomplete("shop")).isTrue();
        assertThat(cache.hasRoomAgain(ALL)).isFalse();
        assertThat(log).singleElement().asString().contains("shop");

        cache.peers(ALL, "shop").forEach(peer -> cache.remove(ALL, peer.getId(), changedRoles));
        assertThat(cache.hasRoomAgain(ALL)).isTrue();
        assertThat(cache.roles(ALL)).containsExactly("pay");
    }

    @Test
    void newInitialState_removesMissingPeersAtItsEnd_andOnlyThoseOfItsWatch() {
        cache.put("pay", peer("moved", "pay"), changedRoles);
        cache.put("shop", peer("moved", "shop"), changedRoles);
        PeerFeed feed = new PeerFeed("pay", cache, changedRoles::addAll);
        WatchResponse.Builder message = WatchResponse.newBuilder();

        feed.onMessage(message.setOpened(message.getOpened()).build());
        message.getStateBuilder().addRecordsBuilder().setPeer(peer("new", "pay"));
        feed.onMessage(message.build());
        assertThat(cache.ids("pay")).containsExactlyInAnyOrder("moved", "new");
        feed.onMessage(message.setSynced(message.getSynced()).build());

        assertThat(cache.ids("pay")).containsExactly("new");
        assertThat(cache.ids("shop")).containsExactly("moved");
    }
}
