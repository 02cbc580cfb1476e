package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code docs/reference/cli.md} is generated from the help of the commands. */
class CliReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/cli.md");

    /** The options that many commands have. The page describes them once, and a synopsis shows only their label. */
    private static final List<Map.Entry<String, Class<?>>> SHARED_OPTIONS =
            List.of(Map.entry("CHANGE-OPTIONS", MutationFlags.class), Map.entry("LIST-OPTIONS", ListFlags.class));

    private static final String INTRODUCTION = """
            # The command line

            This page lists every command of `omnirelay` with its options. For the meaning of the options and for examples, run
            `omnirelay help COMMAND` or `omnirelay COMMAND --help`. `server`, `jepsen`, `chaos` and `bench` are separate programs, and only their
            help lists their options. `CliReferenceTest` generates this page from the help.""";

    private static final String VARIABLES = """
            ## Environment variables

            | variable | meaning |
            |---|---|
            | `OMNIRELAY_CONTEXT`, `OMNIRELAY_TRANSPORT` | The defaults of `--context` and `--transport`. |
            | `OMNIRELAY_STATE_DIR` | The directory to use instead of `~/.omnirelay`. |
            | `OMNIRELAY_JOIN_TOKEN` | The token for `quorum join` and `mesh bootstrap join`. |
            | `MESHKIT_INSTANCE` | The default of `--instance` in `mesh config sync`. |
            | `VISUAL`, `EDITOR` | The editor for `mesh config edit`. |
            | `OMNIRELAY_DEBUG` | With `1`, a command prints stack traces and the logs of its libraries. |
            | `OMNIRELAY_JAVA_OPTS`, `OMNIRELAY_SERVER_JAVA_OPTS` | Extra JVM flags for a command, and for a node. |

            Commands set these variables for the programs that they run:

            | variable | meaning |
            |---|---|
            | `OMNIRELAY_HOST`, `OMNIRELAY_NODE` | The member's host and id, for `--exec` of `quorum restart` and `quorum upgrade`. |
            | `OMNIRELAY_PEER` | The peer's id, for `--exec` of `mesh peers drain`. |
            | `OMNIRELAY_PEER_ID` | The peer's id, in `mesh run`. |
            | `OMNIRELAY_FENCING_SCOPE`, `OMNIRELAY_FENCING_TOKEN` | The lock's name and its fencing token, in `mesh lock`. |
            | `CONFIG_FILE` | The file with the new version, for `--check` of `mesh config sync`. |""";

    private static final int LINE_LENGTH_MAX = 150;

    private final StringBuilder page = new StringBuilder();

    @Test
    void page_isWhatTheHelpSays() throws Exception {
        writePage(HelpPages.commands().getCommandSpec());
        String wanted = page.toString().stripTrailing() + "\n";
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(PAGE, wanted);
        }
        assertThat(Files.readString(PAGE))
                .as("rewrite it with -Dtest.jvm.args=-Dgolden.update=true")
                .isEqualTo(wanted);
    }

    private void writePage(CommandSpec root) {
        paragraph(INTRODUCTION);
        paragraph("## Exit codes\nThese apply unless the help of a command lists its own.");
        table(
                "exit code",
                root.usageMessage().exitCodeList().entrySet().stream()
                        .map(code -> row(code.getKey(), text(code.getValue()))));
        paragraph(VARIABLES);
        paragraph("## Common options\nThe commands that call a quorum accept these options. A command's help omits"
                + " those that have no effect on it.");
        writeOptionsOf(new GlobalOptions());
        paragraph("## Options for changes\nThe commands that show `CHANGE-OPTIONS` accept these options.");
        writeOptionsOf(new MutationFlags());
        paragraph("## Options for lists\nThe commands that show `LIST-OPTIONS` accept these options.");
        writeOptionsOf(new ListFlags());
        paragraph("## Top-level commands");
        writeSubcommands(root);
    }

    private void writeOptionsOf(Object options) {
        List<OptionSpec> all = new CommandLine(options).getCommandSpec().options();
        table(
                "option",
                all.stream()
                        .filter(option -> !option.hidden())
                        .map(option -> row("`" + label(option) + "`", text(option.description()))));
    }

    /** Lists the group's own commands, and then writes a section for each group in it. */
    private void writeSubcommands(CommandSpec group) {
        List<CommandSpec> commands = HelpText.visibleSubcommands(group);
        paragraph(commands.stream()
                .filter(command -> command.subcommands().isEmpty())
                .map(command -> "- " + synopsis(command) + "\\\n  " + summary(command))
                .collect(Collectors.joining("\n")));
        commands.stream().filter(command -> !command.subcommands().isEmpty()).forEach(this::writeGroup);
    }

    private void writeGroup(CommandSpec group) {
        List<String> lines = new ArrayList<>(List.of("## " + path(group), summary(group)));
        if (group.userObject() instanceof Callable) {
            lines.add("It also runs without a subcommand: " + synopsis(group) + ".");
        } else {
            ownOptions(group)
                    .forEach(option ->
                            lines.add("Its commands accept `" + label(option) + "`: " + text(option.description())));
        }
        paragraph(String.join("\n", lines));
        writeSubcommands(group);
    }

    private static String summary(CommandSpec command) {
        return text(command.usageMessage().description()[0])
                + Stream.of(command.aliases())
                        .map(alias -> " It can also be called `" + alias + "`.")
                        .collect(Collectors.joining());
    }

    /** Returns the usage line of the help, with the names of the options in the place of {@code [OPTIONS]}. */
    private static String synopsis(CommandSpec command) {
        List<String> options = new ArrayList<>();
        ownOptions(command)
                .filter(option -> !option.required())
                .forEach(option -> options.add(" [" + label(option) + "]"));
        SHARED_OPTIONS.stream()
                .filter(shared -> mixins(command, shared.getValue()).findAny().isPresent())
                .forEach(shared -> options.add(" [" + shared.getKey() + "]"));
        String usage = Synopsis.of(command)
                .substring("omnirelay ".length())
                .replace(" [COMMAND] [OPTIONS]", " [OPTIONS]")
                .replace(" [OPTIONS]", String.join("", options));
        for (OptionSpec option : command.options()) {
            // The usage line shows a required option without its short name.
            usage = usage.replace(" " + option.longestName() + "=" + option.paramLabel(), " " + label(option));
        }
        return ("`" + usage + "`")
                .replaceAll("(.{1," + LINE_LENGTH_MAX + "})(?: |$)", "$1\n  ")
                .strip();
    }

    private static Stream<OptionSpec> ownOptions(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !isCommon(command, option))
                .sorted(Comparator.comparingInt(OptionSpec::order));
    }

    /** A group's own options, such as --data of quorum, are described with that group. */
    private static boolean isCommon(CommandSpec command, OptionSpec option) {
        return option.usageHelp()
                || option.inherited()
                || mixins(command, GlobalOptions.class)
                        .anyMatch(mixin -> mixin.findOption(option.longestName()) != null)
                || SHARED_OPTIONS.stream()
                        .flatMap(shared -> mixins(command, shared.getValue()))
                        .anyMatch(mixin -> mixin.options().contains(option));
    }

    private static Stream<CommandSpec> mixins(CommandSpec command, Class<?> type) {
        return command.mixins().values().stream().filter(mixin -> type.isInstance(mixin.userObject()));
    }

    private static String label(OptionSpec option) {
        String names = String.join("|", option.names());
        return (names.equals("--output") ? "-o|" : "")
                + names
                + (option.negatable() ? "|--no-" + option.longestName().substring(2) : "")
                + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
    }

    private void table(String heading, Stream<String> rows) {
        paragraph("| " + heading + " | meaning |\n|---|---|\n" + rows.collect(Collectors.joining("\n")));
    }

    private static String row(String... cells) {
        return Stream.of(cells).map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |"));
    }

    private void paragraph(String text) {
        page.append(text.isEmpty() ? "" : text + "\n\n");
    }

    private static String path(CommandSpec command) {
        return command.qualifiedName().substring("omnirelay ".length());
    }

    /** Joins the lines of a help text, and escapes what Markdown would interpret. */
    private static String text(String... lines) {
        return String.join(" ", lines).replace("%%", "%").replaceAll("[*<$~]", "\\\\$0");
    }
}
