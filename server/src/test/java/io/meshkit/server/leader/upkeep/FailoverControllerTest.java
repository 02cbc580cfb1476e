package io.meshkit.server.leader.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Automatic failover in a running node, whose clock the test advances. */
@Timeout(180)
class FailoverControllerTest {
    private static final String BLOCKED = "meshkit_cluster_failovers_blocked";

    private static String call(Rest rest, String method, String path, String body) throws Exception {
        var response = rest.call(
                QuorumFiles.ADMIN_TOKEN,
                method,
                "/meshkit/" + path,
                body.replace('\'', '"'),
                "x-meshkit-change-ticket",
                "T-1");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void failover_waitsForAnUnlimitedHold(@TempDir Path directory) throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(
                        directory, 1, Map.of("leases", "{expiry-guard-count-min: 1, expiry-guard-hold-max-ms: 0}"));
                Rest rest = new Rest(quorum, "node-1")) {
            call(rest, "POST", "clusters", "{'cluster': {'id': 'b', 'region': 'r', 'owners': ['o'], 'ready': true}}");
            call(rest, "POST", "clusters", """
                    {'cluster': {'id': 'a', 'region': 'r', 'owners': ['o'], 'state': 'CLUSTER_STATE_ACTIVE',
                     'failoverPolicy': {'mode': 'FAILOVER_MODE_AUTOMATIC', 'targets': ['b'], 'unhealthyFor': '60s'}}}""");
            for (int i = 0; i < 3; i++) {
                call(rest, "POST", "peers", "{'peer': {'id': 'p" + i + "'}, 'leaseTtl': '3600s'}");
            }
            Await.until("b has no peer, so a is blocked", () -> rest.metric(BLOCKED) == 1);

            quorum.advance(Duration.ofHours(2));
            Await.until("the guard suspends the checks", () -> rest.metric(BLOCKED) == 0);
            assertThat(rest.metric("meshkit_lease_expiry_guard_engaged")).isOne();
            call(rest, "POST", "peers", "{'peer': {'id': 'standby', 'clusterId': 'b'}, 'leaseTtl': '86400s'}");

            call(rest, "POST", "leases:releaseExpiryGuard", "{'reason': 'they are gone'}");
            Await.until(() -> {
                quorum.advance(Duration.ofSeconds(5));
                return rest.metric("meshkit_cluster_failovers_total") == 1;
            });

            assertThat(call(rest, "GET", "clusters/b", "")).contains("\"state\":\"active\"");
            assertThat(call(rest, "GET", "audit?verb=FailOverCluster", "")).contains("meshkit:failover");
        }
    }
}
