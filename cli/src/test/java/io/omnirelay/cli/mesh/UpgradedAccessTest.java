package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListServicesResponse;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Service;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Grants on a quorum that has run an earlier release. */
class UpgradedAccessTest {
    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    /** The open service was created at revision 10. An upgrade at revision 0 is not in the history. */
    @ParameterizedTest
    @CsvSource({"20, 1, true", "0, 20, true", "5, 1, false", "0, 1, false"})
    void firstRoleGrant_isRefusedOnlyForAnOpenServiceFromAfterTheUpgrade(long upgrade, long oldest, boolean granted) {

        Service open = Service.newBuilder()
                .setName("pay")
                .setLabelSelector("app=pay")
                .setMeta(RecordMeta.newBuilder().setCreateRevision(10))
                .build();
        registry.on(
                "ListServices",
                q -> ListServicesResponse.newBuilder().addServices(open).build());
        registry.on("ListAuditHeads", q -> {
            long revision = ((ListAuditHeadsRequest) q).getVerb().isEmpty() ? oldest : upgrade;
            ListAuditResponse.Builder response = ListAuditResponse.newBuilder();
            if (revision > 0) {
                response.addEntries(AuditEntry.newBuilder().setRevision(revision));
            }
            return response.build();
        });

        Cli.Result result =
                cli.run("mesh access bindings create --principal shop --role mesh.operate --peer-role shop".split(" "));

        assertThat(result.err()).contains("by labels alone: pay", "mesh services restrict");
        assertThat(result.exitCode() == 0).isEqualTo(granted);
        assertThat(registry.requests("GrantAccess")).hasSize(granted ? 1 : 0);
    }
}
