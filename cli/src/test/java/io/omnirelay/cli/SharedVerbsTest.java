package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

/** The same verbs work on every kind of record, and help shows one name for each command. */
class SharedVerbsTest extends GrantedCredentials {
    private static final List<String> VERBS = List.of("list", "get", "create", "delete", "watch", "history");

    /** These records come and go through steps of their own, such as campaign, approve and cancel. */
    private static final Map<RecordGroup, List<String>> NOT_APPLICABLE = Map.of(
            RecordGroup.LEADERS, List.of("create"),
            RecordGroup.APPROVALS, List.of("create", "delete"),
            RecordGroup.PLANS, List.of("create", "delete"));

    private final List<CommandSpec> groups = below(
                    Main.wholeCommandLine(Streams.ofProcess()).getCommandSpec())
            .filter(command -> !command.subcommands().isEmpty())
            // The server is a program of its own, which prints its help.
            .filter(command -> !command.name().equals("server"))
            .toList();

    private static Stream<CommandSpec> below(CommandSpec command) {
        return Stream.concat(
                Stream.of(command),
                HelpText.visibleSubcommands(command).stream().flatMap(SharedVerbsTest::below));
    }

    private static Optional<RecordGroup> recordsOf(CommandSpec group) {
        return RecordGroup.of(group.userObject().getClass());
    }

    private static String[] words(CommandSpec command, String... more) {
        return Stream.concat(Stream.of(command.qualifiedName().split(" ")).skip(1), Stream.of(more))
                .toArray(String[]::new);
    }

    private List<String> commandsInHelp(CommandSpec group) {
        return admin.ok(words(group, "--help"))
                .replaceFirst("(?s)Common options:.*", "")
                .lines()
                .filter(line -> line.matches(" {2}[a-z].*"))
                .map(line -> line.strip().split(" {2}")[0])
                .toList();
    }

    @Test
    void everyKindOfRecord_hasTheVerbs_andItsHelpListsThemFirst() {
        assertThat(groups.stream().flatMap(group -> recordsOf(group).stream()))
                .containsExactlyInAnyOrder(RecordGroup.values());
        for (CommandSpec group : groups) {
            recordsOf(group).ifPresent(records -> {
                List<String> expected = VERBS.stream()
                        .filter(verb ->
                                !NOT_APPLICABLE.getOrDefault(records, List.of()).contains(verb))
                        .toList();
                assertThat(commandsInHelp(group))
                        .as(group.qualifiedName())
                        .filteredOn(name -> !name.equals("put") && !name.equals("update"))
                        .startsWith(expected.toArray(String[]::new));
            });
        }
    }

    @Test
    void everyGroup_thatCanListAndGet_isAKindOfRecord() {
        assertThat(groups)
                .filteredOn(group -> group.subcommands().keySet().containsAll(List.of("list", "get"))
                        && recordsOf(group).isEmpty())
                .map(CommandSpec::name)
                // These show data that is derived from records.
                .containsExactlyInAnyOrder("audit", "versions");
    }

    @Test
    void help_listsEachCommandUnderOneName() {
        for (CommandSpec group : groups) {
            assertThat(commandsInHelp(group))
                    .containsExactlyInAnyOrderElementsOf(HelpText.visibleSubcommands(group).stream()
                            .map(CommandSpec::name)
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "services, web, --retries 1",
        "config, web, -f /dev/null",
        "quotas, web, --shards-max 5",
        "policies, web, --rpc DemoteCluster --require-reason",
        "access roles, web, --permission mesh.read",
        "bootstrap policies, web, --role web",
        "shards rebalance policy, web, --mode manual"
    })
    void create_refusesToReplace_andTheOtherVerbsFindTheRecord(String group, String name, String options) {
        String pattern = "mesh " + group + " %s " + name;
        String[] create = (pattern.formatted("create") + " " + options).split(" ");

        admin.ok(create);
        Cli.Result again = admin.run(create);
        assertThat(again.exitCode()).isEqualTo(5);
        assertThat(again.err()).contains("use put");
        admin.ok((pattern.formatted("put") + " " + options).split(" "));

        assertThat(admin.ok(pattern.formatted("history").split(" "))).contains("operator/admin");
        Cli.Result watch = admin.runInto(
                new ExamplesTest.ClosedPipe(), pattern.formatted("watch").split(" "));
        assertThat(watch.exitCode()).as(watch.err()).isZero();
        admin.ok((pattern.formatted("delete") + " --yes").split(" "));
    }
}
