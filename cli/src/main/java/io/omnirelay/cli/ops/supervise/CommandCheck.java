package io.omnirelay.cli.ops.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import io.omnirelay.cli.ops.ShellCommand;
import io.omnirelay.cli.quorum.process.Outcome;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Passes if a shell command exits with 0. At the timeout, the command is killed together with its descendants. */
final class CommandCheck implements Probe {
    private static final int OUTPUT_BYTES_MAX = 200;
    private static final Duration OUTPUT_WITHIN = Duration.ofMillis(100);

    private final String command;

    CommandCheck(ProbeParams params) {
        command = params.required("command");
    }

    @Override
    public Outcome run() throws IOException, InterruptedException {
        Process process = ProcessGroup.builder(List.of("/bin/sh", "-c", command))
                .redirectErrorStream(true)
                .start();
        try {
            process.getOutputStream().close();
            AtomicReference<String> output = new AtomicReference<>("");
            Thread reader = Thread.ofPlatform().daemon().start(() -> read(process, output));
            int exitCode = process.waitFor();
            reader.join(OUTPUT_WITHIN);
            return Outcome.of(exitCode == 0, "exit code " + exitCode + output.get());
        } finally {
            ShellCommand.killIfRunning(process);
        }
    }

    private static void read(Process process, AtomicReference<String> output) {
        try (InputStream in = process.getInputStream()) {
            String start = new String(in.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8).strip();
            output.set(start.isEmpty() ? "" : ": " + start);
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // The command was killed, which the result reports.
        }
    }
}
