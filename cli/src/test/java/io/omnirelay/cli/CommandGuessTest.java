package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandGuessTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "services list, mesh services list",
        "service ls, mesh services list",
        "catalog services, mesh services list",
        "list services, mesh services list",
        "services, mesh services list",
        "get peers, mesh peers list",
        "describe peer a, mesh peers get a",
        "mesh pers list, mesh peers list",
        "mesh peers ls --json, mesh peers list --json",
        "config get orders --key a[0], mesh config get orders --key 'a[0]'",
        "--context dev config get orders, mesh config get orders '--context=dev'",
        "kv put a -f b, mesh config put a -f b",
        "mesh config set a, mesh config put NAME --file FILE",
        "mesh kv put foo bar, mesh config put NAME --file FILE",
        "mesh peers rm a, mesh peers delete a",
        "mesh kv export, mesh config --help",
        "mesh get services, mesh services list",
        "mesh catalog services, mesh services list",
        "mesh services register web, mesh services create web",
        "mesh operator raft list-peers, quorum members list",
        "mesh rollout undo app, mesh config rollback app",
        "status, quorum status",
        "mesh status, quorum status",
        "health, quorum status",
        "up, quorum up",
        "stop, quorum down",
        "quorum start, quorum up",
        "logs, quorum logs",
        "members, quorum members list",
        "member list, quorum members list",
        "snapshot save a, mesh backup save a",
        "mesh snapshot save a, mesh backup save a",
        "mesh peers register a, mesh peers create a",
        "mesh peers deregister a, mesh peers delete a",
        "mesh shards upsert n s --strategy ring, mesh shards put n s --strategy ring",
        "mesh access bindings revoke b, mesh access bindings delete b",
        "mesh access tokens issue ci, mesh access tokens create ci",
        "mesh approvals show 7, mesh approvals get 7",
        "mesh replication delete eu, mesh replication remove eu",
        "quorum members delete node-2, quorum members remove node-2",
        "context add prod client.yaml, context create prod client.yaml",
        "quorum backup save a, mesh backup save a",
        "token create a, mesh access tokens create a",
        "mesh access revoke alice, mesh access end alice",
        "access revoke alice --yes, mesh access end alice --yes",
        "token revoke t-1, mesh access tokens delete t-1",
        "mesh config prge --help, mesh config purge --help",
        "mesh doctor, doctor",
        "lock a -- sleep 1, mesh lock a -- sleep 1",
        "whoami, mesh whoami",
        "ui, console"
    })
    void guess_namesTheExactCommandFirst(String typed, String meant) {
        Cli.Result result = new Cli(directory).run(typed.split(" "));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err().replace(", or ", "? ")).contains("Did you mean omnirelay " + meant + "? ");
    }

    /** The program has {@code --verbose} and {@code --version}, which must not take the place of these options. */
    @ParameterizedTest
    @CsvSource({"mesh audit list --verb DrainPeer, --verb", "mesh config rollback app --version 1, --version"})
    void optionThatResemblesACommonOne_isAUsageError(String typed, String option) {
        Cli.Result result = new Cli(directory).run(typed.split(" "));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).containsIgnoringCase("unknown option").contains("'" + option + "'");
    }

    @Test
    void unrelatedWord_getsNoGuess() {
        assertThat(new Cli(directory).run("xylophone").err())
                .contains("omnirelay --help")
                .doesNotContain("Did you mean");
    }

    @Test
    void endlessListOfOptions_isRefusedBeforeItIsParsed() {
        Stream<String> instances = IntStream.range(0, 20_000).mapToObj(i -> "--instance=i" + i);
        Cli.Result result = new Cli(directory)
                .run(Stream.concat(Stream.of("mesh", "config", "release", "shop"), instances)
                        .toArray(String[]::new));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--instance is given more than 2000 times");
    }
}
