package io.omnirelay.cli;

import io.omnirelay.cli.common.NamedContexts;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.context.ContextCommand;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.records.NameLookup;
import io.omnirelay.cli.mesh.records.NameSource;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.startup.HeadStart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code omnirelay mesh __complete}, which answers the completion scripts of all shells from the command model.
 *
 * <p>Standard input has the program and its arguments, each followed by NUL, with {@link #CURSOR} at the cursor. They
 * are not passed as arguments, because the launcher and the native binary would act on some of them. The first line of
 * the output is a {@link Fallback}. Each further line is a text that may be inserted at the cursor, so that the scripts
 * need not agree on where a word begins.
 */
final class ShellCompletion {
    /** It begins with {@code mesh}, because the launcher runs those commands in the native binary, which starts sooner. */
    static final List<String> COMMAND = List.of("mesh", "__complete");

    static final String CURSOR = "\1";

    private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

    /** A shell inserts a completion into the line as it is, so it must have no character with a special meaning. */
    private static final Pattern PLAIN_TEXT = Pattern.compile("[\\w-][\\w./@+-]*[=:]?");

    /** Matches a help text whose first sentence lists the values, as in "Filter by status: alive, suspect or left." */
    private static final Pattern LISTED_VALUES =
            Pattern.compile("(?:[^.:]*: )?([a-z][\\w:=-]*(?:(?:, | or )[a-z][\\w:=-]*)+)(?:\\.|$)");

    /** What the shell completes if there are no candidates. */
    enum Fallback {
        NONE,
        FILES,
        DIRECTORIES
    }

    /** The candidates are sorted, and begin with {@code prefix}, which the user has typed. */
    record Answer(String prefix, List<String> candidates, Fallback fallback) {
        static Answer of(String prefix, Stream<String> values, Fallback fallback) {
            Stream<String> candidates = values.filter(value ->
                    value.startsWith(prefix) && PLAIN_TEXT.matcher(value).matches());
            return new Answer(prefix, candidates.distinct().sorted().toList(), fallback);
        }
    }

    private final Streams streams;
    private final HeadStart headStart;
    private final Duration timeLimit;

    ShellCompletion(Streams streams, HeadStart headStart, Duration timeLimit) {
        this.streams = streams.silenced();
        this.headStart = headStart;
        this.timeLimit = timeLimit;
    }

    /**
     * Answers one request. It prints no errors, because they would disturb the line that the user is typing.
     *
     * @param options those that a wrapper script or a shell function has added, such as {@code --context}
     */
    static int run(List<String> options, Streams streams, HeadStart headStart) {
        Answer answer;
        try {
            List<String> words = List.of(new String(streams.in().readAllBytes(), StandardCharsets.UTF_8).split("\0"));
            answer = new ShellCompletion(streams, headStart, TIME_LIMIT)
                    .answer(Stream.concat(options.stream(), words.stream().skip(1))
                            .toList());
        } catch (IOException | RuntimeException e) {
            answer = Answer.of("", Stream.empty(), Fallback.NONE);
        }
        streams.out().println(answer.fallback().name().toLowerCase(Locale.ROOT));
        for (String candidate : answer.candidates()) {
            streams.out().println(candidate.substring(answer.prefix().length()));
        }
        return 0;
    }

    /** Completes the argument that contains {@link #CURSOR}. Throws if the lookup of names fails. */
    Answer answer(List<String> arguments) {
        List<String> before = new ArrayList<>(
                arguments.stream().takeWhile(word -> !word.contains(CURSOR)).toList());
        int index = before.size();
        String word = arguments.get(index).substring(0, arguments.get(index).indexOf(CURSOR));
        // Of the words after the cursor, only the context matters.
        List<String> after = Arguments.beforeSeparator(arguments.subList(index + 1, arguments.size()));
        for (int i = 0; i < after.size(); i++) {
            if (after.get(i).startsWith("--context=")) {
                before.addFirst(after.get(i));
            } else if (i > 0 && after.get(i - 1).equals("--context")) {
                before.addFirst("--context=" + after.get(i));
            }
        }
        return answer(before, word);
    }

    private Answer answer(List<String> before, String word) {
        // The parser decides what the word is: it gets a placeholder that looks like an option if the word does.
        int valueStart = word.startsWith("-") ? word.indexOf('=') + 1 : 0;
        boolean isOption = word.startsWith("-") && valueStart == 0;
        String placeholder = word.substring(0, valueStart) + (isOption ? "--" : "") + "__cursor__";
        List<String> arguments = Arguments.normalized(
                Stream.concat(before.stream(), Stream.of(placeholder)).toList());
        if (arguments.isEmpty() || (arguments.getFirst().equals(placeholder) && word.startsWith("-"))) {
            // The options that may precede a command are those of mesh.
            List<String> inMesh =
                    Stream.concat(Stream.of("mesh"), before.stream()).toList();
            Answer answer = answer(inMesh, word);
            Stream<String> version = isOption ? Stream.of("-V", "--version") : Stream.empty();
            return Answer.of(answer.prefix(), Stream.concat(answer.candidates().stream(), version), answer.fallback());
        }
        CommandLine line = parse(arguments);
        CommandSpec command = line.getCommandSpec();
        String previous = valueStart > 0 ? word.substring(0, valueStart - 1) : before.isEmpty() ? "" : before.getLast();
        Optional<ArgSpec> argument = line.getParseResult().matchedArgs().stream()
                .filter(each -> each.originalStringValues().stream().anyMatch(value -> value.endsWith("__cursor__")))
                .findFirst()
                // The parser does not keep a value that it cannot convert, as for a boolean.
                .or(() -> Optional.ofNullable(command.optionsMap().get(previous))
                        .filter(option -> option.arity().min() > 0));
        if (argument.isPresent() && (!isOption || arguments.contains("--"))) {
            return values(command, argument.get(), word.substring(valueStart));
        }
        boolean isServer = command.name().equals("server");
        if (isServer ? before.contains("run") : Program.ALL.stream().anyMatch(each -> isRunBy(each, command))) {
            // The model does not have the arguments of other programs.
            return Answer.of(word, Stream.empty(), Fallback.FILES);
        }
        Stream<String> names = isOption
                ? command.options().stream().filter(each -> !each.hidden()).flatMap(each -> Stream.of(each.names()))
                : line.getUnmatchedArguments().indexOf(placeholder) == 0
                        ? Stream.concat(subcommands(command), isServer ? Stream.of("run") : Stream.empty())
                        : Stream.empty();
        return Answer.of(word, names, Fallback.NONE);
    }

    private static boolean isRunBy(Program program, CommandSpec command) {
        return command.qualifiedName().equals("omnirelay " + program.name());
    }

    private static Stream<String> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .map(CommandSpec::name);
    }

    /** Returns the innermost command. The line is not finished, so its errors are ignored. */
    private CommandLine parse(List<String> arguments) {
        CommandLine root = Main.commandLine(arguments, streams);
        ignoreErrors(root);
        return root.parseArgs(arguments.toArray(String[]::new))
                .asCommandLineList()
                .getLast();
    }

    private static void ignoreErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(ShellCompletion::ignoreErrors);
    }

    private Answer values(CommandSpec command, ArgSpec argument, String value) {
        int start = argument.splitRegex().equals(",") ? value.lastIndexOf(',') + 1 : 0;
        String prefix = value.substring(start);
        List<String> chosen = List.of(value.substring(0, start).split(","));
        Stream<String> values = Stream.concat(fixedValues(argument), names(command, argument, prefix).stream());
        return Answer.of(prefix, values.filter(each -> !chosen.contains(each)), fallback(argument));
    }

    /** Returns the values that the argument's declaration, its label or its help text lists. */
    static Stream<String> fixedValues(ArgSpec argument) {
        if (argument.completionCandidates() != null) {
            return StreamSupport.stream(argument.completionCandidates().spliterator(), false);
        }
        if (argument.paramLabel().matches("[a-z|]+")) {
            return Stream.of(argument.paramLabel().split("\\|"));
        }
        Matcher list =
                LISTED_VALUES.matcher(String.join(" ", argument.description()).replaceAll(" \\(.*?\\)", ""));
        // The user fills in a placeholder, as in at-least:REVISION.
        return list.lookingAt()
                ? Stream.of(list.group(1).split(", | or ")).map(each -> each.replaceFirst("[A-Z]+$", ""))
                : Stream.empty();
    }

    static Fallback fallback(ArgSpec argument) {
        String label = argument.paramLabel();
        if (label.equals("DIR")) {
            return Fallback.DIRECTORIES;
        }
        return label.contains("FILE") || label.startsWith("COMMAND") || argument.auxiliaryTypes()[0] == Path.class
                ? Fallback.FILES
                : Fallback.NONE;
    }

    private Collection<String> names(CommandSpec command, ArgSpec argument, String prefix) {
        if (takesContext(command, argument)) {
            return NamedContexts.of(streams).all().keySet();
        }
        Optional<MeshCommand> mesh = MeshCommand.above(command);
        Optional<NameSource> source = mesh.flatMap(_ -> NameSource.of(command, argument));
        if (source.isEmpty()) {
            return List.of();
        }
        headStart.await();
        try (Session session = Session.open(mesh.orElseThrow().global(), streams, timeLimit)) {
            return source.get().startingWith(prefix, new NameLookup(session, timeLimit));
        }
    }

    private static boolean takesContext(CommandSpec command, ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? option.longestName().equals("--context")
                : command.parent().userObject() instanceof ContextCommand
                        && !command.name().equals("create");
    }
}
