package io.omnirelay.cli.quorum.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.LostMembers;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.process.StartupState.State;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The start phase of {@code quorum up}: starts the local nodes that are not running, and polls their status until all
 * are ready or the time is up. If one node fails, the others keep running. The state {@code COMING} means that a node
 * is still starting.
 */
public final class Startup {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(150);

    /**
     * How long to wait for the nodes' ports to open before polling. Failing calls would take CPU time from starting
     * nodes.
     */
    private static final Duration PORT_WAIT_MAX = Duration.ofSeconds(6);

    private static final Duration STOP_GRACE = Duration.ofSeconds(10);
    private static final int PROGRESS_WIDTH = 79;

    /**
     * The result of a start.
     *
     * @param view the last responses
     * @param started the nodes that this command started
     */
    public record Result(StartupOutcome outcome, QuorumView view, List<String> started, Duration elapsed) {}

    private final List<LocalNode> nodes;
    private final MemberPoll poll;
    private final Streams streams;

    public Startup(List<LocalNode> nodes, MemberPoll poll, Streams streams) {
        this.nodes = nodes;
        this.poll = poll;
        this.streams = streams;
    }

    /** Starts the nodes, and returns when waiting longer would change nothing, or the time is up. */
    public Result run(Installation installation, Duration timeout) throws IOException {
        long startNanos = System.nanoTime();
        // Ask any running nodes first, so that members that were removed meanwhile are not started.
        QuorumView view = nodes.stream().anyMatch(LocalNode::isRunning) ? poll.poll(POLL_TIMEOUT) : QuorumView.EMPTY;
        Progress progress = new Progress(streams);
        try {
            while (true) {
                for (LocalNode node : nodes) {
                    node.startIfMissing(view, installation, streams.environment());
                }
                Duration elapsedTime = Duration.ofNanos(System.nanoTime() - startNanos);
                if (elapsedTime.compareTo(PORT_WAIT_MAX) < 0
                        && elapsedTime.compareTo(timeout) < 0
                        && nodes.stream().anyMatch(LocalNode::isStartingToListen)) {
                    progress.show(progressText(outcome(view), view, elapsedTime));
                    pause();
                    continue;
                }
                view = poll.poll(POLL_TIMEOUT);
                StartupOutcome outcome = outcome(view);
                elapsedTime = Duration.ofNanos(System.nanoTime() - startNanos);
                if (outcome.isComplete()
                        || outcome.isSettled()
                        || LostMembers.of(view).isMajorityLost()) {
                    return new Result(outcome, view, startedNodes(), elapsedTime);
                }
                if (elapsedTime.compareTo(timeout) > 0) {
                    for (LocalNode node : nodes) {
                        // Stop a node whose first start is unfinished: nothing would record that it has served, so it
                        // could vote twice after losing its data.
                        node.stopIfUninitialized(view, STOP_GRACE);
                    }
                    return new Result(outcome(view), view, startedNodes(), elapsedTime);
                }
                progress.show(progressText(outcome, view, elapsedTime));
                pause();
            }
        } finally {
            progress.clear();
        }
    }

    private StartupOutcome outcome(QuorumView view) throws IOException {
        List<StartupState> nodeStates = new ArrayList<>();
        for (LocalNode node : nodes) {
            nodeStates.add(node.startupState(view));
        }
        return StartupOutcome.of(List.copyOf(nodeStates), view);
    }

    private List<String> startedNodes() {
        return nodes.stream().filter(LocalNode::wasStarted).map(LocalNode::node).toList();
    }

    private String progressText(StartupOutcome outcome, QuorumView view, Duration elapsedTime) {
        String text = outcome.isServing()
                ? "the quorum serves; waiting for "
                        + String.join(", ", outcome.nodes(nodeState -> nodeState.state() == State.COMING)) + ", "
                        + elapsedTime.toSeconds() + " s"
                : "waiting for the quorum, " + elapsedTime.toSeconds() + " s: " + describeStates(outcome, view);
        // A line that wraps could not be redrawn.
        return streams.errTerminal() && text.length() > PROGRESS_WIDTH ? text.substring(0, PROGRESS_WIDTH) : text;
    }

    private String describeStates(StartupOutcome outcome, QuorumView view) {
        return outcome.nodeStates().stream()
                .filter(nodeState -> nodeState.state() != State.REMOVED)
                .map(nodeState -> nodeState.node() + " "
                        + switch (nodeState.state()) {
                            case READY -> "ready";
                            case COMING ->
                                view.find(nodeState.node())
                                        .map(NodeStatus::role)
                                        .filter(role -> !role.isEmpty())
                                        .orElse(startedNodes().contains(nodeState.node()) ? "starting" : "running");
                            case ENDED, NOT_BEGUN, PORTS_TAKEN, REMOVED -> "failed";
                        })
                .collect(Collectors.joining(", "));
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "interrupted while waiting for the nodes to start",
                    "To check them, run: omnirelay quorum status",
                    e);
        }
    }

    /** Registers a shutdown hook that stops the nodes when this process exits, for example after Ctrl-C. */
    public static void stopWithThisProcess(List<LocalNode> nodes) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> nodes.parallelStream()
                                .map(LocalNode::process)
                                .forEach(process ->
                                        process.find().ifPresent(handle -> process.stop(handle, STOP_GRACE))),
                        "stop-nodes"));
    }

    /** Waits until no node is running. Processes are looked up repeatedly, as a node may be restarted meanwhile. */
    public static void awaitExit(List<LocalNode> nodes, PrintStream out) {
        Optional<ProcessHandle> runningProcess = findRunning(nodes);
        if (runningProcess.isPresent()) {
            out.println("Ctrl-C stops the nodes.");
            out.flush();
        }
        while (runningProcess.isPresent()) {
            runningProcess.get().onExit().join();
            runningProcess = findRunning(nodes);
        }
    }

    private static Optional<ProcessHandle> findRunning(List<LocalNode> nodes) {
        return nodes.stream().flatMap(node -> node.process().find().stream()).findFirst();
    }
}
