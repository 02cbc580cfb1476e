package io.omnirelay.agent.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import io.omnirelay.cli.platform.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A health check that passes if a shell command exits with 0. On exit or timeout, all its descendants are killed. */
final class CommandCheck implements Probe {
    /** The whole message must fit into the 512 bytes that the registry stores. */
    private static final int OUTPUT_BYTES_MAX = 400;

    private static final AtomicLong RUN_COUNTER = new AtomicLong();

    private final String command;
    private volatile Tail latestOutput = new Tail();

    CommandCheck(ProbeParams params) {
        Platform.requireUnix("a health check that runs a command");
        command = params.required("command");
    }

    @Override
    public Outcome run() throws IOException, InterruptedException {
        // The variable's unique value lets ProcessTree find this run's descendants even after they are orphaned.
        Map<String, String> variables = Map.of("OMNIRELAY_CHECK_RUN", Long.toString(RUN_COUNTER.incrementAndGet()));
        Tail output = new Tail();
        latestOutput = output;
        try (ProcessTree tree = ProcessTree.start(Launch.ofShell(command, variables, Launch.Mode.CHECK))) {
            try {
                tree.awaitExit(output);
            } finally {
                tree.kill();
            }
            String text = output.text();
            int exitCode = tree.exitCode();
            return Outcome.of(exitCode == 0, CheckMessages.of("exit code " + exitCode, text));
        }
    }

    @Override
    public String outputSoFar() {
        return latestOutput.text();
    }

    /** Keeps the end of the output, where a program usually says why it has failed. */
    private static final class Tail extends OutputStream {
        private final byte[] ring = new byte[OUTPUT_BYTES_MAX];
        private long count;

        @Override
        public synchronized void write(int value) {
            ring[(int) (count++ % ring.length)] = (byte) value;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            // Skips bytes that would be overwritten, except one, so that the count still shows the truncation.
            for (int i = Math.max(0, length - ring.length - 1); i < length; i++) {
                write(bytes[offset + i]);
            }
        }

        synchronized String text() {
            byte[] bytes = new byte[(int) Math.min(count, ring.length)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = ring[(int) ((count - bytes.length + i) % ring.length)];
            }
            String text = new String(bytes, StandardCharsets.UTF_8).strip();
            // Truncation may have split a UTF-8 character, so drop any leading replacement characters.
            return count > ring.length ? "..." + text.replaceFirst("^\uFFFD+", "") : text;
        }
    }
}
