package io.meshkit.server.process;

import io.meshkit.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The result of a program that a test has run to its end. */
public record Tool(int exitCode, String output) {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    /** @throws IOException if the program is not installed */
    public static Tool run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("tool-", ".txt");
        try {
            NodeProcess process = NodeProcess.start(
                    new NodeProcess.Spec(List.of(command), Path.of("").toAbsolutePath(), output, Map.of()));
            try {
                if (!process.awaitEnd(LIMIT)) {
                    throw new AssertionError(command[0] + " has not ended:\n" + process.lastLines(20));
                }
            } finally {
                process.beginKill();
            }
            return new Tool(process.exitCode(), Files.readString(output));
        } finally {
            Files.delete(output);
        }
    }
}
