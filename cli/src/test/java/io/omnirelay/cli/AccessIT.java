package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first example of docs/operations/managing-access.md, and restores access after an admin lockout. */
class AccessIT {
    private static final int BASE_PORT = TestPorts.base(1);
    private static final Path PAGE = Path.of("../docs/operations/managing-access.md");

    @TempDir
    Path directory;

    private Cli cli;

    @BeforeEach
    void up() {
        cli = new Cli(directory);
        cli.ok("quorum", "up", "--data", data().toString(), "--base-port", Integer.toString(BASE_PORT), "--nodes", "1");
        cli.ok("mesh", "clusters", "create", "eu", "--region", "eu", "--owner", "x", "--ticket", "CHG-1");
    }

    @AfterEach
    void down() {
        cli.ok("quorum", "down");
    }

    private Path data() {
        return directory.resolve("quorum");
    }

    private int as(String team, String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(1, List.of("--context", directory.resolve(team).toString()));
        return cli.run(all.toArray(String[]::new)).exitCode();
    }

    /** The lines of the page's first example, with directories of this test. */
    private List<String[]> commands() throws IOException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf("```sh\n") + "```sh\n".length();
        return page.substring(begin, page.indexOf("```", begin))
                .lines()
                .map(line -> line.replaceAll(" +#.*", ""))
                .filter(line -> line.startsWith("omnirelay "))
                .map(line -> Arrays.stream(line.split(" +"))
                        .skip(1)
                        .map(word -> word.startsWith("./")
                                ? directory.resolve(word.substring(2)).toString()
                                : word)
                        .toArray(String[]::new))
                .toList();
    }

    @Test
    void teamsOfThePage_mayDoTheirJob_andNothingElse() throws Exception {
        List<String[]> commands = commands();
        assertThat(commands).hasSizeBetween(4, 8);
        commands.forEach(cli::ok);

        try (Stream<Path> files = Files.list(directory.resolve("edge"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as(file.toString())
                        .isEqualTo("rw-------");
            }
        }
        assertThat(as("edge", "mesh", "peers", "create", "p", "--cluster", "eu"))
                .isZero();
        assertThat(as("edge", "mesh", "peers", "create", "q")).isEqualTo(3);
        assertThat(as("edge", "mesh", "access", "bindings", "list", "--principal", "edge-team"))
                .isZero();
        assertThat(as("edge", "mesh", "access", "bindings", "get", "nobody")).isEqualTo(3);
        assertThat(as("dashboards", "mesh", "peers", "list")).isZero();
        assertThat(as("dashboards", "mesh", "peers", "cordon", "p")).isEqualTo(3);
        assertThat(as("ci", "mesh", "peers", "cordon", "p")).isZero();
        assertThat(as("auditors", "mesh", "audit", "list", "--heads")).isZero();
        assertThat(as("auditors", "mesh", "audit", "list")).isEqualTo(3);
        assertThat(as("auditors", "mesh", "peers", "list")).isEqualTo(3);

        awaitUsed("dashboards");
        assertThat(cli.ok("mesh", "access", "tokens", "list", "--unused-for", "1h"))
                .doesNotContain("dashboards");

        assertThat(cli.ok("mesh", "access", "who", "CordonPeer", "--name", "p"))
                .contains("edge-team", "ci")
                .doesNotContain("dashboards", "auditors");
        assertThat(cli.ok("mesh", "access", "show", "edge-team")).contains("mesh.operate", "cluster eu");
        cli.ok("mesh", "access", "end", "edge-team", "--yes");
        assertThat(as("edge", "mesh", "whoami")).isEqualTo(3);
    }

    /** The node writes it down after a while. */
    private void awaitUsed(String principal) throws InterruptedException {
        Await.every(500)
                .untilAsserted(() -> assertThat(cli.ok("mesh", "access", "show", principal, "--json"))
                        .contains("lastUsedAt"));
    }

    @Test
    void lockedOut_ownerOfTheMachine_regainsAccess() throws Exception {
        String me = cli.ok("mesh", "whoami", "--json").replaceAll("(?s).*\"principal\": \"([^\"]+)\".*", "$1");
        Cli.Result kept = cli.run("mesh", "access", "end", me, "--yes");
        assertThat(kept.exitCode()).isEqualTo(6);
        assertThat(kept.err()).contains("--allow-lockout");
        for (String line : cli.ok("mesh", "access", "bindings", "list", "--role", "mesh.admin")
                .lines()
                .skip(1)
                .sorted((one, other) -> Boolean.compare(one.contains("spiffe://"), other.contains("spiffe://")))
                .toList()) {
            if (line.startsWith("b-")) {
                cli.ok("mesh", "access", "bindings", "delete", line.split(" ")[0], "--yes", "--force");
            }
        }
        assertThat(cli.run("mesh", "peers", "list").exitCode()).isEqualTo(3);

        String said = cli.ok(
                "mesh", "access", "restore", data().resolve("access.yaml").toString(), "--principal", "ann");

        Path token = Files.writeString(directory.resolve("ann.token"), said.replaceAll("(?s).*: (mkr_\\S+).*", "$1"));
        Path context = directory.resolve("ann.yaml");
        Files.writeString(
                context,
                Files.readString(data().resolve("client.yaml"))
                                .replaceAll("(?m)^(certificate|key|tokenFile): .*\n", "")
                                .replace("ca: \"", "ca: \"" + data() + "/")
                        + "tokenFile: " + token + "\n");
        assertThat(cli.ok("mesh", "access", "can-i", "GrantAccess", "--context", context.toString()))
                .startsWith("yes: ann");
        assertThat(cli.ok("mesh", "audit", "list", "--rpc", "SeedAccess", "--context", context.toString()))
                .contains("SeedAccess");
    }
}
