package io.meshkit.server.process;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Jvm;
import io.meshkit.process.Omnirelay;
import io.meshkit.server.RegistryServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One server in a JVM of its own, whose output goes to a file. */
public final class ServerProcess implements TestNode {
    private static final Duration END_LIMIT = Duration.ofSeconds(120);

    /** A distribution of the same code to start instead of the test's class path. Its AOT cache halves the cost of a start. */
    private static final String DISTRIBUTION = System.getProperty("server.distribution", "");

    private final BackgroundProcess process;
    private final Path output;

    private ServerProcess(BackgroundProcess process, Path output) {
        this.process = process;
        this.output = output;
    }

    /** Starts a server with this configuration file. */
    public static ServerProcess start(Path config, String... arguments) throws IOException {
        return start(Map.of(), config, arguments);
    }

    /** The same, with additional environment variables. */
    public static ServerProcess start(Map<String, String> environment, Path config, String... arguments)
            throws IOException {
        Path output = Files.createTempFile(config.toAbsolutePath().getParent(), "output-", ".txt");
        List<String> words = new ArrayList<>(List.of("--config", config.toString()));
        words.addAll(List.of(arguments));
        Map<String, String> variables = new HashMap<>(environment);
        List<String> command = new ArrayList<>();
        if (DISTRIBUTION.isEmpty()) {
            command.addAll(TestJvm.command(entry -> true, RegistryServer.class, words));
        } else {
            Omnirelay launcher = Omnirelay.launcherIn(Path.of(DISTRIBUTION));
            command.addAll(launcher.prefix());
            command.addAll(List.of("server", "run"));
            command.addAll(words);
            variables.putAll(launcher.environment());
            variables.put(
                    "OMNIRELAY_SERVER_JAVA_OPTS",
                    String.join(" ", Jvm.SHORT_LIVED_FLAGS) + " " + String.join(" ", TestJvm.FLAGS));
        }
        return new ServerProcess(
                BackgroundProcess.start(
                        new BackgroundProcess.Spec(command, Path.of("").toAbsolutePath(), output, variables)),
                output);
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    /** kill -9: no shutdown hook runs, nothing is flushed. */
    public void kill() throws InterruptedException {
        process.beginKill();
        exitStatus(END_LIMIT.toSeconds());
    }

    /** SIGSTOP: the process stands still, and its connections stay open. */
    public void pause() throws IOException, InterruptedException {
        if (!process.pause()) {
            throw new AssertionError("the server does not stand still");
        }
    }

    /** SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        process.resume();
    }

    /** SIGTERM. */
    public int terminate() throws InterruptedException {
        process.beginStop();
        return exitStatus(END_LIMIT.toSeconds());
    }

    /** Waits for the end. */
    public int exitStatus(long seconds) throws InterruptedException {
        if (!process.awaitExit(Duration.ofSeconds(seconds))) {
            throw new AssertionError("the server still runs after " + seconds + " s:\n" + output());
        }
        return process.exitCode();
    }

    /** What it has printed so far. */
    @Override
    public String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return "no output: " + e;
        }
    }

    @Override
    public void close() throws InterruptedException {
        if (process.isAlive()) {
            kill();
        }
    }
}
