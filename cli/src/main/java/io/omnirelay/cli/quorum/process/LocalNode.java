package io.omnirelay.cli.quorum.process;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.quorum.files.ExpiredCertificates;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.LostFiles;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.process.StartupState.State;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One registry node that {@code quorum up} manages on this machine. It starts the node's process if necessary, after
 * recreating lost files and expired certificates, and reports its {@link StartupState}. Marker files
 * ({@link NodeMarks}) record whether the node was removed from the cluster, and whether it has "served", that is, has
 * been a running member before. Not thread-safe.
 */
public final class LocalNode {
    /** The exit code of a server that was removed from the quorum; see {@code FatalHandler.REMOVED_STATUS}. */
    private static final int REMOVED_STATUS = 69;

    private static final int KILLED_STATUS = 137;

    private final String node;
    private final @Nullable NodeSpec spec;
    private final Layout layout;
    private final NodeMarks marks;
    private final NodeProcess process;
    private @Nullable Process startedProcess;
    private @Nullable StartupState failureState;
    private boolean isStartAttempted;

    /**
     * Creates the node without starting it.
     *
     * @param spec the node's address, or null if client.yaml does not list it
     */
    LocalNode(Layout layout, String node, @Nullable NodeSpec spec) {
        this.node = node;
        this.spec = spec;
        this.layout = layout;
        this.marks = new NodeMarks(layout);
        this.process = new NodeProcess(layout, node);
    }

    /**
     * Returns the nodes that listen on this machine, and have or had files in the directory.
     *
     * @param endpoints the endpoints in client.yaml
     * @throws RegistryException if there are none
     */
    public static List<LocalNode> requireLocal(Layout layout, List<Endpoint> endpoints) throws IOException {
        List<LocalNode> nodes = findLocal(layout, endpoints);
        if (nodes.isEmpty()) {
            throw RegistryException.precondition(
                    "no node of the quorum in " + layout.directory() + " is on this machine",
                    "Start each node on its own host, with its service manager or with: omnirelay server run --config"
                            + " FILE");
        }
        return nodes;
    }

    /** Like {@link #requireLocal}, but may return an empty list. */
    public static List<LocalNode> findLocal(Layout layout, List<Endpoint> endpoints) throws IOException {
        List<LocalNode> nodes = new ArrayList<>();
        for (String node : new NodeMarks(layout).nodes()) {
            Optional<NodeSpec> spec = endpoints.stream()
                    .filter(endpoint -> endpoint.node().equals(node))
                    .findFirst()
                    .map(NodeSpec::of);
            if (spec.isEmpty() || Ports.isLocalHost(spec.get().host())) {
                nodes.add(new LocalNode(layout, node, spec.orElse(null)));
            }
        }
        for (NodeSpec lostNode : new LostFiles(layout).find()) {
            if (Ports.isLocalHost(lostNode.host())) {
                nodes.add(new LocalNode(layout, lostNode.node(), lostNode));
            }
        }
        return nodes;
    }

    public String node() {
        return node;
    }

    NodeProcess process() {
        return process;
    }

    boolean wasStarted() {
        return startedProcess != null;
    }

    /** Returns true if this command has started the node, and it does not listen yet. */
    boolean isStartingToListen() {
        return startedProcess != null && startedProcess.isAlive() && spec != null && !Ports.isOpen(spec);
    }

    public boolean isRunning() {
        return startedProcess == null ? process.find().isPresent() : startedProcess.isAlive();
    }

    /** Starts the node once, unless it is running or is not a member. A failure is kept for {@link #startupState}. */
    public void startIfMissing(QuorumView view, Installation installation, Map<String, String> environment)
            throws IOException {
        if (isStartAttempted) {
            return;
        }
        if (isRunning()) {
            isStartAttempted = true;
            return;
        }
        if (isRemoved(view) || (!marks.hasFiles(node) && !view.hasMember(node))) {
            return;
        }
        isStartAttempted = true;
        List<Integer> usedPorts = spec == null ? List.of() : Ports.portsInUse(spec);
        if (!usedPorts.isEmpty()) {
            failureState = new StartupState(
                    node,
                    State.PORTS_TAKEN,
                    false,
                    node + " was not started: port "
                            + usedPorts.stream().map(String::valueOf).collect(Collectors.joining(", port "))
                            + " in use by another program");
            return;
        }
        try {
            if (spec != null && !marks.hasFiles(node)) {
                new LostFiles(layout).recreate(spec);
                // The node is a member that lost its files, so it must not be started as a new node.
                marks.markServed(List.of(node), marks.nodes());
            }
            new ExpiredCertificates(layout).replace(node);
            startedProcess = process.start(installation, environment);
        } catch (IOException e) {
            failureState = new StartupState(
                    node, State.ENDED, false, node + " could not be started: " + FileErrors.describe(e));
        }
    }

    /**
     * Stops a node that has not initialized its data directory by the end of its first start. Left running, it could
     * begin to vote after this command exits, without being marked as having served. If it then lost its data, it would
     * be started as a new node and could vote twice in a term.
     */
    void stopIfUninitialized(QuorumView view, Duration grace) throws IOException {
        if (startedProcess == null
                || marks.hasServed(node)
                || marks.hasData(node)
                || startupState(view).isResponding()) {
            return;
        }
        if (startedProcess.isAlive()) {
            process.stop(startedProcess.toHandle(), grace);
            failureState = new StartupState(
                    node,
                    State.NOT_BEGUN,
                    false,
                    withLogTail(node + " had not begun to initialize its data when --wait ran out, and was stopped"));
        }
    }

    /** Returns true if the node was removed, according to the members or, if none responds, its marker file. */
    private boolean isRemoved(QuorumView view) throws IOException {
        if (view.removed().contains(node)) {
            marks.markRemoved(node);
            return true;
        }
        if (view.hasMember(node)) {
            marks.clearRemoved(node);
        }
        return marks.isRemoved(node);
    }

    StartupState startupState(QuorumView view) throws IOException {
        // A removed node exits by itself. A running one that is not a member is rejoining.
        if (!isRunning() && isRemoved(view)) {
            return removedState();
        }
        Optional<NodeStatus> nodeStatus = view.find(node);
        if (nodeStatus.filter(NodeStatus::ready).isPresent()) {
            return new StartupState(node, State.READY, true, "");
        }
        if (failureState != null) {
            return failureState;
        }
        if (!isStartAttempted) {
            return stateWithoutStart(view);
        }
        if (isRunning()) {
            String problem = nodeStatus.map(NodeStatus::lagReason).orElse("");
            return new StartupState(
                    node,
                    State.COMING,
                    nodeStatus.filter(candidate -> candidate.status() != null).isPresent(),
                    problem.isEmpty() ? withLogTail(node + " is not ready yet") : node + ": " + problem);
        }
        if (startedProcess != null && startedProcess.exitValue() == REMOVED_STATUS) {
            // Trust the exit code, because the members' responses may be older.
            marks.markRemoved(node);
            return removedState();
        }
        return new StartupState(node, State.ENDED, false, withLogTail(node + describeExit()));
    }

    private StartupState removedState() {
        return new StartupState(node, State.REMOVED, false, "");
    }

    /** Returns the state of a node that was not started because its files are missing or it is marked as removed. */
    private StartupState stateWithoutStart(QuorumView view) {
        if (view.ready()) {
            // COMING means that the node is still expected to become ready.
            return view.hasMember(node)
                    ? new StartupState(node, State.COMING, false, node + " was not started yet")
                    : removedState();
        }
        return new StartupState(
                node,
                State.ENDED,
                false,
                node + " has no files in " + layout.directory() + ": they are recreated once the others are serving");
    }

    private String describeExit() {
        if (startedProcess == null) {
            return " has exited";
        }
        int status = startedProcess.exitValue();
        return " exited with code " + status
                + (status == KILLED_STATUS ? " (killed, perhaps because it ran out of memory)" : "");
    }

    private String withLogTail(String message) {
        List<String> logLines = process.logTail();
        return logLines.isEmpty() ? message : message + ":\n  " + String.join("\n  ", logLines);
    }
}
