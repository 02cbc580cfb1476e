package io.meshkit.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The child process that runs the in-memory server of a {@link TestRegistry}. The server reads commands from its
 * standard input and responds to each with one line. It exits when that input is closed, even if this JVM is killed.
 */
final class ServerProcess implements AutoCloseable {
    private static final String MAIN = "io.meshkit.server.MemoryServer";
    private static final long RESPONSE_TIMEOUT_SECONDS = 120;
    private static final long STOP_TIMEOUT_SECONDS = 10;

    /** Environment variables that are removed, because the tests' JVM flags may not suit the server. */
    private static final List<String> FLAG_VARIABLES =
            List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** JVM flags for a fast start, because tests start the server often and run it briefly. */
    private static final List<String> FLAGS = List.of(
            // By default the JVM logs warnings to standard output, where they would be read as responses.
            "-Xlog:disable",
            "-Xlog:all=warning:stderr",
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            // Avoids a defect of the JDK (JDK-8392044).
            "-XX:-UseBASE64Intrinsics",
            "-Dio.netty.jfr.enabled=false");

    /** The marker that is queued in place of a response when the server's output has ended. */
    private static final String END_OF_OUTPUT = "ended";

    private final Process process;
    private final OutputStream commands;
    private final ErrorOutput errors;
    private final BlockingQueue<String> responses = new ArrayBlockingQueue<>(16);

    /** Whether a caller was interrupted or timed out before its response arrived. */
    private boolean responseAbandoned;

    private ServerProcess(Process process) {
        this.process = process;
        this.commands = process.getOutputStream();
        this.errors = ErrorOutput.read(process.getErrorStream());
        Thread.ofPlatform().name("meshkit-test-registry").daemon().start(this::readResponses);
    }

    /**
     * Starts the server and waits until it is ready.
     *
     * @param directory the directory for the server's files
     * @throws IOException if it fails to start
     */
    static ServerProcess start(Path directory) throws IOException {
        Path home = Path.of(System.getProperty("java.home"));
        Path java = home.resolve("bin").resolve(isWindows() ? "java.exe" : "java");
        ServerFiles files = ServerFiles.unpackIfNeeded();
        List<String> command = new ArrayList<>(List.of(java.toString()));
        command.addAll(FLAGS);
        // Uses or records the JVM's ahead-of-time (AOT) cache, which speeds up later starts.
        ServerAotCache.LaunchOptions launchOptions =
                ServerAotCache.of(files, home).launchOptions();
        command.addAll(launchOptions.flags());
        command.add("-Djava.library.path=" + files.natives());
        command.addAll(List.of(
                "-cp",
                files.classPath(),
                MAIN,
                directory.toString(),
                files.identities().toString()));
        command.addAll(launchOptions.arguments());
        ProcessBuilder builder = new ProcessBuilder(command);
        FLAG_VARIABLES.forEach(builder.environment()::remove);
        ServerProcess server = new ServerProcess(builder.start());
        try {
            server.await("ready");
            return server;
        } catch (IllegalStateException e) {
            server.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private static boolean isWindows() {
        return System.getProperty("os.name").startsWith("Windows");
    }

    private void readResponses() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                responses.put(line);
            }
        } catch (IOException e) {
            // A read error also means that the process has ended.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        responses.offer(END_OF_OUTPUT);
    }

    /** Sends a command and waits for it to complete. Throws {@link IllegalStateException} if it fails. */
    synchronized void send(String command) {
        if (responseAbandoned) {
            nextResponse();
        }
        try {
            commands.write((command + "\n").getBytes(StandardCharsets.UTF_8));
            commands.flush();
        } catch (IOException e) {
            throw failure("has exited", e);
        }
        await("ok");
    }

    private void await(String expected) {
        String response = nextResponse();
        if (!response.equals(expected)) {
            throw failure("says: " + response, null);
        }
    }

    private String nextResponse() {
        responseAbandoned = true;
        String response;
        try {
            response = responses.poll(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the test registry", e);
        }
        if (response == null) {
            throw failure("has not responded for " + RESPONSE_TIMEOUT_SECONDS + " s", null);
        }
        responseAbandoned = false;
        // Put the end-of-output marker back, so that later callers do not wait for a response.
        if (response.equals(END_OF_OUTPUT)) {
            responses.offer(END_OF_OUTPUT);
        }
        return response;
    }

    private IllegalStateException failure(String problem, @Nullable Exception cause) {
        return new IllegalStateException("the test registry " + problem + errors.tail(), cause);
    }

    /** Waits until the server has stopped and removed its files. Its JVM may still be writing its AOT cache. */
    @Override
    public void close() {
        try {
            commands.close();
        } catch (IOException e) {
            // The process has already exited.
        }
        try {
            String response;
            do {
                response = responses.poll(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } while (response != null && !response.equals(END_OF_OUTPUT));
            if (response == null) {
                process.destroyForcibly();
            } else {
                // The output has ended. Put the marker back, so that later callers do not wait for a response.
                responses.offer(END_OF_OUTPUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }
}
