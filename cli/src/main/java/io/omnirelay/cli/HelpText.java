package io.omnirelay.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.ColorScheme;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lays out a command's help: its examples, its own options, its subcommands, and then the common options. It lists a
 * command without its aliases.
 */
public final class HelpText {
    private static final String COMMON_SECTION_KEY = "commonOptions";

    private static final String EXAMPLES_SECTION_KEY = "examples";

    /** A longer list of subcommands is divided into the everyday ones and the others. */
    private static final int UNDIVIDED_COMMANDS_MAX = 10;

    private HelpText() {}

    /** Sets the section order for the help of a command and of all its subcommands. */
    static void arrange(CommandLine root) {
        List<String> sections = new ArrayList<>(root.getHelpSectionKeys());
        sections.removeAll(List.of(SECTION_KEY_COMMAND_LIST_HEADING, SECTION_KEY_COMMAND_LIST));
        sections.addAll(
                sections.indexOf(SECTION_KEY_EXIT_CODE_LIST_HEADING),
                List.of(SECTION_KEY_COMMAND_LIST, COMMON_SECTION_KEY));
        sections.add(sections.indexOf(SECTION_KEY_DESCRIPTION) + 1, EXAMPLES_SECTION_KEY);
        root.setHelpSectionKeys(sections);
        root.getHelpSectionMap().put(SECTION_KEY_SYNOPSIS, HelpText::renderSynopsis);
        root.getHelpSectionMap().put(EXAMPLES_SECTION_KEY, HelpText::renderExamples);
        root.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, HelpText::renderCommands);
        root.getHelpSectionMap()
                .put(SECTION_KEY_OPTION_LIST, help -> renderOptions(help, option -> !isCommonOrVersion(option)));
        root.getHelpSectionMap().put(COMMON_SECTION_KEY, HelpText::renderCommonOptions);
        // The setter copies the modified map to all subcommands.
        root.setHelpSectionMap(root.getHelpSectionMap());
        root.setHelpFactory((spec, colours) -> {
            dropUnused(spec);
            return new Help(spec, colours);
        });
    }

    /**
     * Removes the common options that the command ignores, so that its help omits them. Changing the spec is safe,
     * because no arguments are parsed after help is printed.
     */
    public static void dropUnused(CommandSpec spec) {
        for (String option : CommonOptions.unusedBy(spec)) {
            OptionSpec found = spec.findOption(option);
            if (found != null) {
                spec.remove(found);
            }
        }
    }

    private static boolean isCommonOrVersion(OptionSpec option) {
        return CommonOptions.isCommon(option) || option.versionHelp();
    }

    private static String renderCommonOptions(Help help) {
        String options = renderOptions(help, HelpText::isCommonOrVersion);
        boolean isOnlySection = help.commandSpec().options().stream().allMatch(HelpText::isCommonOrVersion)
                && help.commandSpec().subcommands().isEmpty();
        return (isOnlySection ? "" : "Common options:" + System.lineSeparator()) + options;
    }

    private static String renderOptions(Help help, Predicate<OptionSpec> filter) {
        return help.optionListExcludingGroups(
                help.commandSpec().options().stream().filter(filter).toList());
    }

    private static String renderSynopsis(Help help) {
        return Synopsis.of(help.commandSpec()) + System.lineSeparator();
    }

    /** The lines are not wrapped, so that they can be pasted. */
    private static String renderExamples(Help help) {
        List<String> lines = Examples.of(help.commandSpec());
        String newline = System.lineSeparator();
        return lines.isEmpty()
                ? ""
                : newline + "Examples:" + newline + "  " + String.join(newline + "  ", lines) + newline + newline;
    }

    private static String renderCommands(Help help) {
        List<CommandSpec> commands = visibleSubcommands(help.commandSpec());
        int nameWidth = commands.stream()
                .mapToInt(command -> command.name().length())
                .max()
                .orElse(0);
        if (commands.size() <= UNDIVIDED_COMMANDS_MAX) {
            return renderCommands(help, "Commands:", commands, nameWidth);
        }
        List<String> everydayNames = EverydayCommands.of(help.commandSpec().name());
        Map<Boolean, List<CommandSpec>> byEveryday =
                commands.stream().collect(Collectors.partitioningBy(each -> everydayNames.contains(each.name())));
        return renderCommands(help, "Everyday commands:", byEveryday.getOrDefault(true, List.of()), nameWidth)
                + renderCommands(help, "Other commands:", byEveryday.getOrDefault(false, List.of()), nameWidth);
    }

    private static String renderCommands(Help help, String heading, List<CommandSpec> commands, int nameWidth) {
        if (commands.isEmpty()) {
            return "";
        }
        ColorScheme colours = help.colorScheme();
        TextTable table = TextTable.forColumns(
                colours,
                new Column(nameWidth + 2, 2, Overflow.SPAN),
                new Column(help.commandSpec().usageMessage().width() - nameWidth - 2, 2, Overflow.WRAP));
        for (CommandSpec command : commands) {
            table.addRowValues(
                    colours.commandText(command.name()),
                    colours.text(command.usageMessage().description()[0]));
        }
        return heading + System.lineSeparator() + table;
    }

    /** Returns each subcommand once, whatever the number of its names. */
    static List<CommandSpec> visibleSubcommands(CommandSpec group) {
        return group.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .toList();
    }
}
