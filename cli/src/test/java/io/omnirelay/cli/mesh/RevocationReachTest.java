package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListBindingsResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RevokeCertificatesResponse;
import io.meshkit.v1.RevokeTokenRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import java.util.List;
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
        registry.on("WhoAmI", q -> FakeRegistry.caller().setCredentialId("own").build());
        registry.on(
                "ListBindings",
                q -> ListBindingsResponse.newBuilder()
                        .addBindings(Binding.newBuilder().setId("b"))
                        .build());
        registry.on(
                "ListTokens",
                q -> ListTokensResponse.newBuilder()
                        .addTokens(AccessToken.newBuilder().setId("own"))
                        .addTokens(AccessToken.newBuilder().setId("other"))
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

    private void refuse(String method, ErrorCode code) {
        registry.on(method, q -> {
            throw RegistryException.of(code, "refused", "");
        });
    }

    private List<String> revokedTokens() {
        return registry.requests("RevokeToken").stream()
                .map(request -> ((RevokeTokenRequest) request).getId())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "access end p, false, true, true",
        "access end p, true, true, false",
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

    @Test
    void end_whenTheRegionsCannotBeListed_warns() {
        refuse("ListRegions", ErrorCode.NO_LEADER);

        Cli.Result result = run("access end p --timeout 5s");

        assertThat(result.err()).contains("failed to list the regions");
        assertThat(revokedTokens()).containsExactly("other", "own");
    }

    @ParameterizedTest
    @CsvSource({"ListRegions, false", "GetReplicationStatus, true"})
    void end_whenALookupIsForbidden_succeeds(String method, boolean warns) {
        refuse(method, ErrorCode.FORBIDDEN);

        Cli.Result result = run("access end p");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err().contains("may not reach us.")).isEqualTo(warns);
        assertThat(revokedTokens()).containsExactly("other", "own");
    }

    @Test
    void end_withThePrimaryDown_revokesAllTokensButTheCallers() {
        refuse("RevokeAccess", ErrorCode.NO_QUORUM);

        Cli.Result result = run("access end p --timeout 4s");

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("own stays valid", "bindings of p may remain");
        assertThat(revokedTokens()).containsExactly("other");
    }

    @Test
    void end_whenABindingIsRefused_keepsTheTokens() {
        refuse("RevokeAccess", ErrorCode.FORBIDDEN);

        assertThat(run("access end p").exitCode()).isNotZero();
        assertThat(revokedTokens()).isEmpty();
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
