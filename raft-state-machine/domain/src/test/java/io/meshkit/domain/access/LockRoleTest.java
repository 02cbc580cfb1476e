package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import org.junit.jupiter.api.Test;

class LockRoleTest {
    private static final Caller TEAM = Teams.caller("team");

    private static ErrorCode grant(Registry registry, String fields) {
        return Teams.code(registry.mutate(
                ROOT, Make.request("GrantAccess force: true binding { principal: 'team' " + fields + " }")));
    }

    private static ErrorCode campaign(Registry registry, String lock) {
        return Teams.code(registry.mutate(
                TEAM, Make.request("Campaign scope: '" + lock + "' candidate_id: 'a' ttl { seconds: 60 }")));
    }

    @Test
    void binding_allowsOnlyItsLocks() {
        try (Registry registry = Teams.registry(true)) {
            Teams.grant(
                    registry, TEAM, Binding.newBuilder().setRole("mesh.lock").addLocks("mine-*"));

            assertThat(campaign(registry, "mine-1")).isNull();
            assertThat(campaign(registry, "theirs")).isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void refusal_namesTheLockAndTheMissingGrant() {
        try (Registry registry = Teams.registry(true)) {
            Teams.grant(
                    registry, TEAM, Binding.newBuilder().setRole("mesh.lock").addLocks("mine-*"));

            ErrorDetail refusal = registry.mutate(
                            TEAM, Make.request("Campaign scope: 'theirs' candidate_id: 'a' ttl { seconds: 60 }"))
                    .error();

            assertThat(refusal.getMessage()).endsWith("may not use Campaign on lock or election theirs");
            assertThat(refusal.getHint()).contains("mesh.operate", "--lock theirs");
        }
    }

    @Test
    void binding_thatHasLostItsLocksOrCouldLoseThem_isRefusedEvenWithForce() {
        try (Registry registry = Teams.registry(true)) {
            assertThat(grant(registry, "role: 'mesh.lock'")).isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(grant(registry, "role: 'mesh.operate' locks: 'mine'")).isEqualTo(ErrorCode.INVALID_REQUEST);
        }
    }

    @Test
    void restoredBinding_withoutItsLocks_grantsNothing() {
        try (Registry registry = Teams.registry(true)) {
            String restore = "Restore restore_id: 'r' ";
            String begin = "begin { cluster_id: 'c' revision: 1 replace: true restore_access: true }";
            Teams.must(registry, ROOT, Make.request(restore + begin));
            Teams.must(registry, ROOT, Make.request(restore + """
                    part {
                      number: 1
                      records { binding { id: 'kept' principal: 'team' role: 'mesh.lock' locks: 'mine' } }
                      records { binding { id: 'lost' principal: 'team' role: 'mesh.lock' } }
                    }"""));
            Teams.must(registry, ROOT, Make.request(restore + "finish { parts: 1 }"));

            assertThat(campaign(registry, "mine")).isNull();
            assertThat(campaign(registry, "theirs")).isEqualTo(ErrorCode.FORBIDDEN);
        }
    }
}
