package io.omnirelay.cli;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.console.ConsoleCommand;
import io.omnirelay.cli.context.BuildVersion;
import io.omnirelay.cli.context.ContextCommand;
import io.omnirelay.cli.context.LoginCommand;
import io.omnirelay.cli.context.LogoutCommand;
import io.omnirelay.cli.context.VersionCommand;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.records.NameSuggestion;
import io.omnirelay.cli.mesh.records.SharedVerbs;
import io.omnirelay.cli.output.ErrorPrinter;
import io.omnirelay.cli.output.FailureRecordingStream;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.platform.Platform;
import io.omnirelay.cli.probe.ProbeCommand;
import io.omnirelay.cli.quorum.DoctorCommand;
import io.omnirelay.cli.quorum.QuorumCommand;
import io.omnirelay.cli.quorum.TopCommand;
import io.omnirelay.cli.server.ServerCommand;
import io.omnirelay.cli.startup.HeadStart;
import io.omnirelay.cli.startup.HelpPageWriter;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.client.LastConnection;
import io.omnirelay.transport.json.Suggestions;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of the {@code omnirelay} command line. It builds the picocli command tree, runs the selected command,
 * and turns failures into messages and exit codes. The server and the test tools are not picocli commands, but run as
 * child processes (see {@link Program}).
 */
@Command(
        name = "omnirelay",
        versionProvider = BuildVersion.class,
        description = {
            "Runs and operates a MeshKit Registry.",
            "A quorum is the group of nodes that runs the registry. The mesh is what the registry stores: your"
                    + " services, their configuration, shards and locks. Add --help to a command to see its examples."
        },
        addMethodSubcommands = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Done.",
            "1:A comparison found differences, or a check found problems.",
            "2:The command or the request is invalid.",
            "3:Not authenticated, or not allowed.",
            "4:Not found.",
            "5:Already exists.",
            "6:The current state does not allow the operation.",
            "7:The requested revision has been compacted.",
            "8:A limit was exceeded, or the server is overloaded.",
            "9:No leader or no quorum; nothing was changed.",
            "10:The change may have been applied; retry with the same --request-id.",
            "11:Internal error: corrupt data, a bug, too little memory, or Java cannot start.",
            "12:The provider at which you sign in does not answer."
        })
public final class Main implements HelpPageWriter {
    private static final int USAGE_WIDTH = 100;
    private static final int OPTION_REPEATS_MAX = 2_000;

    private static final String DEBUG_HINT = "Set OMNIRELAY_DEBUG=1 to see the stack trace.";

    /** The commands for which corrupt data is the result that they look for, and not a failure. */
    private static final Set<String> DAMAGE_CHECKS =
            Set.of("mesh audit verify", "mesh backup status", "mesh backup verify");

    private static Map<Class<?>, List<Class<?>>> children() {
        Map<Class<?>, List<Class<?>>> children = new HashMap<>(MeshSubcommands.NESTED_COMMANDS);
        children.put(
                Main.class,
                List.of(
                        QuorumCommand.class,
                        MeshCommand.class,
                        TopCommand.class,
                        DoctorCommand.class,
                        ProbeCommand.class,
                        ConsoleCommand.class,
                        ContextCommand.class,
                        LoginCommand.class,
                        LogoutCommand.class,
                        VersionCommand.class,
                        CompletionCommand.class,
                        ServerCommand.class));
        children.put(MeshCommand.class, MeshSubcommands.COMMANDS);
        children.put(QuorumCommand.class, QuorumCommand.COMMANDS);
        return children;
    }

    /** A holder class, because initializing java.util.logging is slow. */
    private static final class LibraryLogs {
        /** Strong references, so that the loggers are not garbage-collected and their levels lost. */
        static final List<Logger> ALL = List.of(Logger.getLogger("io.grpc"), Logger.getLogger("io.netty"));
    }

    private Main() {}

    @Override
    public void writeHelpPages(Path directory) throws IOException {
        HelpPages.write(directory);
    }

    /** Runs the command line and exits with its code. */
    public static void main(String[] args) {
        Crashes.install(failure -> printCrash(failure, args));
        List<String> arguments = Arguments.normalized(Arrays.asList(args));
        FailureRecordingStream out = new FailureRecordingStream(new FileOutputStream(FileDescriptor.out));
        Streams streams = Streams.ofProcess(out);
        // HeadStart initializes slow libraries in the background while the arguments are parsed.
        int exitCode = run(args, streams, HeadStart.start(arguments, () -> silenceLibraryLogs(streams)));
        streams.flush();
        String writeError = out.lossReason();
        if (writeError != null && exitCode == 0) {
            ErrorDetail detail = internal(
                    "the output could not be written: " + writeError,
                    "The command took effect, but part of its output is lost. Check the file or the program that"
                            + " receives it.");
            exitCode = ErrorPrinter.print(detail, isJson(arguments), streams);
        }
        streams.flush();
        // Finish closing the connection to the registry before the JVM halts.
        LastConnection.end();
        // System.exit would first search every jar for a logger, and no shutdown hook has work left.
        Runtime.getRuntime().halt(exitCode);
    }

    /** Uses new streams, because the thread that failed may hold the lock of the command's own. */
    private static void printCrash(Throwable failure, String[] args) {
        Streams streams = Streams.ofProcess();
        if (isDebug(streams)) {
            failure.printStackTrace(streams.err());
        }
        int unused = ErrorPrinter.print(unexpected(failure), isJson(Arrays.asList(args)), streams);
    }

    /** Silences the logs of libraries: they would mix with the output that people and programs read. */
    public static void silenceLibraryLogs(Streams streams) {
        if (isDebug(streams)) {
            return;
        }
        if (System.getProperty("slf4j.provider") == null) {
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        }
        LibraryLogs.ALL.forEach(logger -> logger.setLevel(Level.OFF));
    }

    private static boolean isDebug(Streams streams) {
        return "1".equals(streams.environment().get("OMNIRELAY_DEBUG"));
    }

    /**
     * Runs one command.
     *
     * @return the exit code; see {@link ErrorCode#exitCode()}
     */
    public static int run(String[] args, Streams streams) {
        return run(args, streams, HeadStart.none());
    }

    public static int run(String[] args, Streams originalStreams, HeadStart headStart) {
        List<String> arguments = Arguments.normalized(Arrays.asList(args));
        if (arguments.size() >= 2 && arguments.subList(0, 2).equals(ShellCompletion.COMMAND)) {
            return ShellCompletion.run(arguments.subList(2, arguments.size()), originalStreams, headStart);
        }
        Streams streams = CommonOptions.adaptStreams(originalStreams, Arguments.beforeSeparator(arguments));
        for (Program program : Program.ALL) {
            if (!arguments.isEmpty() && arguments.get(0).equals(program.name()) && !isServerQuery(arguments)) {
                return run(program, arguments.subList(1, arguments.size()), streams);
            }
        }
        CommandLine commandLine = commandLine(arguments, streams);
        headStart.await();
        if (arguments.isEmpty()) {
            // Without arguments, print the help.
            commandLine.usage(commandLine.getOut());
            commandLine.getOut().flush();
            return 0;
        }
        return execute(commandLine, arguments, streams);
    }

    /** Replaces picocli's own method, which answers an unexpected exception with a stack trace and the exit code 1. */
    private static int execute(CommandLine root, List<String> arguments, Streams streams) {
        String[] args = arguments.toArray(String[]::new);
        try {
            refuseEndlessLists(root, arguments);
            ParseResult parseResult = root.parseArgs(args);
            refuseUnknownSubcommand(parseResult);
            checkBeforeRunning(parseResult, streams);
            return new CommandLine.RunLast().execute(parseResult);
        } catch (ParameterException e) {
            return printUsageError(e, args, streams);
        } catch (ExecutionException e) {
            Exception failure = e.getCause() instanceof Exception cause ? cause : e;
            return printFailure(failure, e.getCommandLine().getCommandSpec(), isJson(arguments), streams);
        }
    }

    /** The parser's time grows with the square of the options, and no request has room for so many. */
    private static void refuseEndlessLists(CommandLine root, List<String> arguments) {
        Map<String, Integer> counts = new HashMap<>();
        for (String argument : Arguments.beforeSeparator(arguments)) {
            String option = argument.split("=", 2)[0];
            if (option.startsWith("--") && counts.merge(option, 1, Integer::sum) > OPTION_REPEATS_MAX) {
                throw new ParameterException(
                        root,
                        option + " is given more than " + OPTION_REPEATS_MAX + " times, which no request can hold");
            }
        }
    }

    /** With --help, picocli ignores what it does not know, and would show the help of the parent. */
    private static void refuseUnknownSubcommand(ParseResult parseResult) {
        for (CommandLine command : parseResult.asCommandLineList()) {
            List<String> unmatched = command.getUnmatchedArguments();
            if (!command.getSubcommands().isEmpty()
                    && !unmatched.isEmpty()
                    && !unmatched.getFirst().startsWith("-")) {
                throw new UnmatchedArgumentException(command, unmatched);
            }
        }
    }

    /** Whether the command queries running nodes, instead of running a node. */
    private static boolean isServerQuery(List<String> arguments) {
        return arguments.get(0).equals("server")
                && arguments.size() > 1
                && ServerCommand.COMMANDS.contains(arguments.get(1));
    }

    private static int run(Program program, List<String> args, Streams streams) {
        try {
            Platform.requireUnix("omnirelay " + program.name());
            return program.run(args, streams);
        } catch (IOException | RegistryException e) {
            return printFailure(e, CommandSpec.create(), false, streams);
        }
    }

    /** Builds a command tree with only the commands that these arguments need. */
    static CommandLine commandLine(List<String> args, Streams streams) {
        return commandLine(CommandTree.forArguments(factory(streams), children(), args), streams);
    }

    /** Builds the complete command tree. */
    public static CommandLine wholeCommandLine(Streams streams) {
        return commandLine(CommandTree.whole(factory(streams), children()), streams);
    }

    private static IFactory factory(Streams streams) {
        IFactory defaultFactory = CommandLine.defaultFactory();
        return new IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                if (type == MeshCommand.class) {
                    return type.cast(new MeshCommand(streams));
                }
                if (type == QuorumCommand.class) {
                    return type.cast(new QuorumCommand(streams));
                }
                if (type == ConsoleCommand.class) {
                    return type.cast(new ConsoleCommand(streams));
                }
                if (type == LoginCommand.class) {
                    return type.cast(new LoginCommand(streams));
                }
                if (type == LogoutCommand.class) {
                    return type.cast(new LogoutCommand(streams));
                }
                if (type == ServerCommand.class) {
                    return type.cast(new ServerCommand(streams));
                }
                if (type == ProbeCommand.class) {
                    return type.cast(new ProbeCommand(streams));
                }
                if (type == TopCommand.class) {
                    return type.cast(new TopCommand(streams));
                }
                if (type == DoctorCommand.class) {
                    return type.cast(new DoctorCommand(streams));
                }
                if (type == CompletionCommand.class) {
                    return type.cast(new CompletionCommand(streams));
                }
                if (type == ContextCommand.class) {
                    return type.cast(new ContextCommand(streams));
                }
                if (type == VersionCommand.class) {
                    return type.cast(new VersionCommand(streams));
                }
                return defaultFactory.create(type);
            }
        };
    }

    private static CommandLine commandLine(CommandTree tree, Streams streams) {
        CommandLine root = new CommandLine(new Main());
        tree.addBelow(root, Main.class);
        // List the external programs for help and suggestions, unless the tree holds only the command to run.
        for (Program program : root.getSubcommands().size() == 1 ? List.<Program>of() : Program.ALL) {
            if (root.getSubcommands().containsKey(program.name())) {
                continue;
            }
            CommandSpec stub = CommandSpec.create().name(program.name());
            stub.usageMessage().description(program.description());
            root.addSubcommand(program.name(), stub);
        }
        root.getCommandSpec()
                .addOption(OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("Print the version.")
                        .build());
        CommonOptions.addTo(root);
        HelpText.arrange(root);
        root.setOut(writer(streams.out()));
        root.setErr(writer(streams.err()));
        root.setColorScheme(CommandLine.Help.defaultColorScheme(streams.supportsColour() ? Ansi.ON : Ansi.OFF));
        root.setUsageHelpWidth(USAGE_WIDTH);
        root.setAbbreviatedOptionsAllowed(false);
        // An argument is plain text: @oncall is a name, not a file.
        root.setExpandAtFiles(false);
        root.setAllowOptionsAsOptionParameters(true);
        root.setAllowSubcommandsAsOptionParameters(true);
        return root;
    }

    private static void checkBeforeRunning(ParseResult parseResult, Streams streams) {
        try {
            UnixCommands.check(parseResult);
            EmptyValues.check(parseResult);
            CommonOptions.check(parseResult, streams);
        } catch (RegistryException e) {
            // The hints of an error depend on the command.
            throw new ExecutionException(parseResult.asCommandLineList().getLast(), String.valueOf(e.getMessage()), e);
        }
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(stream, true, StandardCharsets.UTF_8);
    }

    static boolean isJson(List<String> allArguments) {
        List<String> args = Arguments.beforeSeparator(allArguments);
        int output = args.indexOf("--output");
        return args.contains("--json")
                || args.contains("--output=json")
                || (output >= 0
                        && output + 1 < args.size()
                        && args.get(output + 1).equals("json"));
    }

    private static int printUsageError(ParameterException e, String[] args, Streams streams) {
        StringBuilder hint = new StringBuilder();
        if (e instanceof UnmatchedArgumentException unmatched) {
            List<String> suggestions = suggestions(unmatched);
            if (!unmatched.isUnknownOption()
                    && !e.getCommandLine().getSubcommands().isEmpty()) {
                suggestCommand(unmatched, args, streams).ifPresent(hint::append);
            } else if (!suggestions.isEmpty()) {
                hint.append("Did you mean ")
                        .append(String.join(", or ", suggestions))
                        .append("? ");
            } else if (unmatched.isUnknownOption()) {
                hint.append(suggestOption(unmatched));
            }
        }
        ErrorDetail detail = usage(e, hint.toString());
        return ErrorPrinter.print(detail, isJson(Arrays.asList(args)), streams);
    }

    /** Prefers an option with the same meaning to those that only begin alike. */
    private static List<String> suggestions(UnmatchedArgumentException e) {
        String synonym = Map.of("--verb", "--rpc", "--version", "--to-version", "--ending-within", "--expiring-within")
                .get(e.getUnmatched().getFirst().split("=", -1)[0]);
        return synonym != null && e.getCommandLine().getCommandSpec().findOption(synonym) != null
                ? List.of(synonym)
                : e.getSuggestions();
    }

    private static Optional<String> suggestCommand(UnmatchedArgumentException e, String[] args, Streams streams) {
        List<List<String>> paths =
                new ArrayList<>(CommandTree.whole(factory(streams), children()).paths(Main.class));
        Program.ALL.forEach(program -> paths.add(List.of(program.name())));
        return new CommandGuess(paths).hint(e, Arrays.asList(args));
    }

    /** Returns a sentence that suggests the closest option, or an empty string. */
    private static String suggestOption(UnmatchedArgumentException unmatched) {
        return Suggestions.closest(
                        unmatched.getUnmatched().get(0),
                        unmatched.getCommandLine().getCommandSpec().optionsMap().keySet())
                .map(option -> "Did you mean " + option + "? ")
                .orElse("");
    }

    /** Prints an exception that a command threw, and returns the exit code for it. */
    public static int printFailure(Exception e, CommandSpec command, boolean json, Streams streams) {
        if (isDebug(streams)) {
            e.printStackTrace(streams.err());
        }
        if (e.getCause() instanceof VirtualMachineError error) {
            return ErrorPrinter.print(unexpected(error), json, streams);
        }
        if (e instanceof RegistryException registryError) {
            ErrorDetail detail = registryError.detail();
            if (!json) {
                detail = NameSuggestion.addTo(registryError, command, streams);
                detail = SharedVerbs.withHintToPut(detail, command);
                detail = OptionNames.replaceFieldWithOption(detail, command);
            }
            int exitCode = ErrorPrinter.print(detail, json, streams);
            boolean isFinding = registryError.code() == ErrorCode.CORRUPTION
                    && DAMAGE_CHECKS.contains(command.qualifiedName().replaceFirst("^\\S+ ", ""));
            return isFinding ? 1 : exitCode;
        }
        IOException ioError = e instanceof IOException ioException
                ? ioException
                : e instanceof UncheckedIOException unchecked ? unchecked.getCause() : null;
        ErrorDetail detail = ioError == null
                ? unexpected(e)
                : internal(
                        "I/O error: " + FileErrors.describe(ioError),
                        "Check the path, its permissions and the free disk space. " + DEBUG_HINT);
        return ErrorPrinter.print(detail, json, streams);
    }

    private static ErrorDetail unexpected(Throwable failure) {
        Throwable cause = failure;
        // Futures and picocli wrap an Error in an exception.
        while (!(cause instanceof Error) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return switch (cause) {
            case OutOfMemoryError e ->
                internal(
                        "the command ran out of memory: " + e.getMessage(),
                        "Give it more, for example with OMNIRELAY_JAVA_OPTS=-Xmx1g, or give it less input at a time.");
            case StackOverflowError e ->
                internal(
                        "the command ran out of stack space",
                        "Give it more, for example with OMNIRELAY_JAVA_OPTS=-Xss8m. " + DEBUG_HINT);
            default ->
                internal(
                        "unexpected error: " + (cause instanceof Error ? cause : failure),
                        "This may be a bug in omnirelay. " + DEBUG_HINT);
        };
    }

    private static ErrorDetail usage(ParameterException error, String suggestion) {
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        return RegistryException.detail(
                        ErrorCode.INVALID_REQUEST,
                        String.valueOf(error.getMessage()),
                        suggestion + "See " + command + " --help")
                .build();
    }

    private static ErrorDetail internal(String message, String hint) {
        return RegistryException.detail(ErrorCode.INTERNAL, message, hint)
                .setApplied(ErrorDetail.Applied.APPLIED_UNSPECIFIED)
                .build();
    }
}
