package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quarantine on the command line and in files, with the real state machine. */
class QuarantineCommandTest {
    @TempDir
    Path directory;

    private DomainRegistry registry;
    private String file;

    @BeforeEach
    void start() throws Exception {
        registry = new DomainRegistry(directory.resolve("registry"));
        file = directory.resolve("mesh.yaml").toString();
        ok("mesh", "peers", "create", "p");
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private String ok(String... arguments) {
        Cli.Result result = registry.cli(directory).run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    void quarantine_isListedUntilLifted() {
        ok("mesh", "peers", "quarantine", "p", "--yes");
        assertThat(ok("mesh", "peers", "list")).contains("quarantined");
        assertThat(ok("mesh", "peers", "list", "--state", "active", "-o", "name"))
                .isEmpty();
        ok("mesh", "peers", "unquarantine", "p");
        assertThat(ok("mesh", "peers", "list")).contains("active");
    }

    @Test
    void import_quarantinesNewAndExistingPeers() {
        ok("mesh", "peers", "quarantine", "p", "--yes");
        ok("mesh", "export", "-o", file);
        ok("mesh", "peers", "unquarantine", "p");
        ok("mesh", "import", "--upsert", "--override", "operator", file);
        assertThat(ok("mesh", "peers", "list")).contains("quarantined");

        ok("mesh", "peers", "unquarantine", "p");
        ok("mesh", "peers", "delete", "p", "--yes");
        ok("mesh", "import", file);
        assertThat(ok("mesh", "peers", "list")).contains("quarantined");
    }

    @Test
    void import_neverLiftsAQuarantine() {
        ok("mesh", "export", "-o", file);
        ok("mesh", "peers", "update", "p", "--zone", "elsewhere");
        ok("mesh", "peers", "quarantine", "p", "--yes");
        ok("mesh", "import", "--upsert", "--override", "operator", file);
        assertThat(ok("mesh", "peers", "list")).contains("quarantined").doesNotContain("elsewhere");
    }
}
