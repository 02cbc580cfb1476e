package io.omnirelay.cli;

import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A subcommand of {@code omnirelay} that runs in a child JVM: the server, or a test tool (see {@link Tool}). The child
 * inherits standard input and output, and is stopped when this process is. All programs are listed here, so that help
 * and completion are the same whether or not they are installed.
 *
 * @param name the subcommand, for example {@code server}
 * @param description the text for the help
 * @param optionsVariable the environment variable with extra JVM flags for the child
 */
public record Program(String name, String description, String optionsVariable) {
    private static final long GRACE_SECONDS = 30;

    /** The tools that start registry nodes themselves, using the JVM flags in {@link #SERVER_AOT_FLAGS_PROPERTY}. */
    private static final Set<String> NODE_STARTING_TOOLS = Set.of("jepsen", "chaos");

    private static final String SERVER_AOT_FLAGS_PROPERTY = "-Domnirelay.server.cache=";

    public static final List<Program> ALL = List.of(
            new Program(
                    "server",
                    "Runs one node of the registry in the foreground: server run --config FILE.",
                    "OMNIRELAY_SERVER_JAVA_OPTS"),
            new Program(
                    "jepsen",
                    "Injects faults into a quorum and checks its consistency guarantees.",
                    "OMNIRELAY_JEPSEN_JAVA_OPTS"),
            new Program(
                    "chaos",
                    "Runs fault scenarios and checks the results against their objectives.",
                    "OMNIRELAY_CHAOS_JAVA_OPTS"),
            new Program("bench", "Benchmarks a quorum, alone or against other systems.", "OMNIRELAY_BENCH_JAVA_OPTS"));

    /**
     * Runs the program and returns its exit code, or 130 (as for SIGINT) if this thread is interrupted.
     *
     * @param arguments those after the subcommand's name; for the server, a leading {@code run} is optional
     */
    int run(List<String> arguments, Streams streams) throws IOException {
        streams.flush();
        Process process = new ProcessBuilder(command(Installation.ofProcess(), arguments, streams.environment()))
                .inheritIO()
                .start();
        Thread shutdownHook = new Thread(() -> stop(process), "stop-" + name);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            stop(process);
            Thread.currentThread().interrupt();
            return 130;
        }
    }

    /** Builds the command line. A program that starts nodes is passed the JVM flags of the server's AOT cache. */
    List<String> command(Installation installation, List<String> arguments, Map<String, String> environment) {
        List<String> flags = new ArrayList<>(installation.pathProperties());
        if (name.equals("server")) {
            List<String> options = arguments.indexOf("run") == 0 ? arguments.subList(1, arguments.size()) : arguments;
            return installation
                    .requireServer()
                    .command(Installation.SERVER, options, flags, optionsVariable, environment);
        }
        if (NODE_STARTING_TOOLS.contains(name)) {
            installation
                    .aotCache(Installation.SERVER)
                    .ifPresent(cache ->
                            flags.add(SERVER_AOT_FLAGS_PROPERTY + String.join("\n", cache.flags(environment))));
        }
        // Test tools run through ToolMain, with their own jars added to the class path.
        List<String> toolArguments =
                Stream.concat(Stream.of(name), arguments.stream()).toList();
        return installation
                .withTools()
                .command(ToolMain.class.getName(), toolArguments, flags, optionsVariable, environment);
    }

    private static void stop(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
