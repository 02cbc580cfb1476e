package io.omnirelay.cli.ops.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.TransferLeadershipRequest;
import io.omnirelay.cli.common.ServerLevel;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restarts the members of a quorum one at a time, and waits until each serves again. Members that are down go first,
 * then the followers, and last the leader, after it has transferred leadership.
 *
 * <p>Not thread-safe, except for {@link #stop}.
 */
public final class RollingRestart {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);

    /** How long to wait for the other members to serve. It covers an election or a load spike. */
    private static final Duration OTHERS_SERVING_TIMEOUT = Duration.ofSeconds(15);

    private static final long PAUSE_MS = 150;

    /** How a member's process is restarted. */
    public interface Restarter {
        /** Returns true if this restarter can reach the member's process. */
        boolean canRestart(String node);

        /**
         * Stops the running process and starts a new one.
         *
         * @param timeout how long to wait for the new process to serve, if the implementation can wait
         * @throws RegistryException if the new process did not start or has exited
         */
        void restart(QuorumMember member, Duration timeout) throws IOException;

        /** Makes {@link #restart} return early, but not while the member is down. May be called from any thread. */
        void stop();
    }

    private final Session session;
    private final MemberPoll poll;
    private final Restarter restarter;
    private final Progress progress;
    private volatile boolean hasBegun;
    private volatile boolean stopped;

    public RollingRestart(Session session, MemberPoll poll, Restarter restarter, Streams streams) {
        this.session = session;
        this.poll = poll;
        this.restarter = restarter;
        this.progress = new Progress(streams);
    }

    /** Stops the run before the next member. May be called from any thread. */
    public void stop() {
        stopped = true;
        restarter.stop();
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Whether a member was restarted, or may have been. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /**
     * Restarts the members.
     *
     * @param onlyNode the only member to restart, or null for all
     * @param skipStartedSince members that have started since this time are skipped
     * @param timeout how long each may take to serve again
     * @param log receives a message for each step
     * @return the final state of the quorum
     * @throws RegistryException if a restarted member does not serve again, or the others are not serving before a
     *     restart
     */
    public QuorumView run(@Nullable String onlyNode, Instant skipStartedSince, Duration timeout, Consumer<String> log)
            throws IOException {
        Duration othersTimeout = timeout.compareTo(OTHERS_SERVING_TIMEOUT) < 0 ? timeout : OTHERS_SERVING_TIMEOUT;
        QuorumView view = await(
                othersTimeout,
                current -> current.requireAccess().members().isEmpty()
                        ? Optional.of("no member answers yet")
                        : Optional.empty(),
                unmetCondition -> RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        "cannot begin a rolling restart: no member answers",
                        "Check that this machine can reach the members. If they are stopped, start them with their"
                                + " service manager, or run: omnirelay quorum up"));
        // Beside a member that is too old, each member that came back with this version would refuse its clients.
        view.nodes().stream()
                .map(QuorumView.NodeStatus::status)
                .filter(Objects::nonNull)
                .forEach(ServerLevel::requireRecentVersion);
        Set<String> remainingNodes = nodesToRestart(view, onlyNode, skipStartedSince);
        Set<String> remoteNodes = new TreeSet<>(onlyNode == null ? remainingNodes : Set.of());
        remoteNodes.removeIf(restarter::canRestart);
        remainingNodes.removeAll(remoteNodes);
        while (!remainingNodes.isEmpty() && !stopped) {
            String node = nextToRestart(view, remainingNodes);
            if (isResponding(view, node)) {
                view = await(
                        othersTimeout,
                        current -> whyOthersNotServing(current, node),
                        unmetCondition -> notRestarted(node, unmetCondition));
                view = transferLeadership(view, node, othersTimeout, log);
            }
            if (stopped) {
                break;
            }
            long startNanos = System.nanoTime();
            hasBegun = true;
            restarter.restart(member(view, node), timeout);
            view = await(
                    timeout,
                    current -> whyNotBack(current, node, startNanos),
                    unmetCondition -> notReady(
                            "timed out waiting for " + node + " to serve again after the restart command: "
                                    + unmetCondition,
                            "Check its log and omnirelay quorum status. If it needs more time, increase --wait."));
            if (stopped) {
                break;
            }
            log.accept(node + " restarted, and is serving after "
                    + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 100 / 10.0 + " s");
            remainingNodes.remove(node);
        }
        remoteNodes.forEach(node -> log.accept(node + " runs elsewhere: restart it there"));
        return view;
    }

    private static Set<String> nodesToRestart(QuorumView view, @Nullable String onlyNode, Instant skipStartedSince) {
        Set<String> members =
                view.members().stream().map(QuorumMember::getNode).collect(Collectors.toCollection(TreeSet::new));
        if (onlyNode != null) {
            if (!members.contains(onlyNode)) {
                throw RegistryException.invalid(
                        "--node: " + onlyNode + " is not a member of the quorum",
                        "Specify one of " + String.join(", ", members) + ".");
            }
            members.retainAll(Set.of(onlyNode));
        }
        Instant now = Instant.now();
        members.removeIf(node -> uptime(view, node)
                .filter(uptime -> !now.minus(uptime).isBefore(skipStartedSince))
                .isPresent());
        return members;
    }

    private static String nextToRestart(QuorumView view, Set<String> remainingNodes) {
        // False sorts first: members that are down, then followers, then the leader.
        return remainingNodes.stream()
                .min(Comparator.comparing((String node) -> isResponding(view, node))
                        .thenComparing(node -> node.equals(view.leader()))
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    private static QuorumMember member(QuorumView view, String node) {
        return view.member(node)
                .orElseThrow(() -> RegistryException.precondition(
                        node + " was removed from the quorum during the rolling restart",
                        "To list the remaining members, run: omnirelay quorum members list"));
    }

    private static boolean isResponding(QuorumView view, String node) {
        return view.find(node).filter(nodeStatus -> nodeStatus.status() != null).isPresent();
    }

    private static Optional<Duration> uptime(QuorumView view, String node) {
        return view.find(node)
                .map(NodeStatus::status)
                .map(status -> Duration.ofSeconds(
                        status.getUptime().getSeconds(), status.getUptime().getNanos()));
    }

    /** Returns why another member is not serving, which makes a restart unsafe, or empty if all are. */
    private static Optional<String> whyOthersNotServing(QuorumView view, String node) {
        return view.members().stream()
                .filter(member -> !member.getNode().equals(node))
                .flatMap(member -> whyNotServing(view, member).stream())
                .findFirst();
    }

    /** Returns why the member is not serving, or empty. Being ready implies that it has caught up with the log. */
    private static Optional<String> whyNotServing(QuorumView view, QuorumMember member) {
        Optional<NodeStatus> nodeStatus = view.find(member.getNode());
        String problem = nodeStatus.map(NodeStatus::lagReason).orElse("");
        if (!problem.isEmpty()) {
            return Optional.of(member.getNode() + ": " + problem);
        }
        if (nodeStatus.filter(NodeStatus::ready).isEmpty()) {
            return Optional.of(
                    member.getNode() + (isResponding(view, member.getNode()) ? " is not ready" : " does not answer"));
        }
        return !QuorumView.isVoter(member) ? Optional.of(member.getNode() + " has no vote yet") : Optional.empty();
    }

    /** Returns why the member's restart is not complete, or empty if its new process is serving. */
    private static Optional<String> whyNotBack(QuorumView view, String node, long startNanos) {
        Duration sinceStart = Duration.ofNanos(System.nanoTime() - startNanos);
        if (uptime(view, node)
                .filter(uptime -> uptime.compareTo(sinceStart) > 0)
                .isPresent()) {
            return Optional.of("its old process is still running");
        }
        return view.member(node)
                .map(member -> whyNotServing(view, member))
                .orElseGet(() -> Optional.of("the quorum does not list it as a member"));
    }

    /** Transfers leadership while this member is still serving, so that stopping it causes no election. */
    private QuorumView transferLeadership(QuorumView view, String node, Duration timeout, Consumer<String> log) {
        boolean hasOthers = view.voters() > 1;
        if (!view.leader().equals(node) || !hasOthers) {
            return view;
        }
        QuorumView viewAfterTransfer = await(
                timeout,
                current -> attemptLeadershipTransfer(current, node),
                unmetCondition -> notRestarted(node, unmetCondition));
        if (!stopped) {
            log.accept(node + " transferred leadership to " + viewAfterTransfer.leader());
        }
        return viewAfterTransfer;
    }

    private Optional<String> attemptLeadershipTransfer(QuorumView view, String node) {
        if (!view.leader().equals(node)) {
            return whyOthersNotServing(view, node);
        }
        try {
            // The request names no target, so any up-to-date member may take over.
            session.client()
                    .call(
                            QuorumServiceGrpc.getTransferLeadershipMethod(),
                            TransferLeadershipRequest.getDefaultInstance(),
                            CallSettings.DEFAULT.withDeadline(OTHERS_SERVING_TIMEOUT));
            return Optional.of("it is transferring leadership");
        } catch (RegistryException e) {
            return Optional.of("its leadership transfer failed: " + e.detail().getMessage());
        }
    }

    /**
     * Polls until the condition returns empty.
     *
     * @param timeoutError builds the timeout error from the condition's last text
     */
    private QuorumView await(
            Duration timeout,
            Function<QuorumView, Optional<String>> condition,
            Function<String, RegistryException> timeoutError) {
        long startNanos = System.nanoTime();
        try {
            while (true) {
                QuorumView view = poll.poll(POLL_TIMEOUT);
                Optional<String> unmetCondition = condition.apply(view);
                if (unmetCondition.isEmpty() || stopped) {
                    return view;
                }
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw timeoutError.apply(unmetCondition.get());
                }
                progress.show("waiting: " + unmetCondition.get());
                pause();
            }
        } finally {
            progress.clear();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "the rolling restart was interrupted",
                    "To check the members, run: omnirelay quorum status",
                    e);
        }
    }

    private static RegistryException notRestarted(String node, String reason) {
        return RegistryException.precondition(
                node + " was not restarted: " + reason,
                "All other members must be serving first. To check them, run: omnirelay quorum status");
    }

    /** Returns the error for a member that does not serve again after its restart. */
    public static RegistryException notReady(String message, String hint) {
        return new RegistryException(RegistryException.detail(ErrorCode.INTERNAL, message, hint)
                .setCode("NOT_READY")
                // Clear the flag that says whether a mutation was applied, because no mutation is involved.
                .clearApplied()
                .build());
    }
}
