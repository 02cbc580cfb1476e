package io.meshkit.bench;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.bench.micro.MicroCommand;
import io.meshkit.bench.run.DetectionCommand;
import io.meshkit.bench.run.EverydayCommand;
import io.meshkit.bench.run.GrowthCommand;
import io.meshkit.bench.run.ReleaseBenchmarkCommand;
import io.meshkit.bench.run.RunBenchmarkCommand;
import java.io.PrintWriter;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Entry point of {@code omnirelay bench}, whose subcommands benchmark a quorum (a cluster of registry nodes). */
@Command(
        name = "omnirelay bench",
        description = "Measures a quorum.",
        mixinStandardHelpOptions = true,
        subcommands = {
            RunBenchmarkCommand.class,
            GrowthCommand.class,
            ReleaseBenchmarkCommand.class,
            DetectionCommand.class,
            EverydayCommand.class,
            MicroCommand.class
        })
public final class Main {
    /** A strong reference, because a logger that is garbage-collected loses its level. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

    private Main() {}

    public static void main(String[] args) {
        GRPC_LOGGER.setLevel(Level.OFF);
        // Silences the libraries' logging unless the user has chosen an SLF4J provider.
        if (System.getProperty("slf4j.provider") == null) {
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        }
        System.exit(run(args));
    }

    /** Runs the command and returns its exit code, as defined by {@link ErrorCode#exitCode()}. */
    static int run(String... args) {
        CommandLine command = commandLine();
        if (args.length == 0) {
            command.usage(command.getOut());
            return 0;
        }
        return command.execute(args);
    }

    static CommandLine commandLine() {
        CommandLine command = new CommandLine(new Main());
        command.setCaseInsensitiveEnumValuesAllowed(true);
        command.setParameterExceptionHandler((e, args) -> reportUsageError(e));
        command.setExecutionExceptionHandler((e, failedCommand, parseResult) -> {
            if (e instanceof RegistryException registryError) {
                failedCommand.getErr().println("error: " + registryError.getMessage());
                if (!registryError.detail().getHint().isEmpty()) {
                    failedCommand.getErr().println(registryError.detail().getHint());
                }
                return registryError.code().exitCode();
            }
            failedCommand.getErr().println("error: " + e);
            return ErrorCode.INTERNAL.exitCode();
        });
        return command;
    }

    private static int reportUsageError(CommandLine.ParameterException error) {
        CommandLine command = error.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("error: " + error.getMessage());
        CommandLine.UnmatchedArgumentException.printSuggestions(error, err);
        err.println("For usage, run: " + command.getCommandSpec().qualifiedName() + " --help");
        return ErrorCode.INVALID_REQUEST.exitCode();
    }
}
