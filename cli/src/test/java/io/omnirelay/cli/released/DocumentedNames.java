package io.omnirelay.cli.released;

import io.meshkit.server.observe.MetricFamilies;
import io.meshkit.server.runtime.config.Settings;
import io.omnirelay.cli.HelpPages;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The names that the generated reference pages show. A line has a command, a setting or a metric, and after a colon its
 * options, choices or labels.
 */
final class DocumentedNames {
    static final String FILE = "names.txt";

    private static final String COLON = ": ";

    private DocumentedNames() {}

    /** Returns the lines for the classes on the class path. */
    static Set<String> lines() {
        Set<String> lines = new TreeSet<>();
        addSubcommands("", HelpPages.commands().getCommandSpec(), lines);
        Settings.ALL.forEach(setting -> lines.add(line(setting.key(), setting.choices().stream())));
        MetricFamilies.ALL.forEach(family -> lines.add(line(family.name(), family.labels().stream())));
        return lines;
    }

    private static void addSubcommands(String prefix, CommandSpec group, Set<String> lines) {
        // The map has an entry for each alias too.
        group.subcommands().forEach((name, subcommand) -> {
            CommandSpec command = subcommand.getCommandSpec();
            if (!command.usageMessage().hidden()) {
                Stream<String> options = command.options().stream()
                        .filter(option -> !option.hidden())
                        .flatMap(option -> Stream.of(option.names()));
                lines.add(line(prefix + name, options));
                addSubcommands(prefix + name + " ", command, lines);
            }
        });
    }

    private static String line(String name, Stream<String> parts) {
        return name + parts.sorted().collect(Collectors.joining(" ", COLON, "")).stripTrailing();
    }

    /**
     * Returns the names of the released lines that the current ones lack. If a command is missing, its subcommands and
     * options are not listed.
     */
    static Set<String> removed(List<String> released, Set<String> current) {
        var currentParts = current.stream().collect(Collectors.toMap(DocumentedNames::name, DocumentedNames::parts));
        Set<String> removed = new TreeSet<>();
        for (String line : released) {
            String name = name(line);
            List<String> kept = currentParts.get(name);
            if (kept != null) {
                parts(line).stream().filter(part -> !kept.contains(part)).forEach(removed::add);
            } else if (!name.contains(" ") || currentParts.containsKey(name.substring(0, name.lastIndexOf(' ')))) {
                removed.add(name);
            }
        }
        return removed;
    }

    private static String name(String line) {
        return line.substring(0, line.indexOf(':'));
    }

    private static List<String> parts(String line) {
        return Stream.of(line.substring(line.indexOf(':') + 1).split(" "))
                .filter(part -> !part.isEmpty())
                .toList();
    }
}
