package io.omnirelay.cli;

import io.omnirelay.cli.mesh.RecordArguments;
import io.omnirelay.cli.mesh.leases.LockCommand;
import io.omnirelay.cli.mesh.peers.RunCommand;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Rewrites the command line before picocli parses it. It accepts forms that kubectl users expect, such as global
 * options before the command and {@code help COMMAND}. It also separates omnirelay's arguments from those of the child
 * program that {@code mesh lock} or {@code mesh run} executes.
 */
final class Arguments {
    private static final Set<String> GLOBAL_FLAGS = Set.of("--json", "--no-headers", "-v", "--verbose");
    private static final Set<String> GLOBAL_WITH_VALUE =
            Set.of("--context", "--output", "-o", "--timeout", "--consistency", "--node", "--transport");
    private static final Pattern FORMAT = Pattern.compile("(?s)json|yaml|jsonpath=.*");

    private Arguments() {}

    /** Returns the arguments in the form that picocli expects. Those of a child program are unchanged. */
    static List<String> normalized(List<String> original) {
        List<String> args = insertSeparator(original);
        List<String> cliArguments = beforeSeparator(args);
        List<String> arguments = moveGlobalsAfterCommand(
                cliArguments.contains("export") ? expandOutputFormatOption(cliArguments) : cliArguments);
        arguments.addAll(args.subList(cliArguments.size(), args.size()));
        return expandHelpCommand(arguments);
    }

    /**
     * Rewrites {@code help mesh config} and {@code mesh help config} to {@code mesh config --help}. The word counts
     * only where a subcommand is expected, so that {@code mesh config get help} still names a record.
     */
    private static List<String> expandHelpCommand(List<String> args) {
        List<String> words =
                args.stream().takeWhile(word -> !word.startsWith("-")).toList();
        int helpIndex = words.indexOf("help");
        if (helpIndex < 0) {
            return args;
        }
        List<String> path = new ArrayList<>(words);
        path.removeIf("help"::equals);
        // A separate program has subcommands that are not in our tree.
        if (!path.isEmpty()
                && Program.ALL.stream().anyMatch(program -> program.name().equals(path.getFirst()))) {
            return helpIndex > 1 ? args : withHelpOption(path);
        }
        CommandLine command = Main.commandLine(path, Streams.ofProcess());
        int depth = 0;
        while (depth < path.size() && command.getSubcommands().containsKey(path.get(depth))) {
            command = Objects.requireNonNull(command.getSubcommands().get(path.get(depth++)));
        }
        if (command.getSubcommands().isEmpty()) {
            return helpIndex >= depth ? args : withHelpOption(path.subList(0, depth));
        }
        if (depth == path.size()) {
            return withHelpOption(path);
        }
        // The next word is unknown, and is reported.
        List<String> arguments = new ArrayList<>(args);
        if (helpIndex <= depth) {
            arguments.remove(helpIndex);
        }
        return arguments;
    }

    private static List<String> withHelpOption(List<String> path) {
        return Stream.concat(path.stream(), Stream.of("--help")).toList();
    }

    /** Inserts {@code --} before the child program that {@code mesh lock} or {@code mesh run} executes. */
    private static List<String> insertSeparator(List<String> args) {
        List<String> words = new ArrayList<>();
        CommandSpec wrapperCommand = null;
        for (int index = 0; index < args.size() && !args.get(index).equals("--"); index++) {
            String argument = args.get(index);
            if (argument.startsWith("-") && argument.length() > 1) {
                index += takesValue(argument, wrapperCommand) ? 1 : 0;
            } else if (wrapperCommand != null
                    && words.size() == 1 + wrapperCommand.positionalParameters().size()) {
                // The subcommand and all of its positional parameters have been read, so the child program starts here.
                List<String> arguments = new ArrayList<>(args);
                arguments.add(index, "--");
                return arguments;
            } else {
                words.add(argument);
                if (words.equals(List.of("mesh", "lock"))) {
                    wrapperCommand = CommandSpec.forAnnotatedObject(LockCommand.class);
                } else if (words.equals(List.of("mesh", "run"))) {
                    wrapperCommand = CommandSpec.forAnnotatedObject(RunCommand.class);
                    RecordArguments.addAll(wrapperCommand, null);
                }
            }
        }
        return args;
    }

    private static boolean takesValue(String option, @Nullable CommandSpec command) {
        // "-vo" is -v and -o combined, so it takes the value of -o.
        OptionSpec commandOption = command == null ? null : command.optionsMap().get(option);
        return commandOption != null
                ? commandOption.arity().min() > 0
                : GLOBAL_WITH_VALUE.contains(option) || option.equals("-vo");
    }

    /** Returns the arguments before {@code --}. Those after it belong to a child program. */
    static List<String> beforeSeparator(List<String> args) {
        return args.contains("--") ? args.subList(0, args.indexOf("--")) : args;
    }

    /** Rewrites {@code -o FORMAT} to {@code --output}, because in export commands {@code -o} names a file. */
    private static List<String> expandOutputFormatOption(List<String> args) {
        List<String> arguments = new ArrayList<>(args);
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            String attached = argument.replaceFirst("^-o=?", "");
            if (argument.equals("-o")
                    && i + 1 < arguments.size()
                    && FORMAT.matcher(arguments.get(i + 1)).matches()) {
                arguments.set(i, "--output");
            } else if (argument.startsWith("-o") && FORMAT.matcher(attached).matches()) {
                arguments.set(i, "--output=" + attached);
            }
        }
        return arguments;
    }

    /** Moves global options that precede the command's name behind it, where picocli accepts them. */
    private static List<String> moveGlobalsAfterCommand(List<String> args) {
        List<String> globals = new ArrayList<>();
        int index = 0;
        while (index < args.size()) {
            // Split into name and value, treating -ojson as -o=json.
            String[] parts = args.get(index).replaceFirst("^-o(?=[a-z])", "-o=").split("=", 2);
            String name = parts[0].equals("-o") ? "--output" : parts[0];
            if (GLOBAL_FLAGS.contains(name)) {
                globals.add(args.get(index++));
            } else if (GLOBAL_WITH_VALUE.contains(name) && (parts.length == 2 || index + 1 < args.size())) {
                globals.add(name + "=" + (parts.length == 2 ? parts[1] : args.get(index + 1)));
                index += parts.length == 2 ? 1 : 2;
            } else {
                break;
            }
        }
        List<String> arguments = new ArrayList<>(args.subList(index, args.size()));
        int words = (int)
                arguments.stream().takeWhile(word -> !word.startsWith("-")).count();
        if (words > 0) {
            arguments.addAll(words, globals);
        }
        return arguments;
    }
}
