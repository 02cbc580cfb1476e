package io.meshkit.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs {@code omnirelay}, the registry's command line tool, as a child process for tests and benchmarks. The tool can
 * come from this installation or from another version.
 *
 * @param prefix the command line before the first argument
 * @param environment variables in addition to those of this process
 */
public record Omnirelay(List<String> prefix, Map<String, String> environment) {
    private static final String MAIN_CLASS = "io.omnirelay.cli.Main";

    /** The time after which a command is considered hung. */
    static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(9);

    public Omnirelay {
        prefix = List.copyOf(prefix);
        environment = Map.copyOf(environment);
    }

    /**
     * Returns the tool of this process's installation. The nodes that it starts use that installation's ahead-of-time
     * (AOT) caches, which shorten JVM startup.
     */
    public static Omnirelay ofThisInstallation() {
        List<String> pathProperties = Stream.of("omnirelay.home", "omnirelay.aot")
                .filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
        return new Omnirelay(Jvm.command(pathProperties, Jvm.CLASS_PATH, MAIN_CLASS, List.of()), Map.of());
    }

    /** Returns the tool on this class path, which may belong to another version. */
    public static Omnirelay onClassPath(String classPath) {
        return new Omnirelay(Jvm.command(List.of(), classPath, MAIN_CLASS, List.of()), Map.of());
    }

    /** Returns the launcher script of the installation in this directory, run on this process's Java runtime. */
    public static Omnirelay launcherIn(Path distribution) {
        return new Omnirelay(
                List.of(distribution.toAbsolutePath().resolve("bin/omnirelay").toString()),
                Map.of("OMNIRELAY_JAVA_HOME", System.getProperty("java.home")));
    }

    /** Returns a copy with its own state directory, so that it does not affect the user's default cluster. */
    public Omnirelay withStateDirectory(Path directory) {
        return with("OMNIRELAY_STATE_DIR", directory.toString());
    }

    /** Returns a copy with this environment variable. */
    public Omnirelay with(String variable, String value) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put(variable, value);
        return new Omnirelay(prefix, variables);
    }

    /**
     * Runs a command that must succeed, and returns its output.
     *
     * @throws IOException with the output, if the command failed
     */
    public String run(String... arguments) throws IOException {
        return tryRun(arguments).outputOrThrow("omnirelay " + String.join(" ", arguments));
    }

    /** Runs a command that may fail. */
    public ExternalPrograms.Outcome tryRun(String... arguments) throws InterruptedIOException {
        return ExternalPrograms.tryRun(builder(arguments), ExternalPrograms.NO_INPUT, COMMAND_TIMEOUT);
    }

    /** Starts a command in the background, and appends its output to a file. */
    public BackgroundProcess start(Path outputFile, String... arguments) throws IOException {
        return BackgroundProcess.start(
                new BackgroundProcess.Spec(command(arguments), Path.of("").toAbsolutePath(), outputFile, environment));
    }

    ProcessBuilder builder(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder().command(command(arguments));
        builder.environment().putAll(environment);
        return builder;
    }

    private List<String> command(String... arguments) {
        return Stream.concat(prefix.stream(), Stream.of(arguments)).toList();
    }
}
