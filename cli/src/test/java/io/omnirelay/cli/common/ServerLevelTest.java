package io.omnirelay.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerLevelTest {
    private static final String RESTRICTED_GRANT =
            "mesh access bindings create --principal p --role mesh.lock --lock report";

    @TempDir
    Path directory;

    private FakeRegistry registry;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        Files.writeString(directory.resolve("mesh.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                bindings: [{id: b, principal: p, role: mesh.lock, locks: [report]}]
                """);
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result run(String line) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.context().toString())
                .run(line.replace("FILE", directory.resolve("mesh.yaml").toString())
                        .split(" "));
    }

    /** A server before 0.7.0 does not say in WhoAmI which level it has. */
    private void released(String version, int level, int levelMax) {
        registry.on(
                "WhoAmI",
                _ -> WhoAmIResponse.newBuilder()
                        .addScopes("mesh.admin")
                        .setFeatureLevel(levelMax < 7 ? 0 : level)
                        .build());
        registry.on(
                "GetQuorumStatus",
                _ -> GetQuorumStatusResponse.newBuilder()
                        .setNode("node-1")
                        .setVersion(version)
                        .setFeatureLevel(level)
                        .setFeatureLevelMax(levelMax)
                        .build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mesh peers list",
                "mesh services restrict pay --cluster eu",
                "mesh import FILE",
                "mesh export",
                RESTRICTED_GRANT
            })
    void oldServer_isRefusedBeforeTheFirstCall(String line) {
        released("0.6.0", 6, 6);

        Cli.Result result = run(line);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("node-1 runs version 0.6.0 at feature level 6", "to 0.7.0");
        assertThat(registry.calls()).extracting(FakeRegistry.Call::method).containsOnly("GetQuorumStatus");
    }

    @Test
    void lastReleaseThatIsNotFinalized_isRefusedWithTheCommandThatFinalizes() {
        released("0.7.0", 6, 7);

        assertThat(run("mesh peers list").err()).contains("omnirelay quorum upgrade finalize --yes");
    }

    @Test
    void upgradedMemberOfAnOldQuorum_namesTheObstacle_andIsWaitedForIfThereIsNone() {
        GetQuorumStatusResponse.Builder status =
                GetQuorumStatusResponse.newBuilder().setFeatureLevel(5).setFeatureLevelMax(FeatureLevel.NEWEST);
        registry.on(
                "WhoAmI",
                _ -> FakeRegistry.caller()
                        .addScopes("mesh.admin")
                        .setFeatureLevel(5)
                        .build());
        registry.on("GetQuorumStatus", _ -> status.build());
        assertThat(run("mesh peers list").exitCode()).isZero();

        status.setTrouble("node-1 runs version 0.5.0");
        Cli.Result result = run("mesh peers list");

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("node-1 runs version 0.5.0");
    }

    @Test
    void lastRelease_isAccepted() {
        released("0.7.0", 7, 7);

        assertThat(run(RESTRICTED_GRANT).exitCode()).isZero();
        assertThat(registry.requests("GrantAccess")).hasSize(1);
    }

    @Test
    void thisVersion_isNotAskedForItsStatus() {
        assertThat(run("mesh peers list").exitCode()).isZero();
        assertThat(registry.requests("GetQuorumStatus")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {RESTRICTED_GRANT, "mesh import FILE"})
    void oldServer_isRefused_evenIfTheCallerMayNotReadItsStatus(String line) {
        registry.on("WhoAmI", _ -> WhoAmIResponse.getDefaultInstance());

        Cli.Result result = run(line);

        assertThat(result.out() + result.err()).contains("needs version 0.7.0 or later");
        assertThat(registry.calls()).isEmpty();
    }
}
