package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.Binding;
import org.junit.jupiter.api.Test;

class RestrictedClusterTest {
    private static final Caller SHOP = Teams.caller("shop");

    private static Registry registry(boolean isFinalized) {
        Registry registry = Teams.registry(isFinalized);
        String create = "CreateCluster options { change_ticket: 't' reason: 'r' } cluster { region: 'eu' owners: 'o' ";
        Teams.must(registry, ROOT, Make.request(create + "id: 'open' }"));
        Teams.must(
                registry,
                ROOT,
                Make.request(create + "id: 'edge' meta { labels { key: 'meshkit.io/restricted' value: 'true' } } }"));
        Teams.grant(registry, SHOP, Binding.newBuilder().setRole("mesh.operate").addPeerRoles("shop"));
        return registry;
    }

    private static ErrorCode register(Registry registry, Caller caller, String id, String cluster) {
        return Teams.code(registry.mutate(
                caller,
                Make.request("RegisterPeer peer { id: '" + id + "' role: 'shop' cluster_id: '" + cluster + "' }")));
    }

    @Test
    void failoverTarget_needsTheRightToPromoteIt_unlessItKeepsItsPosition() {
        try (Registry registry = registry(true)) {
            Teams.grant(
                    registry,
                    SHOP,
                    Binding.newBuilder().setId("own").setRole("mesh.operate").addClusters("open"));
            assertThat(setTargets(registry, SHOP, "'edge'")).isEqualTo(ErrorCode.FORBIDDEN);

            assertThat(setTargets(registry, ROOT, "'a', 'edge'")).isNull();
            assertThat(setTargets(registry, SHOP, "'b', 'edge'")).isNull();
            assertThat(setTargets(registry, SHOP, "'edge', 'b'")).isEqualTo(ErrorCode.FORBIDDEN);

            Teams.grant(
                    registry,
                    SHOP,
                    Binding.newBuilder().setId("more").setRole("mesh.operate").addClusters("edge"));
            assertThat(setTargets(registry, SHOP, "'edge', 'b'")).isNull();
        }
    }

    private static ErrorCode setTargets(Registry registry, Caller caller, String targets) {
        return Teams.code(registry.mutate(
                caller,
                Make.request("UpdateCluster options { change_ticket: 't' } update_mask { paths: 'failover_policy' }"
                        + " cluster { id: 'open' failover_policy { mode: FAILOVER_MODE_MANUAL targets: [" + targets
                        + "] } }")));
    }

    @Test
    void peer_cannotEnterWithoutARightToTheCluster() {
        try (Registry registry = registry(true)) {
            assertThat(register(registry, SHOP, "a", "edge")).isEqualTo(ErrorCode.FORBIDDEN);
            assertThat(register(registry, SHOP, "a", "open")).isNull();
            String move = "UpdatePeer peer { id: 'a' cluster_id: 'edge' } update_mask { paths: 'cluster_id' }";
            assertThat(Teams.code(registry.mutate(SHOP, Make.request(move)))).isEqualTo(ErrorCode.FORBIDDEN);

            Teams.grant(
                    registry,
                    SHOP,
                    Binding.newBuilder()
                            .setRole("mesh.read")
                            .addClusters("edge")
                            .addPeerRoles("shop"));
            Teams.must(registry, SHOP, Make.request(move));
        }
    }

    @Test
    void peer_thatIsInTheClusterAlready_canRegisterAgain() {
        try (Registry registry = registry(true)) {
            assertThat(register(registry, ROOT, "a", "edge")).isNull();
            assertThat(register(registry, SHOP, "a", "edge")).isNull();
        }
    }

    @Test
    void label_hasNoEffectBeforeTheUpgradeIsFinalized() {
        try (Registry registry = registry(false)) {
            assertThat(register(registry, SHOP, "a", "edge")).isNull();
        }
    }
}
