package io.omnirelay.cli;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.NamedContexts;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.context.ContextCommand;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.records.NameLookup;
import io.omnirelay.cli.mesh.records.NameSource;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.startup.HeadStart;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * {@code omnirelay mesh __complete}, which the completion scripts call: reads a command line up to the cursor from
 * standard input, and prints the names of records or contexts that complete its last word. It prints no errors, because
 * they would disturb the line that the user is typing.
 */
final class NameCompletion {
    /** It follows {@code mesh}, because the launcher runs those commands in the native binary, which starts sooner. */
    static final String COMMAND = "__complete";

    private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

    /** Stands for the word at the cursor while the line is parsed. */
    private static final String CURSOR = "<cursor>";

    /** A shell inserts a completion into the line as it is, so a name must have no character with a special meaning. */
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w./@+-]*");

    private NameCompletion() {}

    static int run(Streams streams, HeadStart headStart) {
        try {
            String line = new String(streams.in().readAllBytes(), StandardCharsets.UTF_8);
            complete(line.replaceFirst("\\r?\\n\\z", ""), streams.silenced(), headStart, TIME_LIMIT)
                    .forEach(streams.out()::println);
            return 0;
        } catch (IOException | UncheckedIOException | ParameterException | RegistryException e) {
            return 0;
        }
    }

    /** Returns the sorted completions for the end of the line, which begins with the program's name. */
    static List<String> complete(String line, Streams streams, HeadStart headStart, Duration timeLimit) {
        List<String> words = new ArrayList<>(TypedWords.split(line, File.separatorChar == '/' ? '\\' : '`'));
        String home = streams.environment().getOrDefault("HOME", "~");
        words.replaceAll(word -> word.startsWith("~/") ? home + word.substring(1) : word);
        String last = words.removeLast();
        if (words.isEmpty()) {
            return List.of();
        }
        int valueStart = last.startsWith("--") ? last.indexOf('=') + 1 : 0;
        String prefix = last.substring(valueStart);
        words.add(last.substring(0, valueStart) + CURSOR);
        CommandLine command = parse(Arguments.normalized(words.subList(1, words.size())), streams);
        headStart.await();
        return command.getParseResult().matchedArgs().stream()
                .filter(argument -> argument.originalStringValues().contains(CURSOR))
                .findFirst()
                .map(argument -> candidates(command.getCommandSpec(), argument, prefix, streams, timeLimit))
                .orElse(List.of())
                .stream()
                .filter(name ->
                        name.startsWith(prefix) && PLAIN_NAME.matcher(name).matches())
                .sorted()
                .toList();
    }

    /** Returns the innermost command. The line is not finished, so its errors are ignored. */
    private static CommandLine parse(List<String> arguments, Streams streams) {
        CommandLine root = Main.commandLine(arguments, streams);
        ignoreErrors(root);
        return root.parseArgs(arguments.toArray(String[]::new))
                .asCommandLineList()
                .getLast();
    }

    private static void ignoreErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(NameCompletion::ignoreErrors);
    }

    private static Collection<String> candidates(
            CommandSpec command, ArgSpec argument, String prefix, Streams streams, Duration timeLimit) {
        if (takesContext(command, argument)) {
            return NamedContexts.of(streams).all().keySet();
        }
        Optional<MeshCommand> mesh = MeshCommand.above(command);
        Optional<NameSource> source = mesh.flatMap(_ -> NameSource.of(command, argument));
        if (source.isEmpty()) {
            return List.of();
        }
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
