package io.omnirelay.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the files of quorums whose nodes do not run. */
class ContextResolverTest {
    @TempDir
    Path directory;

    private Path state;
    private Path byDefault;
    private Path other;
    private Cli cli;

    @BeforeEach
    void quorums() {
        state = directory.resolve("state");
        byDefault = state.resolve("quorum");
        other = directory.resolve("other");
        cli = new Cli(state);
        // The README's quorum may be running on the default ports.
        String port = "" + TestPorts.base(1);
        for (Path quorum : List.of(byDefault, other)) {
            cli.ok("quorum", "init", "--host", "localhost", "--base-port", port, "--data", quorum.toString());
        }
    }

    private void startedLast(Path quorum) {
        new StateDirectory(state).rememberContext(quorum.resolve("client.yaml"));
    }

    /** The directory that {@code quorum} commands act on, as reported by one that finds no such node. */
    private String meant(String... options) {
        return run("quorum down --node nobody", options)
                .err()
                .lines()
                .filter(line -> line.startsWith("error:"))
                .map(line -> line.replaceFirst(".*no node nobody in ", ""))
                .findFirst()
                .orElseThrow();
    }

    /** What {@code mesh} commands say of their quorum before they call it. */
    private String said(String... options) {
        return run("mesh peers list --transport pigeon", options)
                .err()
                .lines()
                .filter(line -> line.startsWith("note:"))
                .findFirst()
                .orElse("");
    }

    private Cli.Result run(String command, String... options) {
        return cli.run(Stream.concat(Arrays.stream(command.split(" ")), Arrays.stream(options))
                .toArray(String[]::new));
    }

    @Test
    void nothingNamed_isTheDefaultOne_orTheOneStartedLast_andThatIsSaid() {
        assertThat(meant()).isEqualTo(byDefault.toString());
        assertThat(said()).isEmpty();
        startedLast(other);
        assertThat(meant()).isEqualTo(other.toString());
        assertThat(said()).contains("in " + other + ", which was started last");
        startedLast(byDefault);
        assertThat(meant()).isEqualTo(byDefault.toString());
        assertThat(said()).isEmpty();
    }

    @Test
    void named_byAnOptionBeforeTheEnvironmentBeforeTheOneStartedLast() {
        startedLast(other);
        assertThat(meant("--context", byDefault.toString())).isEqualTo(byDefault.toString());
        cli.with("OMNIRELAY_CONTEXT", byDefault.resolve("client.yaml").toString());
        assertThat(meant()).isEqualTo(byDefault.toString());
        assertThat(said()).isEmpty();
        assertThat(meant("--context", other.toString())).isEqualTo(other.toString());
        assertThat(meant("--data", other.toString())).isEqualTo(other.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"link", "link/client.yaml", "client.yaml"})
    void links_leadToTheQuorum(String name) throws Exception {
        Files.createSymbolicLink(directory.resolve("link"), other);
        Files.createSymbolicLink(directory.resolve("client.yaml"), other.resolve("client.yaml"));
        String context = directory.resolve(name).toString();
        assertThat(cli.run("quorum", "down", "--context", context).out()).isEqualTo("node-1 was not running\n");
        assertThat(cli.run("quorum", "status", "--context", context).out()).contains("node-1");
    }

    @Test
    void up_startsTheOneStartedLast_andNoSecondOne() throws Exception {
        startedLast(other);
        Files.delete(byDefault.resolve("client.yaml"));
        // Its only node cannot start: there is no such Java flag.
        Cli.Result up = cli.with("OMNIRELAY_SERVER_JAVA_OPTS", "-XX:NoSuchFlag").run("quorum", "up", "--wait", "20");
        assertThat(up.out()).doesNotContain("Created a new quorum");
        assertThat(up.err()).contains("in " + other, "NoSuchFlag");
    }

    @Test
    void environment_ofAnotherMachinesQuorum_isForCalls() throws Exception {
        Path elsewhere = Files.copy(other.resolve("client.yaml"), directory.resolve("production.yaml"));
        Cli.Result down = cli.with("OMNIRELAY_CONTEXT", elsewhere.toString()).run("quorum", "down");
        assertThat(down.out()).isEqualTo("node-1 was not running\n");
        assertThat(down.err()).contains("in " + byDefault, "elsewhere");
        assertThat(cli.run("quorum", "down", "--context", elsewhere.toString()).exitCode())
                .isEqualTo(6);
    }

    @Test
    void unreadable_saysWhoNamedItAndWhy() {
        assertThat(cli.run("mesh", "peers", "list", "--context", "/no/such").err())
                .contains("/no/such/client.yaml cannot be read: no such file or directory");
        assertThat(cli.with("OMNIRELAY_CONTEXT", "/no/such")
                        .run("mesh", "whoami")
                        .err())
                .contains("OMNIRELAY_CONTEXT: /no/such/client.yaml");
    }
}
