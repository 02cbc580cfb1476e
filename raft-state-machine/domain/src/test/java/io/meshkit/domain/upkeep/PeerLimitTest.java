package io.meshkit.domain.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.v1.SetPeerLimitRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerLimitTest {
    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    private Registry.Answer limit(long peers) {
        return registry.apply(Commands.wrapAsSystem(
                SetPeerLimitRequest.newBuilder().setPeersMax(peers).build(), "meshkit:upkeep"));
    }

    @Test
    void limit_refusesNewPeersOnly_untilItIsRaised() {
        registry.atNewestLevel();
        registry.mutate(Make.register("a"));
        registry.mutate(Make.register("b"));

        assertThat(limit(1).error()).isNull();
        assertThat(registry.journal.getLast().getVerb()).isEqualTo("SetPeerLimit");
        Registry.Answer refused = registry.mutate(Make.register("c"));
        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(refused.error()).asString().contains("has 2 peers, and its limit is 1", "limits.peers-max");
        assertThat(registry.mutate(Make.cordon("b")).error()).isNull();

        limit(3);
        assertThat(registry.mutate(Make.register("c")).error()).isNull();
        assertThat(registry.mutate(Make.register("d")).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(StateMeta.limits(registry.store).leasesMax()).isEqualTo(6);
    }
}
