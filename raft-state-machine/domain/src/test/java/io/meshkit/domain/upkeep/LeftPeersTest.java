package io.meshkit.domain.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RemoveLeftPeersRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeftPeersTest {
    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    private void leave(String... ids) {
        for (String id : ids) {
            assertThat(registry.mutate(Make.leave(id, 0)).error()).isNull();
        }
        registry.nowMs += 1_000;
    }

    private void register(String... ids) {
        for (String id : ids) {
            assertThat(registry.mutate(Make.register(id)).error()).isNull();
        }
    }

    private void apply(RemoveLeftPeersRequest request) {
        assertThat(registry.apply(Commands.wrapAsSystem(request, "meshkit:upkeep"))
                        .error())
                .isNull();
    }

    private List<String> peers() {
        return registry.query(ListPeersRequest.getDefaultInstance(), ListPeersResponse.class).getPeersList().stream()
                .map(Peer::getId)
                .toList();
    }

    @Test
    void onlyPeersThatLeftLongAgoAndAreNotNeeded_areRemoved() {
        registry.atNewestLevel();
        register("alive", "cordoned", "old", "owner", "quarantined", "recent");
        registry.mutate(Make.cordon("cordoned"));
        registry.mutate(Make.shard("orders", "1", "owner"));
        leave("cordoned", "old", "owner", "quarantined");
        assertThat(registry.mutate(QuarantinePeerRequest.newBuilder()
                                .setId("quarantined")
                                .setOptions(Make.TICKET)
                                .build())
                        .error())
                .isNull();
        registry.nowMs += 1_000;
        long leftBeforeMs = registry.nowMs;
        leave("recent");

        apply(LeftPeers.nextRemoval(registry.store, leftBeforeMs).orElseThrow());

        assertThat(peers()).containsExactly("alive", "cordoned", "owner", "quarantined", "recent");
        assertThat(LeftPeers.nextRemoval(registry.store, leftBeforeMs)).isEmpty();
        assertThat(registry.journal.getLast().getVerb()).isEqualTo("RemoveLeftPeers");
    }

    @Test
    void peerThatReturnsBeforeTheCommandIsApplied_stays() {
        registry.atNewestLevel();
        register("back", "back-and-gone");
        leave("back", "back-and-gone");
        RemoveLeftPeersRequest request =
                LeftPeers.nextRemoval(registry.store, registry.nowMs).orElseThrow();
        register("back", "back-and-gone");
        leave("back-and-gone");

        apply(request);

        assertThat(request.getIdsList()).hasSize(2);
        assertThat(peers()).containsExactly("back", "back-and-gone");
    }

    @Test
    void upgradedQuorum_findsItsPeers_butHasToOptIn() {
        register("old");
        leave("old");
        assertThat(LeftPeers.nextRemoval(registry.store, registry.nowMs)).isEmpty();

        registry.atNewestLevel();

        assertThat(LeftPeers.nextRemoval(registry.store, registry.nowMs)
                        .orElseThrow()
                        .getIdsList())
                .containsExactly("old");
        assertThat(LeftPeers.areRemovedByDefault(registry.store)).isFalse();
    }

    @Test
    void newQuorum_removesThemByDefault() {
        registry.atNewestLevel();
        register("p");
        assertThat(LeftPeers.areRemovedByDefault(registry.store)).isTrue();
    }
}
