package io.omnirelay.cli.chaos;

import io.omnirelay.cli.Installation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A quorum on this machine for the experiments of one suite. It ends with this process, and leaves only its logs. */
final class ScratchQuorum implements AutoCloseable {
    private final Path directory;
    private final Path logs;
    private final Process afterKill;
    private final Thread atExit = new Thread(this::remove, "scratch-quorum");

    ScratchQuorum(Path logs) throws IOException {
        this.logs = Files.createDirectories(logs);
        // Its keys do not belong among the artifacts.
        this.directory = Files.createTempDirectory("meshkit-chaos-");
        // Its input ends when this process does, also by kill -9, which runs no hook.
        ProcessBuilder down = command("down");
        down.command().addAll(0, List.of("sh", "-c", "read line; exec \"$@\"", "sh"));
        this.afterKill = down.start();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    void start(int nodes, int basePort) throws IOException {
        if (quorum("up", "--chaos", "--nodes=" + nodes, "--base-port=" + basePort) != 0) {
            throw new IOException("the quorum did not start; see " + logs.resolve("errors.txt"));
        }
    }

    Path context() {
        return data().resolve("client.yaml");
    }

    private Path data() {
        return directory.resolve("quorum");
    }

    private int quorum(String... arguments) throws IOException {
        return command(arguments).start().onExit().join().exitValue();
    }

    private ProcessBuilder command(String... arguments) {
        List<String> all = Stream.concat(Stream.of("quorum", "--data=" + data()), Stream.of(arguments))
                .toList();
        List<String> flags = Stream.concat(
                        Installation.COMMAND_LINE_FLAGS.stream(), Installation.ofProcess().whereabouts().stream())
                .toList();
        ProcessBuilder command = new ProcessBuilder(new ArrayList<>(
                        Installation.ofProcess().command(Installation.COMMAND_LINE, all, flags, "", Map.of())))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        logs.resolve("errors.txt").toFile()));
        // Or it would become the user's default quorum.
        command.environment()
                .put("OMNIRELAY_STATE_DIR", directory.resolve("state").toString());
        return command;
    }

    private void remove() {
        afterKill.destroyForcibly();
        try {
            quorum("down");
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    if (file.endsWith("console.log")) {
                        Files.move(file, logs.resolve(data().relativize(file).getName(0) + ".log"));
                    } else {
                        Files.delete(file);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        remove();
    }
}
