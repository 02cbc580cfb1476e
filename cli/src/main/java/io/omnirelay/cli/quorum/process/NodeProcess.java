package io.omnirelay.cli.quorum.process;

import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts, finds and stops the operating-system process of one local node. A process is only signalled if its command
 * line names the node's configuration file, so a recycled pid is never signalled.
 */
public final class NodeProcess {
    /** The environment variable with extra JVM flags, separated by whitespace. */
    public static final String OPTIONS_VARIABLE = "OMNIRELAY_SERVER_JAVA_OPTS";

    private static final String CONFIG_OPTION = "--config";

    private final Layout layout;
    private final String node;
    private long logStartOffset;

    public NodeProcess(Layout layout, String node) {
        this.layout = layout;
        this.node = node;
    }

    public String node() {
        return node;
    }

    /** Finds the node's running process, even if its pid file is missing or stale. */
    public Optional<ProcessHandle> find() {
        return byPidFile().or(this::byCommandLine);
    }

    private Optional<ProcessHandle> byPidFile() {
        try {
            long pid = Long.parseLong(Files.readString(layout.pid(node)).strip());
            return ProcessHandle.of(pid)
                    .filter(ProcessHandle::isAlive)
                    .filter(process -> hasConfig(arguments(process), process));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private Optional<ProcessHandle> byCommandLine() {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    List<String> arguments = arguments(process);
                    return arguments.contains(Installation.SERVER) && hasConfig(arguments, process);
                })
                .findFirst();
    }

    /** Whether some process has locked the node's data directory, even one that is not visible from here. */
    public boolean isDataLocked() {
        Path lock = layout.lock(node);
        if (!Files.exists(lock)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock acquiredLock = channel.tryLock()) {
            return acquiredLock == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the command line of a process. */
    static List<String> arguments(ProcessHandle process) {
        try {
            // Not ProcessHandle.Info, which truncates long command lines.
            byte[] line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
            return Arrays.asList(new String(line, StandardCharsets.UTF_8).split("\0"));
        } catch (IOException e) {
            return process.info().arguments().map(Arrays::asList).orElse(List.of());
        }
    }

    /** Returns true if an argument, resolved against the process's working directory, is this node's configuration. */
    private boolean hasConfig(List<String> arguments, ProcessHandle process) {
        Path config = layout.config(node);
        String name = String.valueOf(config.getFileName());
        return arguments.stream()
                .filter(argument -> argument.endsWith(name))
                .map(argument -> argument.startsWith(CONFIG_OPTION + "=")
                        ? argument.substring(CONFIG_OPTION.length() + 1)
                        : argument)
                .anyMatch(
                        file -> ContextResolver.isSame(workingDirectory(process).resolve(file), config));
    }

    private static Path workingDirectory(ProcessHandle process) {
        try {
            return Files.readSymbolicLink(Path.of("/proc", Long.toString(process.pid()), "cwd"));
        } catch (IOException e) {
            return Path.of("").toAbsolutePath();
        }
    }

    /**
     * Starts the process in its own session, so that it outlives this one and its terminal.
     *
     * @return its handle; the node may not be ready yet
     */
    Process start(Installation installation, Map<String, String> environment) throws IOException {
        // macOS has no setsid, so the node stays in this process group, and must ignore the terminal's Ctrl-C.
        List<String> wrapper = Files.isExecutable(Path.of("/usr/bin/setsid"))
                ? List.of("/usr/bin/setsid")
                : List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh");
        return start(wrapper, installation, List.of(), environment);
    }

    /**
     * Starts a temporary node with extra JVM flags. It stays in this process's session, because Linux would give a new
     * session a full share of the CPU, whatever the priority of this process.
     */
    public Process start(Installation installation, List<String> extraFlags, Map<String, String> environment)
            throws IOException {
        return start(List.of(), installation, extraFlags, environment);
    }

    private Process start(
            List<String> wrapper, Installation installation, List<String> extraFlags, Map<String, String> environment)
            throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        List<String> flags = new ArrayList<>(NodeFlags.build(installation
                .aotCache(Installation.SERVER)
                .map(cache -> cache.flags(environment))
                .orElse(List.of())));
        flags.addAll(extraFlags);
        command.addAll(installation.command(Installation.SERVER, arguments(), flags, OPTIONS_VARIABLE, environment));
        SecretFiles.createDirectories(Layout.directoryOf(layout.consoleLog(node)));
        logStartOffset = Files.exists(layout.consoleLog(node)) ? Files.size(layout.consoleLog(node)) : 0;
        Process process = new ProcessBuilder(command)
                .directory(layout.node(node).toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(layout.consoleLog(node).toFile()))
                .start();
        try {
            SecretFiles.write(layout.pid(node), process.pid() + "\n");
        } catch (IOException e) {
            // Stop the process rather than leave it running without a pid file.
            process.destroy();
            throw e;
        }
        return process;
    }

    private List<String> arguments() {
        // A node that has served before starts as "existing", so that it treats an empty data directory as data loss.
        String state = new NodeMarks(layout).hasServed(node) ? "existing" : "new";
        return List.of(CONFIG_OPTION, layout.config(node).toString(), "--set", "node.initial-state=" + state);
    }

    /** Sends SIGTERM, and SIGKILL after the grace period. */
    public StopOutcome stop(ProcessHandle process, Duration grace) {
        process.destroy();
        if (!awaitEnd(process, grace)) {
            process.destroyForcibly();
            if (!awaitEnd(process, Duration.ofSeconds(5))) {
                // The pid file stays, so that later commands still find the process.
                return StopOutcome.SURVIVED_KILL;
            }
            deletePidFile();
            return StopOutcome.KILLED;
        }
        deletePidFile();
        return StopOutcome.STOPPED;
    }

    private static boolean awaitEnd(ProcessHandle process, Duration timeout) {
        try {
            process.onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void deletePidFile() {
        try {
            Files.deleteIfExists(layout.pid(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns true if the node was ever started on this machine. Its files alone may be meant for another host. */
    boolean hasRunLocally() {
        return Files.exists(layout.pid(node)) || Files.exists(layout.consoleLog(node));
    }

    /** Returns the last few log lines; only those of the new process if this object started it. */
    public List<String> logTail() {
        return LogTail.read(layout.consoleLog(node), logStartOffset);
    }
}
