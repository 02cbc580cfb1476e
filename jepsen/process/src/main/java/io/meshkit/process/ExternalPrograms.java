package io.meshkit.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs an external program to completion, with a timeout, and collects its output. Test tools use it for system
 * commands such as {@code ip} and {@code mount}. Thread-safe.
 */
public final class ExternalPrograms {
    public static final String NO_INPUT = "";

    /** The time after which a system command is considered hung. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration STOP_GRACE = Duration.ofSeconds(10);

    private ExternalPrograms() {}

    /**
     * The result of running a program.
     *
     * @param exitCode -1 if it could not be started or timed out
     * @param output its standard output and standard error, interleaved
     */
    public record Outcome(int exitCode, String output) {
        public boolean succeeded() {
            return exitCode == 0;
        }

        String outputOrThrow(String command) throws IOException {
            if (!succeeded()) {
                throw new IOException(command + " failed with exit code " + exitCode + ": " + output.strip());
            }
            return output;
        }
    }

    /** Runs a command that must succeed, and returns its output. */
    public static String run(String... command) throws IOException {
        return run(List.of(command), NO_INPUT);
    }

    /**
     * Runs a command that must succeed, and returns its output.
     *
     * @param input the text for its standard input
     * @throws IOException with the output, if the command failed
     */
    public static String run(List<String> command, String input) throws IOException {
        return tryRun(command, input).outputOrThrow(String.join(" ", command));
    }

    /** Runs a command that may fail or not be installed. */
    public static Outcome tryRun(List<String> command, String input) throws InterruptedIOException {
        return tryRun(new ProcessBuilder(command), input, DEFAULT_TIMEOUT);
    }

    /** Runs a program that may fail or not be installed, and stops it when the timeout has passed. */
    public static Outcome tryRun(ProcessBuilder program, String input, Duration timeout) throws InterruptedIOException {
        Path stdinFile = null;
        Path outputFile = null;
        Process process = null;
        try {
            // Use files instead of pipes: if the program leaves a child running, reading a pipe would block until the
            // child exits.
            stdinFile = Files.writeString(Files.createTempFile("meshkit-", ".in"), input);
            outputFile = Files.createTempFile("meshkit-", ".out");
            process = program.redirectInput(stdinFile.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(outputFile.toFile())
                    .start();
            if (process.waitFor(timeout)) {
                return new Outcome(process.exitValue(), read(outputFile));
            }
            var unused = new BackgroundProcess(process, outputFile).stop(STOP_GRACE);
            return new Outcome(-1, "did not end within " + timeout.toSeconds() + " s\n" + read(outputFile));
        } catch (IOException e) {
            return new Outcome(-1, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while waiting for " + program.command().getFirst());
        } finally {
            if (process != null) {
                process.destroy();
            }
            delete(stdinFile);
            delete(outputFile);
        }
    }

    /** Reads the file as UTF-8. Unlike {@link Files#readString}, this accepts malformed text. */
    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static void delete(@Nullable Path file) {
        if (file != null && !file.toFile().delete()) {
            file.toFile().deleteOnExit();
        }
    }
}
