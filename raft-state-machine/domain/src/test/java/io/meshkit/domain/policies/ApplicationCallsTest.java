package io.meshkit.domain.policies;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.v1.ErrorDetail;
import org.junit.jupiter.api.Test;

class ApplicationCallsTest {
    private static ErrorDetail put(String fields) {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.seedAccess();
            String request = "PutActionPolicy action_policy {id: 'p' require_reason: true " + fields + "}";
            return registry.mutate(Registry.ROOT, Make.request(request)).error();
        }
    }

    @Test
    void policyOnAutomaticCalls_isRefusedForThoseInItsScope() {
        assertThat(put("verbs: '*' namespaces: 'n'").getMessage())
                .contains("RegisterWorker")
                .doesNotContain("RegisterPeer", "Campaign");
        assertThat(put("verbs: 'Register*' clusters: 'c'").getMessage()).endsWith("automatically: RegisterPeer");
        assertThat(put("verbs: ['AssignShard', 'SetShardStatus', 'DeleteShard']"))
                .isNull();
    }
}
