package io.omnirelay.cli.ops;

import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs an operator's shell command ({@code --exec}) once for each of several peers (service instances) or registry
 * members, in parallel. Ids and hosts are passed in environment variables, so that the shell cannot interpret them.
 */
public final class OperatorScript {
    private final String command;
    private final Streams streams;
    private final List<ProcessTree> runningProcesses = new ArrayList<>();
    private boolean stopped;

    public OperatorScript(String command, Streams streams) {
        this.command = command;
        this.streams = streams;
    }

    /**
     * Runs the command once per id, in parallel, and prefixes each output line with that id.
     *
     * @param variables the environment variables for each id
     * @return the reason for each id whose command failed
     */
    public Map<String, String> run(Map<String, Map<String, String>> variables) throws InterruptedException {
        Map<String, Future<Integer>> exitCodes = new TreeMap<>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            variables.forEach((id, environment) -> {
                ProcessTree tree = start(environment);
                exitCodes.put(id, executor.submit(() -> await(id, tree)));
            });
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Map<String, String> failures = new TreeMap<>();
        exitCodes.forEach((id, exitCode) -> {
            if (exitCode.resultNow() != 0) {
                failures.put(id, "exit code " + exitCode.resultNow());
            }
        });
        return failures;
    }

    private synchronized ProcessTree start(Map<String, String> variables) {
        ProcessTree tree = ProcessTree.start(Launch.ofShell(command, variables, Launch.Mode.CAPTURED_HOOK));
        runningProcesses.add(tree);
        if (stopped) {
            tree.signalAll("TERM");
        }
        return tree;
    }

    private int await(String id, ProcessTree tree) throws IOException, InterruptedException {
        try (tree;
                PrefixingOutputStream lines = new PrefixingOutputStream(id)) {
            tree.awaitExit(lines);
            synchronized (this) {
                runningProcesses.remove(tree);
                if (!stopped) {
                    // Leave the command's descendants running: it may have started a daemon, such as the restarted
                    // service.
                    tree.detach();
                }
            }
            return tree.exitCode();
        }
    }

    /** Sends SIGTERM to the commands and their descendants. May be called from any thread. */
    public synchronized void stop() {
        stopped = true;
        runningProcesses.forEach(tree -> tree.signalAll("TERM"));
    }

    /** Prints each line of a command's output to standard error, prefixed with the id. */
    private final class PrefixingOutputStream extends OutputStream {
        private static final int LINE_BYTES_MAX = 1 << 16;

        private final String id;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private int previousByte;

        PrefixingOutputStream(String id) {
            this.id = id;
        }

        @Override
        public void write(int value) {
            if (value != '\r' && value != '\n') {
                line.write(value);
            }
            if (value == '\r' || (value == '\n' && previousByte != '\r') || line.size() >= LINE_BYTES_MAX) {
                printLine();
            }
            previousByte = value;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int i = 0; i < length; i++) {
                write(bytes[offset + i]);
            }
        }

        private void printLine() {
            streams.err().println(id + ": " + Visible.escapeLine(line.toString(StandardCharsets.UTF_8)));
            streams.err().flush();
            line.reset();
        }

        @Override
        public void close() {
            if (line.size() > 0) {
                printLine();
            }
        }
    }
}
