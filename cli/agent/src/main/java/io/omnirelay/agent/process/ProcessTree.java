package io.omnirelay.agent.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.agent.process.Launch.Mode;
import io.omnirelay.agent.process.ProcessTable.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's command, as for {@code mesh run} or {@code mesh lock}, and tracks all its descendants in any process
 * group or session, so that they can be signalled and killed together. The <em>root</em> is the process that was
 * started directly.
 *
 * <p>The command gets its own process group, so that it receives each signal only once. If this process dies, a
 * watchdog process ({@link Guard}) kills the descendants. Any thread may send signals; only the starting thread may
 * call the other methods.
 */
public final class ProcessTree implements AutoCloseable {
    /**
     * The JVM-wide registry of process trees, which scans the process table and reaps children. Its lock guards all
     * trees.
     */
    private static final Tracker TRACKER = Tracker.INSTANCE;

    private static final long POLL_MS = 10;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The wait between SIGTERM and SIGKILL at shutdown. It must be shorter than the CLI's own shutdown grace period.
     */
    private static final Duration EXIT_GRACE = Duration.ofSeconds(1);

    private final Guard watchdog;
    private final Child root;
    private final Entry rootEntry;
    private final TreeMembers members;
    /**
     * The environment variables added for this command, as {@code NAME=value}. They identify its orphaned descendants.
     */
    private final List<String> addedVariables;

    private final @Nullable Pipe output;
    /** True while the root is stopped because it accessed the terminal from the background. */
    private boolean waitsForTerminal;
    /** True if the command has been made the terminal's foreground process group, which must be undone at the end. */
    private boolean hadTerminal;

    private boolean closed;

    private ProcessTree(Launch launch, int pid, Guard watchdog, @Nullable Pipe output) {
        this.watchdog = watchdog;
        this.output = output;
        root = TRACKER.addChild(pid);
        // If the process table does not show the root, assume a child of this process that leads its own group and
        // session.
        rootEntry = ProcessTable.find(pid).orElse(new Entry(pid, ProcessTable.OWN_PID, pid, pid, 0, false));
        members = new TreeMembers(rootEntry);
        addedVariables = InheritedProcessState.toRawEntries(launch.variables());
        watchdog.watch(members);
        // A JOB that is started from an interactive shell becomes the terminal's foreground process group at once.
        hadTerminal = launch.mode() == Mode.JOB && Terminal.isInteractive() && Terminal.giveTo(pid);
    }

    /**
     * Checks that the command can be run.
     *
     * @throws RegistryException INVALID_REQUEST if there is no such program, or the arguments cannot be passed on
     */
    public static void requireProgram(List<String> command) {
        var unused = resolveIfTrackable(command);
    }

    private static ResolvedCommand resolveIfTrackable(List<String> command) {
        if (!ProcessTable.procMatchesPidNamespace()) {
            throw RegistryException.invalid(
                    "cannot track the command's processes, because /proc does not belong to this PID namespace",
                    "Mount /proc in the namespace, for example with unshare --mount-proc.");
        }
        return ResolvedCommand.resolve(command);
    }

    /**
     * Starts the command.
     *
     * @throws RegistryException INVALID_REQUEST if it cannot be started
     */
    public static ProcessTree start(Launch launch) {
        ResolvedCommand words = resolveIfTrackable(launch.command());
        synchronized (TRACKER) {
            try {
                Guard watchdog = new Guard(launch.orphanGrace());
                var unused = TRACKER.addChild(watchdog.pid());
                ProcessTree tree = start(launch, words, watchdog);
                boolean isLongLived = launch.mode() != Mode.CHECK;
                TRACKER.add(tree, isLongLived);
                return tree;
            } catch (IOException e) {
                throw startFailed(launch.command(), e);
            }
        }
    }

    private static ProcessTree start(Launch launch, ResolvedCommand words, Guard watchdog) throws IOException {
        Map<Integer, Integer> descriptors = Spawn.inheritedDescriptors();
        if (!launch.mode().hasInput()) {
            descriptors.put(0, Spawn.NULL_DEVICE);
        }
        Spawn.Placement placement = launch.mode() != Mode.CHECK && Terminal.exists()
                ? Spawn.Placement.NEW_GROUP
                : Spawn.Placement.NEW_SESSION;
        Pipe output = null;
        try {
            if (launch.mode().isCaptured()) {
                output = Pipe.open();
                descriptors.putAll(Map.of(1, output.writeEnd(), 2, output.writeEnd()));
            }
            int pid = Spawn.start(
                    words, InheritedProcessState.CURRENT.environmentWith(launch.variables()), descriptors, placement);
            return new ProcessTree(launch, pid, watchdog, output);
        } catch (IOException e) {
            watchdog.release();
            if (output != null) {
                output.closeReadEnd();
            }
            throw e;
        } finally {
            if (output != null) {
                output.closeWriteEnd();
            }
        }
    }

    /**
     * Runs an interactive program, such as an editor, as a part of this process's job: Ctrl-C and Ctrl-Z act on both.
     * Its descendants are not tracked.
     *
     * @return its exit code
     */
    public static int runUntracked(List<String> command, Map<String, String> variables) throws InterruptedException {
        ResolvedCommand words = ResolvedCommand.resolve(command);
        List<String> environment = InheritedProcessState.CURRENT.environmentWith(variables);
        try {
            Child child =
                    new Child(Spawn.start(words, environment, Spawn.inheritedDescriptors(), Spawn.Placement.OUR_GROUP));
            while (!child.exit().isDone()) {
                Thread.sleep(POLL_MS);
                child.poll();
            }
            return child.exit().join();
        } catch (IOException e) {
            throw startFailed(command, e);
        }
    }

    /** Runs the task when the root process has exited. The task must not block. */
    public void onExit(Runnable task) {
        var unused = root.exit().thenRun(task);
    }

    /** Returns true if the root process has exited. */
    public boolean hasExited() {
        synchronized (TRACKER) {
            poll();
            return root.exit().isDone();
        }
    }

    /** Waits for the root process, and returns its exit code, which is 128 + n after signal n. */
    public int exitCode() {
        return root.exit().join();
    }

    /** Returns true if SIGINT terminated the root process. */
    public boolean wasInterrupted() {
        synchronized (TRACKER) {
            return root.terminatingSignal() == Libc.signalNumber("INT");
        }
    }

    /** Waits until the root process has exited, and meanwhile copies the captured output. */
    public void awaitExit(OutputStream target) throws IOException, InterruptedException {
        boolean exited;
        do {
            exited = hasExited();
            boolean copied = output != null && output.copyAvailable(target);
            // Even sleep(0) throws if the thread was interrupted.
            Thread.sleep(copied || exited ? 0 : POLL_MS);
        } while (!exited);
    }

    /** Waits for the root process, and returns true if it exits in time. */
    public boolean awaitExit(Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        while (!hasExited() && Duration.ofNanos(System.nanoTime() - start).compareTo(limit) < 0) {
            Thread.sleep(POLL_MS);
        }
        return hasExited();
    }

    /** Whether any of the processes still runs. */
    public boolean isRunning() {
        synchronized (TRACKER) {
            return !closed && (!hasExited() || TRACKER.hasRemainingProcesses(members));
        }
    }

    /** Signals only the root process, for example to request a reload. */
    public void signalRoot(String signal) {
        synchronized (TRACKER) {
            if (!hasExited()) {
                Libc.call("kill", root.pid(), Libc.signalNumber(signal));
            }
        }
    }

    /** Signals all the processes, and continues the stopped ones so that they can react. */
    public void signalAll(String signal) {
        synchronized (TRACKER) {
            if (closed) {
                return;
            }
            TRACKER.refresh();
            if (!members.contains(root.pid())) {
                // The root may be hidden in /proc after changing its user, so signal it directly.
                signalRoot(signal);
            }
            for (int target : members.signalTargets()) {
                Libc.call("kill", target, Libc.signalNumber(signal));
                Libc.call("kill", target, Libc.signalNumber("CONT"));
            }
        }
    }

    /**
     * Kills whatever still runs, even if the thread has been interrupted.
     *
     * @return false if a process remains after a few seconds: it belongs to another user, or waits for a device
     */
    public boolean kill() {
        long start = System.nanoTime();
        boolean interrupted = false;
        boolean running = isRunning();
        while (running && System.nanoTime() - start < KILL_TIMEOUT.toNanos()) {
            signalAll("KILL");
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
            running = isRunning();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !running;
    }

    /**
     * Kills whatever still runs, and waits for as long as that takes.
     *
     * @return the exit code of the root process
     */
    public int killAndAwait(Consumer<String> log) throws InterruptedException {
        if (!kill()) {
            synchronized (TRACKER) {
                List<Integer> pids = members.current().stream().map(Entry::pid).toList();
                log.accept("cannot kill the command's processes " + pids
                        + "; waiting until they exit. Check whether they run as another user or are blocked on I/O");
            }
            while (isRunning()) {
                signalAll("KILL");
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
        return exitCode();
    }

    /** Waits briefly for processes that have received SIGTERM, and then kills them. */
    void killAfterGrace() {
        long start = System.nanoTime();
        while (isRunning() && System.nanoTime() - start < EXIT_GRACE.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(POLL_MS).toNanos());
        }
        kill();
    }

    /**
     * Stops tracking the processes and leaves them running. This is meant for hooks (user-supplied scripts), which may
     * start a daemon. If this JVM is shutting down, the hook was interrupted, so its processes are killed instead.
     */
    public void detach() {
        if (TRACKER.isExiting()) {
            killAfterGrace();
        }
        end(false);
    }

    /** Stops tracking, and makes the watchdog kill any processes that still run. */
    @Override
    public void close() {
        end(isRunning());
    }

    private void end(boolean killRemaining) {
        synchronized (TRACKER) {
            if (closed) {
                return;
            }
            closed = true;
            TRACKER.remove(this);
            if (killRemaining) {
                watchdog.killAndExit();
            } else {
                watchdog.release();
            }
            if (hadTerminal) {
                Terminal.takeBack(members);
            }
            if (output != null) {
                output.closeReadEnd();
            }
        }
    }

    /** Reaps the root process if it has exited, and gives it the terminal if it was stopped for accessing it. */
    void poll() {
        // The signal that has stopped the root since the last poll, or 0.
        int stopSignal = root.poll();
        if (root.exit().isDone() || (stopSignal == 0 && !waitsForTerminal) || !Terminal.exists()) {
            return;
        }
        waitsForTerminal |= stopSignal == Libc.signalNumber("TTIN") || stopSignal == Libc.signalNumber("TTOU");
        boolean gotTerminal = waitsForTerminal && Terminal.giveTo(root.pid());
        if (gotTerminal) {
            waitsForTerminal = false;
            hadTerminal = true;
        }
        // Resume the command's group once it has the terminal. Also resume it after Ctrl-Z: the user's shell would not
        // get the terminal back, and a suspended command would keep holding its distributed lock.
        if (gotTerminal || (hadTerminal && !waitsForTerminal)) {
            Libc.call("kill", -root.pid(), Libc.signalNumber("CONT"));
        }
    }

    void updateMembers(List<Entry> table) {
        members.update(table);
        watchdog.watch(members);
    }

    void adopt(Entry orphan, List<Entry> table) {
        members.adopt(orphan);
        updateMembers(table);
    }

    boolean isRoot(Child child) {
        return child.equals(root);
    }

    boolean contains(Entry process) {
        return members.contains(process.pid());
    }

    boolean isOlderThan(Entry process) {
        return rootEntry.isOlderThan(process);
    }

    /** Returns true if the environment contains all the variables that were added for this command. */
    boolean matchesEnvironment(Set<String> environment) {
        return environment.containsAll(addedVariables);
    }

    private static RegistryException startFailed(List<String> command, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot run '" + command.getFirst() + "': " + cause.getMessage(),
                "Check that the command runs from a shell. For a script, check the interpreter in its first line.",
                cause);
    }
}
