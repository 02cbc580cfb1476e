package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms that users of kubectl and consul type without reading the help. */
class HabitsTest extends CommandFixture {
    @Test
    void contexts_areNamedSelectedAndRemoved() throws Exception {
        Cli plain = new Cli(directory.resolve("state"));
        String clientYaml = registry.server().context().toString();
        plain.ok("context", "create", "prod", clientYaml);
        assertThat(plain.run("mesh", "peers", "list").err()).contains("no quorum is configured");

        plain.ok("--context", "prod", "mesh", "peers", "list");
        plain.ok("context", "use", "prod");
        plain.ok("mesh", "peers", "list");
        assertThat(plain.ok("context", "list", "--no-headers")).startsWith("*").contains("prod", clientYaml);
        assertThat(plain.run("context", "use", "staging").exitCode()).isEqualTo(4);
        assertThat(plain.run("context", "create", "bad", file("bad.yaml", "a: 1"))
                        .exitCode())
                .isEqualTo(2);
        assertThat(plain.run("quorum", "down").err())
                .as("a remote quorum is never stopped or created here")
                .contains(directory.resolve("state/quorum").toString());

        plain.ok("context", "delete", "prod");
        assertThat(plain.run("mesh", "peers", "list").err()).contains("no quorum is configured");
    }

    @Test
    void clientYaml_mayHaveQuotedPortsAndBeSavedOnWindows() throws Exception {
        String text = Files.readString(registry.server().context())
                .replaceAll("Port: (\\d+)", "Port: \"$1\"")
                .replace("\"node-1\"", "01");
        Path saved = Files.write(
                directory.resolve("saved.yaml"),
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));

        cli.ok("mesh", "peers", "list", "--context", saved.toString(), "--node", "01");
    }

    @Test
    void globalOptions_mayComeFirst() {
        cli.ok("mesh", "peers", "create", "a", "--label", "app.example/name=x");
        cli.ok("mesh", "peers", "create", "b", "--role", "web");

        assertThat(cli.ok("-o", "name", "--timeout=9s", "mesh", "peers", "list"))
                .isEqualTo("a\nb\n");
        assertThat(cli.ok("--no-headers", "mesh", "peers", "list").lines()).hasSize(2);
        assertThat(cli.ok("-ojson", "mesh", "export", "--only", "peers")).startsWith("{");
        cli.ok("mesh", "peers", "delete", "b", "--yes");
        assertThat(cli.ok("mesh", "peers", "list", "-o", "name")).isEqualTo("a\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            help                    | --help
            help mesh               | mesh --help
            help mesh config put    | mesh config put --help
            help mesh peers history | mesh peers history --help
            mesh help config        | mesh config --help
            mesh config help        | mesh config --help
            quorum upgrade help     | quorum upgrade --help
            """)
    void helpCommand_printsWhatTheOptionPrints(String command, String option) {
        assertThat(cli.ok(command.split(" "))).contains("Usage:").isEqualTo(cli.ok(option.split(" ")));
    }

    @Test
    void helpCommand_unknownName_isAnErrorWithASuggestion() {
        var result = cli.run("help", "mesh", "confg");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err())
                .contains("Did you mean omnirelay mesh config")
                .isEqualTo(cli.run("mesh", "confg").err());
    }

    @Test
    void record_mayBeCalledHelp() {
        cli.ok("mesh", "peers", "create", "help");

        assertThat(cli.ok("mesh", "peers", "get", "help", "-o", "name")).isEqualTo("help\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {.peers[*].id}                                 | a b
                    .peers[-1].id                                  | b
                    {range .peers[*]}{.id}={.role}{";"}{end}       | a=;b=w}"b;
                    {.peers[?(@.id=="b")].role}                    | w}"b
                    {.peers[0].meta.labels['app.example/name']}    | x
                    {..labels['app.example/name']}                 | x
                    [{.nothing.at[3].all}]                         | []
                    """)
    void jsonPath_selectsAsInKubectl(String template, String expected) {
        cli.ok("mesh", "peers", "create", "a", "--label", "app.example/name=x");
        cli.ok("mesh", "peers", "create", "b", "--role", "w}\"b");

        assertThat(cli.ok("mesh", "peers", "list", "-o", "jsonpath=" + template))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{.a", "{range .a[*]}", "{end}", "{.a[0}", "{name}"})
    void jsonPath_malformed_isRefusedBeforeAnyChange(String template) {
        assertThat(cli.run("mesh", "peers", "create", "a", "-o", "jsonpath=" + template)
                        .exitCode())
                .isEqualTo(2);
        assertThat(registry.server().calls()).isEmpty();
    }

    @Test
    void version_showsTheClientAndEachNode_andNeedsNoQuorum() {
        registry.server()
                .on(
                        "GetQuorumStatus",
                        request -> GetQuorumStatusResponse.newBuilder()
                                .setVersion("7.7")
                                .build());

        assertThat(cli.ok("version")).containsPattern("client +\\d").containsPattern("node-1 +7\\.7");
        assertThat(new Cli(directory.resolve("none")).ok("version", "-o", "name"))
                .isEqualTo("client\n");
    }

    @Test
    void capacity_isATable() {
        registry.server()
                .on(
                        "GetCapacity",
                        request -> GetCapacityResponse.newBuilder()
                                .addRecords(io.meshkit.v1.RecordCapacity.newBuilder()
                                        .setKind("peer")
                                        .setRecords(25)
                                        .setRecordsMax(100))
                                .setDataBytes(1 << 20)
                                .setDiskFreeBytes(3 << 20)
                                .build());

        assertThat(cli.ok("mesh", "capacity"))
                .containsPattern("records/peer +25 +100 +25%")
                .containsPattern("disk +1\\.0MiB +4\\.0MiB +25%");
    }

    @Test
    void servicesList_showsRolesToPeople_andOnlyRecordsToScripts() {
        cli.ok("mesh", "services", "put", "orders", "--role", "orders");
        registry.server()
                .on(
                        "GetServiceStatus",
                        request -> io.meshkit.v1.GetServiceStatusResponse.newBuilder()
                                .addServices(
                                        io.meshkit.v1.ServiceStatus.newBuilder().setName("billing"))
                                .build());

        assertThat(cli.ok("mesh", "services", "list", "--no-headers")).matches("billing .* role\\norders .* record\\n");
        assertThat(cli.ok("mesh", "services", "list", "-o", "name")).isEqualTo("orders\n");
    }
}
