package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Slow;
import io.meshkit.v1.EndAccessResponse;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RevokeCertificatesResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Revokes in region eu, which replicates with us. */
@Slow
class RevocationReachTest {
    @TempDir
    Path directory;

    private FakeRegistry registry;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        registry.on(
                "ListRegions",
                q -> ListRegionsResponse.newBuilder()
                        .setRegion("eu")
                        .addRegions(Region.newBuilder().setName("eu"))
                        .addRegions(Region.newBuilder().setName("us"))
                        .build());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result run(String command) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.context().toString())
                .run(("mesh " + command + " --yes").split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "access tokens delete t, false, false, false",
        "access tokens delete t, true, false, true",
        "access tokens revoke-batch b, false, true, true",
        "bootstrap revoke-token --batch b, true, true, true",
        "bootstrap revoke-certificate --batch b, false, true, true",
        "bootstrap revoke-certificate 4a, true, false, true"
    })
    void revoke_warnsOfMissedRegions(String command, boolean shared, boolean reachable, boolean warns) {
        var status = GetReplicationStatusResponse.newBuilder();
        status.getOwnBuilder().getReplicationBuilder().setCredentialsShared(shared);
        status.addRegionsBuilder().setRegion("us").setReachable(reachable).setState(status.getOwn());
        registry.on("GetReplicationStatus", q -> status.build());

        Cli.Result result = run(command);

        assertThat(result.exitCode()).as(result.err()).isZero();
        if (warns) {
            assertThat(result.err()).contains("may not reach us.", "omnirelay mesh " + command + " --context");
        } else {
            assertThat(result.err()).doesNotContain("warning");
        }
    }

    @Test
    void revokeCertificate_byPath_advisesTheFullSpiffeId() {
        var response = RevokeCertificatesResponse.newBuilder();
        response.getRevocationBuilder().setSpiffeId("spiffe://eu/w");
        registry.on("RevokeCertificates", q -> response.build());

        Cli.Result result = run("bootstrap revoke-certificate --spiffe-id w");

        assertThat(result.err()).contains("may not reach us.", "--spiffe-id spiffe://eu/w --context");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void revoke_afterSharingHasEnded_warnsOfARegionThatMayStillShare(boolean isKnown) {
        var status = GetReplicationStatusResponse.newBuilder();
        var region = status.addRegionsBuilder().setRegion("us");
        if (isKnown) {
            region.getStateBuilder().getReplicationBuilder().setCredentialsShared(true);
        }
        registry.on("GetReplicationStatus", q -> status.build());

        assertThat(run("access tokens delete t").err()).contains("may not reach us.");
    }

    @ParameterizedTest
    @CsvSource({"7, 0", "6, 6"})
    void end_succeedsOnlyOnceEveryRegionHasIt(long sequence, int exitCode) {
        registry.on(
                "EndAccess",
                q -> EndAccessResponse.newBuilder().setReplicationSequence(7).build());
        var status = GetReplicationStatusResponse.newBuilder();
        status.addRegionsBuilder()
                .setRegion("us")
                .getStateBuilder()
                .setRole(RegionRole.REGION_ROLE_FOLLOWER)
                .getPositionBuilder()
                .setSequence(sequence);
        registry.on("GetReplicationStatus", q -> status.build());

        Cli.Result result = run("access end p --timeout 2s");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.err().contains("it has not reached us")).isEqualTo(exitCode != 0);
    }

    @Test
    void end_withThePrimaryDown_saysHowToRevokeTheTokens() {
        registry.on("EndAccess", q -> {
            throw RegistryException.of(ErrorCode.NO_QUORUM, "refused", "");
        });

        Cli.Result result = run("access end p --timeout 2s");

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("tokens delete ID --context FILE");
    }

    @ParameterizedTest
    @CsvSource({"remove us,true", "leave,true", "leave,false"})
    void separation_warnsIfCredentialsAreShared(String command, boolean shared) {
        var status = GetReplicationStatusResponse.newBuilder();
        status.getOwnBuilder().getReplicationBuilder().setCredentialsShared(shared);
        registry.on("GetReplicationStatus", q -> status.build());

        String warnings = run("replication " + command).err().replaceAll("\\s+", " ");

        assertThat(warnings.contains("Revoke those credentials on both sides"))
                .as(warnings)
                .isEqualTo(shared);
    }

    @Test
    void unshare_warnsOfPendingRevocations() {
        assertThat(run("replication share-credentials --off").err()).contains("eu, us", "tokens delete ID");
    }
}
