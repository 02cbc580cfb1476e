package io.omnirelay.cli.ops;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An operator's command that is run for peers or members. Their ids and hosts are in environment variables and never part
 * of the command's text, where the shell would interpret them.
 */
public final class OperatorScript {
    private final String command;
    private final Streams streams;
    private final List<Process> running = new ArrayList<>();
    private boolean stopped;

    public OperatorScript(String command, Streams streams) {
        this.command = command;
        this.streams = streams;
    }

    /**
     * Runs it for all of them at once, and shows what it prints, each line with the id.
     *
     * @param variables by id, the environment variables that tell the command whom it is for
     * @return by id, how it failed; empty if it did not
     */
    public Map<String, String> run(Map<String, Map<String, String>> variables) throws InterruptedException {
        Map<String, Process> processes = new TreeMap<>();
        List<Thread> readers = new ArrayList<>();
        for (Map.Entry<String, Map<String, String>> each : variables.entrySet()) {
            Process process = start(each.getValue());
            processes.put(each.getKey(), process);
            readers.add(Thread.ofVirtual().start(() -> show(each.getKey(), process)));
        }
        Map<String, String> failed = new TreeMap<>();
        for (Map.Entry<String, Process> each : processes.entrySet()) {
            int exitCode = each.getValue().waitFor();
            if (exitCode != 0) {
                failed.put(each.getKey(), "exit code " + exitCode);
            }
        }
        for (Thread reader : readers) {
            reader.join();
        }
        return failed;
    }

    private synchronized Process start(Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                // What the operator types is for this command.
                .redirectInput(new File("/dev/null"));
        builder.environment().putAll(variables);
        try {
            Process process = builder.start();
            running.add(process);
            if (stopped) {
                process.destroy();
            }
            return process;
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot run --exec: " + e.getMessage(),
                    "--exec requires the shell sh.",
                    e);
        }
    }

    private void show(String id, Process process) {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                streams.err().println(id + ": " + Visible.line(line));
                streams.err().flush();
            }
        } catch (IOException e) {
            // Its output ends with it.
        }
    }

    /** Passes an interruption on. Thread: any. */
    public synchronized void stop() {
        stopped = true;
        running.forEach(Process::destroy);
    }
}
