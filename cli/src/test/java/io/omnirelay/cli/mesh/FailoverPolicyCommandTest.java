package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailoverPolicyCommandTest {
    private DomainRegistry registry;
    private Cli cli;
    private String importNotes;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        registry = new DomainRegistry(directory);
        registry.server().on("GetReplicationStatus", q -> GetReplicationStatusResponse.getDefaultInstance());
        guardAllows(2);
        cli = registry.cli(directory);
        Path mesh = Files.writeString(directory.resolve("mesh.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                clusters:
                  - {id: eu, region: eu, state: active, owners: [ops], failoverPolicy: {mode: automatic, targets: [us]}}
                  - {id: us, region: us, owners: [ops]}
                """);
        importNotes = cli.run("mesh", "import", mesh.toString()).err();
        registerWithLease("us-1", "us");
    }

    private void registerWithLease(String id, String cluster) {
        registry.answer(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(id).setClusterId(cluster))
                .setLeaseTtl(Durations.fromSeconds(10))
                .build());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private void guardAllows(int expiries) {
        registry.server()
                .on(
                        "GetLeaseSummary",
                        q -> GetLeaseSummaryResponse.newBuilder()
                                .setGuardExpiriesMax(expiries)
                                .build());
    }

    /** Returns the command's notes. */
    private String update(String arguments) {
        Cli.Result result = cli.run(("mesh clusters update --ticket t " + arguments).split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.err();
    }

    @Test
    void update_keepsTheRestOfThePolicy_andSaysWhatIsMissing() {
        assertThat(importNotes).contains("cluster eu: automatic failover has no effect until unhealthyFor is set");
        assertThat(update("eu --unhealthy-for 1m")).contains("us is not ready");
        update("us --ready true");
        assertThat(update("eu --failover-cooldown 0s --priority 7")).isEmpty();

        assertThat(cli.ok("mesh", "export").replace("\"", ""))
                .contains("unhealthyFor: 60s", "cooldown: 0s", "priority: 7");
    }

    @Test
    void clusterThatWouldEngageTheGuard_isReported() {
        update("us --ready true");
        registerWithLease("eu-1", "eu");
        registerWithLease("eu-2", "eu");

        assertThat(update("eu --unhealthy-for 1m")).isEmpty();
        guardAllows(1);
        assertThat(update("eu --unhealthy-for 1m")).contains("mass-expiry guard");
    }

    @Test
    void peerThatNeverExpires_isReported() {
        update("us --ready true");
        cli.ok("mesh", "peers", "create", "eu-1", "--cluster", "eu");

        assertThat(update("eu --unhealthy-for 1m")).contains("peers without a lease");
    }

    @Test
    void fileFromBeforeAFailover_doesNotMarkTheFailedClusterAsReady(@TempDir Path directory) throws Exception {
        update("eu --ready true");
        Path file = Files.writeString(directory.resolve("before.yaml"), cli.ok("mesh", "export"));
        cli.ok("mesh clusters promote us --from eu --reason r --ticket t --yes".split(" "));
        update("eu --ready false");

        Cli.Result result = cli.run("mesh", "apply", "-f", file.toString());

        assertThat(result.out() + result.err())
                .contains("is kept, because the operator owns it", "cannot go from ACTIVE to PASSIVE");
        assertThat(cli.ok("mesh", "export")).doesNotContain("ready: true");
    }

    @Test
    void stateChangeThatFails_countsItsRecordOnce(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("before.yaml"), cli.ok("mesh", "export"));
        cli.ok("mesh clusters promote us --from eu --reason r --ticket t --yes".split(" "));

        Cli.Result result = cli.run("mesh", "apply", "-f", file.toString(), "--override", "operator");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(6);
        assertThat(result.out()).contains("2 failed").doesNotContain("1 changed");
    }

    @Test
    void mistypedTarget_isReported_althoughAnotherIsReady() {
        update("us --ready true");

        assertThat(update("eu --unhealthy-for 1m --failover-target us,nope")).contains("nope does not exist");
    }

    @Test
    void automaticModeOfARegion_isReported() {
        GetReplicationStatusResponse.Builder status = GetReplicationStatusResponse.newBuilder();
        status.getOwnBuilder().getReplicationBuilder().addRegionsBuilder().setName("us");
        registry.server().on("GetReplicationStatus", q -> status.build());

        assertThat(update("us --failover-mode automatic")).contains("us is a region", "only manual failover");
    }
}
