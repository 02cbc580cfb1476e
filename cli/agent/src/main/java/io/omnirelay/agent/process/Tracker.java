package io.omnirelay.agent.process;

import io.omnirelay.agent.process.ProcessTable.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * A background thread that keeps track of the processes of every open {@link ProcessTree} (a user command and its
 * descendants), and reaps them.
 *
 * <p>On Linux this process is a subreaper: a descendant whose parent exits becomes its child. The topmost processes of
 * a tree thus stay in the process table until {@link #refresh} reaps them, and a refresh (a scan of the process table)
 * that finds no process of the tree proves that the tree has ended, however fast its processes fork.
 *
 * <p>The lock of {@link #INSTANCE} guards this object and all trees.
 */
final class Tracker {
    private static final Optional<List<Integer>> NO_ORPHANS = Optional.of(List.of());

    static final Tracker INSTANCE = new Tracker();

    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final long TICK_NANOS = 50_000_000;

    /** Reading the process table is costly, so the interval between refreshes doubles up to this many ticks. */
    private static final int TICKS_PER_REFRESH_MAX = 100;

    /**
     * True if this process is a subreaper. A host program such as a test runner is not, as it has children of its own.
     */
    private final boolean isSubreaper = Libc.LINUX
            && InheritedProcessState.STARTED_BY_LAUNCHER
            && Libc.call("prctl", PR_SET_CHILD_SUBREAPER, 1) == 0;

    /**
     * The environments of background jobs that the user's shell started before it exec'd this process. Such jobs are
     * children of this process, but belong to no tree.
     */
    private final List<List<String>> shellJobEnvironments = ProcessTable.adoptedChildren().orElse(List.of()).stream()
            .map(Tracker::inheritedVariables)
            .filter(variables -> !variables.isEmpty())
            .toList();

    /** The open trees, oldest first. */
    private final List<ProcessTree> trees = new ArrayList<>();

    /** The processes that this one has started and not yet reaped. */
    private final List<Child> children = new ArrayList<>();

    private Optional<List<Integer>> lastOrphans = NO_ORPHANS;
    private int ticksPerRefresh = TICKS_PER_REFRESH_MAX;
    private int ticks;
    private volatile boolean exiting;

    private Tracker() {
        Thread.ofPlatform().daemon().name("process-tracker").start(() -> {
            while (true) {
                LockSupport.parkNanos(TICK_NANOS);
                tick();
            }
        });
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll, "stop-commands"));
        } catch (IllegalStateException e) {
            exiting = true;
        }
    }

    /**
     * Stops all commands at JVM shutdown. Each tree has a watchdog process that would stop it too, but only after this
     * process has exited.
     */
    private void stopAll() {
        List<ProcessTree> openTrees;
        synchronized (this) {
            exiting = true;
            openTrees = List.copyOf(trees);
        }
        openTrees.forEach(tree -> tree.signalAll("TERM"));
        openTrees.forEach(ProcessTree::killAfterGrace);
    }

    boolean isExiting() {
        return exiting;
    }

    Child addChild(int pid) {
        Child child = new Child(pid);
        children.add(child);
        return child;
    }

    /**
     * Registers a tree.
     *
     * @param longLived whether to refresh soon, so that the tree's watchdog process (which stops the tree if this
     *     process dies) learns of new descendants
     */
    void add(ProcessTree tree, boolean longLived) {
        trees.add(tree);
        if (longLived) {
            ticksPerRefresh = 1;
        }
    }

    void remove(ProcessTree tree) {
        trees.remove(tree);
    }

    private synchronized void tick() {
        trees.forEach(ProcessTree::poll);
        children.stream()
                .filter(child -> trees.stream().noneMatch(tree -> tree.isRoot(child)))
                .forEach(Child::poll);
        children.removeIf(child -> child.exit().isDone());
        Optional<List<Integer>> orphans = isSubreaper ? ProcessTable.adoptedChildren() : NO_ORPHANS;
        boolean isRefreshDue = ++ticks >= ticksPerRefresh && !(trees.isEmpty() && orphans.equals(NO_ORPHANS));
        // A zombie is reaped at once, because scripts that restart a daemon wait for its id to disappear.
        boolean hasZombie = orphans.orElse(List.of()).stream().anyMatch(Tracker::isZombie);
        if (isRefreshDue || hasZombie || !orphans.equals(lastOrphans)) {
            lastOrphans = orphans;
            ticks = 0;
            ticksPerRefresh = Math.min(2 * ticksPerRefresh, TICKS_PER_REFRESH_MAX);
            refresh();
        }
    }

    private static boolean isZombie(int pid) {
        return ProcessTable.find(pid).filter(Entry::zombie).isPresent();
    }

    /** Returns true if any process of the tree remains. Call it after the tree's root process has been reaped. */
    boolean hasRemainingProcesses(TreeMembers members) {
        if (isSubreaper && ProcessTable.adoptedChildren().equals(NO_ORPHANS)) {
            return false;
        }
        refresh();
        // With a subreaper, a zombie counts as remaining, because it may have forked during the refresh. Without one it
        // does not count, because it might never be reaped.
        return members.current().stream().anyMatch(member -> isSubreaper || !member.zombie());
    }

    void refresh() {
        List<Entry> table = ProcessTable.read();
        trees.forEach(tree -> tree.updateMembers(table));
        if (!isSubreaper) {
            return;
        }
        List<Integer> orphans = ProcessTable.adoptedChildren().orElse(List.of());
        int ownGroup = Libc.call("getpgrp");
        for (Entry process : table) {
            if (process.parent() != ProcessTable.OWN_PID || isOwnChild(process)) {
                continue;
            }
            if (!belongsToTree(process)) {
                ownerOf(process, table).ifPresent(tree -> tree.adopt(process, table));
            }
            // Reap the zombie, unless the JDK may have started it and will reap it itself. Such a process is in this
            // process's group, in no tree, and not an adopted orphan.
            if (process.zombie()
                    && (process.group() != ownGroup || belongsToTree(process) || orphans.contains(process.pid()))) {
                new Child(process.pid()).poll();
            }
        }
    }

    private boolean isOwnChild(Entry process) {
        return children.stream()
                .anyMatch(child -> child.pid() == process.pid() && !child.exit().isDone());
    }

    private boolean belongsToTree(Entry process) {
        return trees.stream().anyMatch(tree -> tree.contains(process));
    }

    /**
     * Guesses the tree that an orphan came from, when it has started a new session. Only trees older than every process
     * in the orphan's process group qualify. A tree is preferred if the environment variables that it set for its
     * command appear in that group. Otherwise the oldest tree is chosen, or none if the group has the environment of
     * one of the shell's background jobs.
     */
    private Optional<ProcessTree> ownerOf(Entry orphan, List<Entry> table) {
        List<Entry> group =
                table.stream().filter(other -> other.group() == orphan.group()).toList();
        List<ProcessTree> candidates = trees.stream()
                .filter(tree -> group.stream().allMatch(tree::isOlderThan))
                .toList();
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        // A zombie shows no environment, but the daemon that it has forked does.
        List<Set<String>> environments = group.stream()
                .map(process -> Set.copyOf(ProcessTable.environment(process.pid())))
                .toList();
        return candidates.stream()
                .filter(tree -> environments.stream().anyMatch(tree::matchesEnvironment))
                .findFirst()
                .or(() -> environments.stream().anyMatch(this::isOfShellJob)
                        ? Optional.empty()
                        : Optional.of(candidates.getFirst()));
    }

    private boolean isOfShellJob(Set<String> environment) {
        return shellJobEnvironments.stream().anyMatch(environment::containsAll);
    }

    /** Returns the environment of a process, without the variables that every shell changes. */
    private static List<String> inheritedVariables(int pid) {
        return ProcessTable.environment(pid).stream()
                .filter(entry -> !entry.isEmpty() && !entry.matches("(?s)(_|SHLVL|PWD|OLDPWD)=.*"))
                .toList();
    }
}
