package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterPromotionTest {
    private static final String PROMOTE = "mesh clusters promote us --reason r --ticket t --yes";

    private DomainRegistry registry;
    private Cli cli;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        registry = new DomainRegistry(directory);
        cli = registry.cli(directory);
        Path mesh = Files.writeString(directory.resolve("mesh.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                clusters:
                  - {id: eu, region: eu, state: active, priority: 100, ready: true, owners: [ops@example.org]}
                  - {id: us, region: us, state: passive, priority: 80, ready: true, owners: [ops@example.org]}
                peers:
                  - {id: eu-1, role: shop, clusterId: eu, endpoints: [{transport: grpc, address: "127.0.0.1:1"}]}
                  - {id: us-1, role: shop, clusterId: us, endpoints: [{transport: grpc, address: "127.0.0.1:2"}]}
                """);
        cli.ok("mesh", "import", mesh.toString());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    @Test
    void promote_saysThatCallsStay_andItsAdviceMovesThem() {
        assertThat(ok(PROMOTE)).contains("Calls still go to eu", "promote us --from eu");
        assertThat(preferredPeer()).isEqualTo("eu-1");

        assertThat(ok(PROMOTE + " --from eu")).contains("Calls go to us");
        assertThat(preferredPeer()).isEqualTo("us-1");
    }

    @Test
    void promoteFrom_movesCallsInOneStep_andCanBeRepeated() {
        assertThat(ok(PROMOTE + " --from eu --dry-run")).contains("Calls would go to us");
        assertThat(preferredPeer()).isEqualTo("eu-1");

        ok(PROMOTE + " --from eu");
        assertThat(preferredPeer()).isEqualTo("us-1");
        assertThat(ok(PROMOTE + " --from eu")).contains("unchanged");
    }

    @Test
    void promoteFrom_thatIsRefused_changesNothing() {
        assertThat(cli.run((PROMOTE + " --from eu,nowhere").split(" ")).exitCode())
                .isEqualTo(4);
        assertThat(cli.run((PROMOTE + " --from us").split(" ")).exitCode()).isEqualTo(2);
        assertThat(cli.run((PROMOTE + " --from eu --if-match 999").split(" ")).exitCode())
                .isEqualTo(6);

        assertThat(ok("mesh clusters list --state active -o name")).isEqualToIgnoringNewLines("eu");
    }

    @Test
    void promote_withTheSamePriority_saysThatCallsAreShared() {
        ok("mesh clusters update us --priority 100 --ticket t");

        assertThat(ok(PROMOTE)).contains("Calls go to both us and eu");
    }

    private String ok(String line) {
        return cli.ok(line.split(" "));
    }

    private String preferredPeer() {
        var response = (ResolveServiceResponse) registry.answer(
                ResolveServiceRequest.newBuilder().setName("shop").build());
        assertThat(response.getEndpoints(1).getPriority()).isPositive();
        return response.getEndpoints(0).getPeerId();
    }
}
