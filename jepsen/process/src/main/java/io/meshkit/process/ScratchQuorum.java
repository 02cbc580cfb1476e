package io.meshkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A throwaway local cluster of registry nodes (a quorum) for tests and benchmarks, started with {@code omnirelay quorum
 * up}. The nodes outlive that command, so this class stops them when it is closed or this process exits. A watchdog
 * process does so even after a SIGKILL. Not thread-safe.
 */
public final class ScratchQuorum implements AutoCloseable {
    private static final int LOG_TAIL_LINES = 30;

    private final Omnirelay omnirelay;
    private final Path directory;
    private final Path log;
    private final Cleanup cleanup;
    private @Nullable BackgroundProcess upProcess;
    private @Nullable Process watchdog;
    private boolean closed;

    private ScratchQuorum(Omnirelay omnirelay, Path directory, Path logs, boolean temporary) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        this.omnirelay = omnirelay.withStateDirectory(this.directory.resolve("state"));
        this.log = Files.createDirectories(logs).resolve("quorum-up.log");
        this.cleanup = new Cleanup("scratch-quorum", () -> {
            stop();
            if (temporary) {
                deleteAllButLogs(logs);
            }
        });
    }

    /** Returns a quorum, not yet started, whose files remain in this directory afterwards. */
    public static ScratchQuorum inDirectory(Path directory, Omnirelay omnirelay) throws IOException {
        return new ScratchQuorum(omnirelay, directory, directory, false);
    }

    /** Returns a quorum in a temporary directory. Only its logs are kept, so that its keys stay out of CI artifacts. */
    public static ScratchQuorum temporary(Path logs, Omnirelay omnirelay) throws IOException {
        return new ScratchQuorum(omnirelay, Files.createTempDirectory("meshkit-scratch-"), logs, true);
    }

    /** Returns the directory that is passed as {@code --data}. */
    public Path dataDirectory() {
        return directory.resolve("quorum");
    }

    /** Returns the {@code client.yaml} with the endpoints and credentials for clients. */
    public Path clientConfigFile() {
        return dataDirectory().resolve("client.yaml");
    }

    /**
     * Creates the quorum unless it exists, starts its nodes and waits until they are ready.
     *
     * @param options additional options for {@code quorum up}
     * @throws IOException with the tail of the command's output, if it failed
     */
    public void up(String... options) throws IOException, InterruptedException {
        BackgroundProcess command = beginUp(options);
        if (!command.awaitExit(Omnirelay.COMMAND_TIMEOUT) || command.exitCode() != 0) {
            throw new IOException("the quorum did not start; see " + log + ":\n" + command.lastLines(LOG_TAIL_LINES));
        }
    }

    private synchronized BackgroundProcess beginUp(String... options) throws IOException {
        if (closed) {
            throw new IOException("the quorum in " + directory + " is closed");
        }
        if (watchdog == null) {
            // The watchdog is a shell that blocks on its standard input and then runs "quorum down". That input is
            // closed when this process exits, even by SIGKILL, which runs no shutdown hook.
            ProcessBuilder downCommand = omnirelay.builder(quorumArguments("down"));
            List<String> shell = List.of("sh", "-c", "read line; exec \"$@\"", "sh");
            watchdog = downCommand
                    .command(Stream.concat(shell.stream(), downCommand.command().stream())
                            .toList())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        }
        upProcess = omnirelay.start(log, quorumArguments("up", options));
        return upProcess;
    }

    /** Stops the nodes, and keeps their data. */
    public synchronized void down() throws IOException {
        var unused = omnirelay.run(quorumArguments("down"));
        upProcess = null;
    }

    private String[] quorumArguments(String command, String... options) {
        return Stream.concat(Stream.of("quorum", command, "--data=" + dataDirectory()), Stream.of(options))
                .toArray(String[]::new);
    }

    private synchronized void stop() throws IOException, InterruptedException {
        closed = true;
        if (upProcess != null) {
            // Stops "quorum up" first, or it could start a node that "quorum down" has already found not running.
            var unused = upProcess.stop(Duration.ofSeconds(5));
            // This fails if "quorum up" has not created the quorum, and then there is nothing to stop.
            var unusedOutcome = omnirelay.tryRun(quorumArguments("down"));
        }
        if (watchdog != null) {
            watchdog.destroyForcibly().waitFor();
        }
    }

    private void deleteAllButLogs(Path logs) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (file.endsWith("console.log")) {
                    Path savedLog =
                            logs.resolve(dataDirectory().relativize(file).getName(0) + ".log");
                    Files.move(file, savedLog, StandardCopyOption.REPLACE_EXISTING);
                } else {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() {
        cleanup.close();
    }
}
