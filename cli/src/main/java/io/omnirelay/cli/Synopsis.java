package io.omnirelay.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Writes a command's usage line. Unlike picocli's, it spells out only the options that are required. */
final class Synopsis {
    /** The label of the program that {@code mesh run} or {@code mesh lock} executes. */
    private static final String CHILD_PROGRAM = "COMMAND";

    private Synopsis() {}

    static String of(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (!command.subcommands().isEmpty()) {
            words.add(command.userObject() instanceof Callable ? "[COMMAND]" : "COMMAND");
        }
        String end = "[OPTIONS]";
        for (PositionalParamSpec argument : command.positionalParameters()) {
            if (argument.paramLabel().equals(CHILD_PROGRAM)) {
                end += " -- " + label(argument);
            } else if (!argument.hidden()) {
                words.add(label(argument));
            }
        }
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + "=" + option.paramLabel()));
        words.add(end);
        return String.join(" ", words);
    }

    static String label(PositionalParamSpec argument) {
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.required() ? label : "[" + label + "]";
    }
}
