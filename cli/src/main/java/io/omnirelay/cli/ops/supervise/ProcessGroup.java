package io.omnirelay.cli.ops.supervise;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A command and the processes that it starts, with this process's standard streams.
 *
 * <p>Where {@code setsid} exists, the command gets a session of its own. Ctrl-C then reaches only the supervisor, and a
 * signal can reach every process of the command. Elsewhere its descendants stand in for the group.
 *
 * <p>A small shell, the guard, sends the signals. It notices when this process dies, even by SIGKILL, because its input
 * ends, and then stops the command. Thread: one.
 */
final class ProcessGroup implements AutoCloseable {
    /** Reads the target, and then lines of a signal and a target. $1 is how many seconds TERM gets before KILL. */
    private static final String GUARD = """
            trap '' TERM INT HUP TSTP PIPE
            read -r group || exit
            while read -r signal target; do
                [ "$signal" != release ] || exit
                kill "-$signal" "$target"
                echo "$?"
            done
            left=$1
            [ "$left" -eq 0 ] || kill -TERM "$group"
            while [ "$left" -gt 0 ]; do
                sleep 1
                kill -0 "$group" || exit
                left=$((left - 1))
            done
            kill -KILL "$group"
            """;

    private static final Optional<Path> SETSID =
            Files.exists(Path.of("/proc/self/stat")) ? find("setsid") : Optional.empty();
    private static final long POLL_MS = 20;
    private static final Duration KILLED_WITHIN = Duration.ofSeconds(5);

    private final Process process;
    private final Process guard;
    private final Set<ProcessHandle> descendants = new HashSet<>();

    private ProcessGroup(Process process, Process guard) {
        this.process = process;
        this.guard = guard;
    }

    /** @throws RegistryException INVALID_REQUEST if there is no such program */
    static void requireProgram(List<String> command) {
        if (find(command.getFirst()).isEmpty()) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot run '" + command.getFirst() + "': there is no such executable file",
                    "Specify a program on the PATH, or its path. For a shell command, use: -- sh -c 'COMMAND'");
        }
    }

    private static Optional<Path> find(String program) {
        Stream<Path> candidates = program.contains("/")
                ? Stream.of(Path.of(program))
                : Arrays.stream(System.getenv()
                                .getOrDefault("PATH", "/usr/bin:/bin")
                                .split(":", -1))
                        .map(directory -> Path.of(directory, program));
        return candidates
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** A builder with the user's environment: the launcher script may have changed the locale for this JVM. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        String locale = System.getProperty("omnirelay.user.lc-all");
        if (locale != null) {
            builder.environment().compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale);
        }
        return builder;
    }

    /** @param orphanGrace how long the command may take to stop if this process dies; zero: it is killed at once */
    static ProcessGroup start(List<String> command, Map<String, String> environment, Duration orphanGrace)
            throws IOException {
        String seconds = Long.toString(Math.ceilDiv(orphanGrace.toMillis(), 1_000));
        Process guard = new ProcessBuilder(inNewSession(List.of("/bin/sh", "-c", GUARD, "omnirelay-guard", seconds)))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            ProcessBuilder builder = builder(inNewSession(command)).inheritIO();
            builder.environment().putAll(environment);
            ProcessGroup group = new ProcessGroup(builder.start(), guard);
            group.tellGuard(group.target());
            return group;
        } catch (IOException e) {
            guard.destroyForcibly();
            throw e;
        }
    }

    private static List<String> inNewSession(List<String> command) {
        List<String> words = new ArrayList<>(command);
        SETSID.ifPresent(setsid -> words.addFirst(setsid.toString()));
        return words;
    }

    private String target() {
        return (SETSID.isPresent() ? "-" : "") + process.pid();
    }

    /** Runs the task when the command's first process has exited. */
    void onExit(Runnable task) {
        var unused = process.onExit().thenRun(task);
    }

    boolean hasExited() {
        return !process.isAlive();
    }

    /** Signals only the command's first process, as a request to reload must. */
    void forward(String signal) {
        if (process.isAlive()) {
            send(signal, Long.toString(process.pid()));
        }
    }

    /** Signals all the processes. */
    void signalAll(String signal) {
        if (SETSID.isPresent() && send(signal, target())) {
            return;
        }
        // There is no group, or none yet, or somebody has killed the guard.
        process.descendants().forEach(descendants::add);
        for (ProcessHandle one : running().toList()) {
            if (!send(signal, Long.toString(one.pid()))) {
                var unused = signal.equals("KILL") ? one.destroyForcibly() : one.destroy();
            }
        }
    }

    private boolean send(String signal, String target) {
        try {
            return tellGuard(signal + " " + target)
                    && "0".equals(guard.inputReader(StandardCharsets.UTF_8).readLine());
        } catch (IOException e) {
            return false;
        }
    }

    private boolean tellGuard(String line) {
        try {
            guard.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            guard.getOutputStream().flush();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether any of the processes still runs. */
    boolean isRunning() {
        return running().findAny().isPresent();
    }

    private Stream<ProcessHandle> running() {
        Stream<ProcessHandle> others = SETSID.isPresent()
                ? ProcessHandle.allProcesses().filter(one -> one.pid() != process.pid() && runsInGroup(one))
                : descendants.stream().filter(ProcessHandle::isAlive);
        return Stream.concat(Stream.of(process).filter(Process::isAlive).map(Process::toHandle), others);
    }

    /** Zombies do not count: in a container there may be no process that reaps them. */
    private boolean runsInGroup(ProcessHandle other) {
        try {
            String stat = Files.readString(Path.of("/proc/" + other.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            // After the name in parentheses come the state, the parent and the group.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 4);
            return fields.length == 4 && !fields[0].equals("Z") && fields[2].equals(Long.toString(process.pid()));
        } catch (IOException e) {
            return false;
        }
    }

    /** Kills whatever still runs. @return the exit code of the first process; 128 + n after signal n */
    int kill() throws InterruptedException {
        long end = System.nanoTime() + KILLED_WITHIN.toNanos();
        while (isRunning() && System.nanoTime() - end < 0) {
            signalAll("KILL");
            Thread.sleep(POLL_MS);
        }
        return process.waitFor();
    }

    /** Ends the guard, which first stops the command if that still runs. */
    @Override
    public void close() throws IOException {
        if (!isRunning() && !tellGuard("release")) {
            return;
        }
        guard.getOutputStream().close();
    }
}
