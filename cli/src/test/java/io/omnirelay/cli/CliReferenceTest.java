package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code docs/reference/cli.md} is generated from the help of the commands. */
class CliReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/cli.md");

    /** The options that many commands have, and that the page describes once. */
    private static final List<Map.Entry<String, Class<?>>> SHARED_OPTIONS = List.of(
            Map.entry("options for changes", MutationFlags.class), Map.entry("options for lists", ListFlags.class));

    private static final int REPEATED_ROWS_MAX = 3;

    private final StringBuilder page = new StringBuilder();

    /** The first command that has each table of arguments. */
    private final Map<List<String>, CommandSpec> tables = new HashMap<>();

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
        paragraph("""
                # The command line

                This page is generated from the help that `omnirelay COMMAND --help` prints. `CliReferenceTest` keeps the two the same.
                `server`, `jepsen`, `chaos` and `bench` are programs of their own, and their `--help` lists their options.""");
        paragraph(text(root.usageMessage().description()));
        writeSubcommands(root);
        paragraph("## Exit codes\nThese apply unless a command lists its own.");
        writeExitCodes(root);
        paragraph(
                "## Common options\nThe commands that call a quorum accept these options. A command's help omits those that"
                        + " have no effect on it.");
        writeOptionsOf(new GlobalOptions());
        paragraph("## Options for changes");
        writeOptionsOf(new MutationFlags());
        paragraph("## Options for lists");
        writeOptionsOf(new ListFlags());
        HelpText.visibleSubcommands(root).forEach(this::writeCommand);
    }

    private void writeOptionsOf(Object options) {
        table("option", rows(new CommandLine(options).getCommandSpec().options().stream()));
    }

    private void writeCommand(CommandSpec command) {
        boolean isGroup = !command.subcommands().isEmpty();
        paragraph((isGroup || command.parent().parent() == null ? "## " : "### ") + path(command) + "\n"
                + text(command.usageMessage().description()));
        if (!Synopsis.of(command).endsWith(" COMMAND [OPTIONS]")) {
            paragraph("```text\n" + Synopsis.of(command) + "\n```");
        }
        List<String> notes = writeArguments(command);
        Stream.of(command.aliases()).forEach(alias -> notes.add("It can also be called `" + alias + "`."));
        paragraph(String.join(" ", notes));
        String footer = String.join("\n", command.usageMessage().footer()).strip();
        paragraph(footer.isEmpty() ? "" : "```text\n" + footer.replace("%%", "%") + "\n```");
        writeExitCodes(command);
        List<String> examples = HelpPages.examples(command);
        paragraph(examples.isEmpty() ? "" : "```sh\n" + String.join("\n", examples) + "\n```");
        paragraph(HelpText.visibleSubcommands(command).stream()
                .map(each -> link("`" + each.name() + "`", path(each)))
                .collect(Collectors.joining(", ")));
        HelpText.visibleSubcommands(command).forEach(this::writeCommand);
    }

    /** Returns sentences that point to the options that are described elsewhere. */
    private List<String> writeArguments(CommandSpec command) {
        List<String> notes = new ArrayList<>();
        List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
        command.options().stream()
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .forEach(arguments::add);
        arguments.removeIf(argument -> argument instanceof OptionSpec option && isCommon(command, option));
        for (Map.Entry<String, Class<?>> shared : SHARED_OPTIONS) {
            command.mixins().values().stream()
                    .filter(mixin -> shared.getValue().isInstance(mixin.userObject()))
                    .forEach(mixin -> {
                        arguments.removeAll(mixin.options());
                        notes.add("It accepts the " + link(shared.getKey(), shared.getKey()) + ".");
                    });
        }
        List<String> rows = rows(arguments.stream());
        CommandSpec earlier = tables.putIfAbsent(rows, command);
        if (earlier != null && rows.size() > REPEATED_ROWS_MAX) {
            notes.addFirst("It has the arguments of " + link("`" + path(earlier) + "`", path(earlier)) + ".");
        } else {
            table("argument", rows);
        }
        return notes;
    }

    /** A group's own options, such as --data of quorum, are described with that group. */
    private static boolean isCommon(CommandSpec command, OptionSpec option) {
        return option.usageHelp()
                || option.inherited()
                || command.mixins().values().stream()
                        .anyMatch(mixin -> mixin.userObject() instanceof GlobalOptions
                                && mixin.findOption(option.longestName()) != null);
    }

    private static List<String> rows(Stream<? extends ArgSpec> arguments) {
        return arguments
                .filter(argument -> !argument.hidden())
                .map(argument -> row("`" + label(argument) + "`", text(argument.description())))
                .toList();
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names());
            return (names.equals("--output") ? "-o, " : "")
                    + names
                    + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
        }
        return Synopsis.label((PositionalParamSpec) argument);
    }

    private void writeSubcommands(CommandSpec group) {
        table(
                "command",
                HelpText.visibleSubcommands(group).stream()
                        .map(command -> row(
                                link("`" + command.name() + "`", path(command)),
                                text(command.usageMessage().description()[0])))
                        .toList());
    }

    private void writeExitCodes(CommandSpec command) {
        table(
                "exit code",
                command.usageMessage().exitCodeList().entrySet().stream()
                        .map(code -> row(code.getKey(), text(code.getValue())))
                        .toList());
    }

    private void table(String heading, List<String> rows) {
        paragraph(rows.isEmpty() ? "" : "| " + heading + " | meaning |\n|---|---|\n" + String.join("\n", rows));
    }

    private static String row(String... cells) {
        return Stream.of(cells).map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |"));
    }

    private void paragraph(String text) {
        page.append(text.isEmpty() ? "" : text + "\n\n");
    }

    private static String link(String text, String heading) {
        return "[" + text + "](#" + heading.replace(' ', '-') + ")";
    }

    private static String path(CommandSpec command) {
        return command.qualifiedName().substring("omnirelay ".length());
    }

    /** Joins the lines of a help text, and escapes what Markdown would interpret. */
    private static String text(String... lines) {
        return String.join(" ", lines).replace("%%", "%").replaceAll("[*<$~]", "\\\\$0");
    }
}
