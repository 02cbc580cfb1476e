package io.omnirelay.cli.ops.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.doctor.ClockOffset;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.MemberChecks;
import io.omnirelay.cli.doctor.MemberFacts;
import io.omnirelay.cli.ops.CommandHint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the status responses of the nodes of a quorum (a registry cluster). Commands such as {@code quorum
 * status} use it to determine the leader, the members, and whether the quorum is ready.
 *
 * @param nodes the nodes that the client's configuration (client.yaml) lists, in order, followed by the other members
 * @param removed the polled nodes that are former members, and are therefore not in {@code nodes}
 */
public record QuorumView(List<NodeStatus> nodes, Set<String> removed) {
    /** The view before any node has been polled. */
    public static final QuorumView EMPTY = new QuorumView(List.of(), Set.of());

    private static final long UNKNOWN_MATCH_INDEX = -1;

    /**
     * One node's status, or the error of the call.
     *
     * @param isConfigured whether client.yaml lists the node; otherwise the quorum reported its address
     * @param running true if the node does not respond although it is known to be running
     * @param clock the offset of the node's clock, or null if the node did not report its time
     * @param localHint the advice of a diagnosis on this machine, or null if there was none
     */
    public record NodeStatus(
            String node,
            boolean isConfigured,
            boolean running,
            @Nullable GetQuorumStatusResponse status,
            @Nullable ErrorDetail error,
            @Nullable ClockOffset clock,
            @Nullable CommandHint localHint) {
        public NodeStatus(
                String node,
                boolean isConfigured,
                @Nullable GetQuorumStatusResponse status,
                @Nullable ErrorDetail error) {
            this(node, isConfigured, false, status, error, null, null);
        }

        /** Returns the result of a status call, which cannot tell whether an unresponsive node is running. */
        static NodeStatus polled(
                String node,
                boolean isConfigured,
                @Nullable GetQuorumStatusResponse status,
                @Nullable ErrorDetail error,
                @Nullable ClockOffset clock) {
            return new NodeStatus(node, isConfigured, false, status, error, clock, null);
        }

        /** Returns a copy that explains why the node does not respond although it is running. */
        public NodeStatus asRunning(ErrorDetail error, String messageSuffix, CommandHint hint) {
            return withErrorDetail(true, error, messageSuffix, hint);
        }

        /** Returns a copy that explains why the node, which is not known to be running, does not respond. */
        public NodeStatus asDown(ErrorDetail error, String messageSuffix, CommandHint hint) {
            return withErrorDetail(false, error, messageSuffix, hint);
        }

        private NodeStatus withErrorDetail(boolean running, ErrorDetail error, String messageSuffix, CommandHint hint) {
            ErrorDetail extendedError = error.toBuilder()
                    .setMessage(error.getMessage() + messageSuffix)
                    .setHint(hint.onOneLine())
                    .build();
            return new NodeStatus(node, isConfigured, running, null, extendedError, null, hint);
        }

        /** Returns a copy for a member that cannot be reached from here, but that responds to the leader. */
        public NodeStatus asSeenByLeader() {
            return new NodeStatus(node, isConfigured, true, null, null, null, null);
        }

        public boolean isOnlySeenByLeader() {
            return running && status == null && error == null;
        }

        public boolean isForbidden() {
            return error != null && ErrorCode.ofName(error.getCode()) == ErrorCode.FORBIDDEN;
        }

        public boolean hasTimedOut() {
            return error != null && ErrorCode.ofName(error.getCode()) == ErrorCode.DEADLINE_EXCEEDED;
        }

        public boolean ready() {
            return status != null && status.getReady();
        }

        /** Returns true if the node has stopped serving because its data is corrupted. It still votes. */
        public boolean isCorrupted() {
            return status != null && !ready() && corruptedNodes(status).anyMatch(node::equals);
        }

        String leader() {
            return status == null ? "" : status.getLeader();
        }

        public String role() {
            return status == null ? "" : status.getRole();
        }

        /** Returns the node's own explanation of why it lags, or an empty string. */
        public String lagReason() {
            return status == null ? "" : status.getTrouble();
        }
    }

    /**
     * Returns true if a majority of the voters is ready and agrees on the leader. A member that is not in client.yaml
     * and does not respond is not counted, as it may only be unreachable from here. That is safe, because a node
     * reports ready only if it is in contact with a majority.
     */
    public boolean ready() {
        String leader = leader();
        List<NodeStatus> countedVoters = nodes.stream()
                .filter(nodeStatus ->
                        isVoter(nodeStatus.node()) && (nodeStatus.isConfigured() || nodeStatus.status() != null))
                .toList();
        long agreeingCount = countedVoters.stream()
                .filter(nodeStatus -> (nodeStatus.ready() || nodeStatus.isCorrupted())
                        && nodeStatus.leader().equals(leader))
                .count();
        return !leader.isEmpty()
                && agreeingCount > countedVoters.size() / 2
                && countedVoters.stream().anyMatch(NodeStatus::ready);
    }

    /**
     * Returns a copy in which each node's member list says who leads and who responded to this poll. A status response
     * leaves these fields unset, which would be printed as false.
     */
    QuorumView withMemberStates() {
        return new QuorumView(nodes.stream().map(this::withMemberStates).toList(), removed);
    }

    private NodeStatus withMemberStates(NodeStatus nodeStatus) {
        if (nodeStatus.status() == null) {
            return nodeStatus;
        }
        GetQuorumStatusResponse.Builder status = nodeStatus.status().toBuilder();
        for (QuorumMember.Builder member : status.getMembersBuilderList()) {
            member.setLeader(member.getNode().equals(status.getLeader()))
                    .setReachable(find(member.getNode()).map(NodeStatus::status).isPresent())
                    .setMatchIndex(UNKNOWN_MATCH_INDEX);
        }
        return NodeStatus.polled(
                nodeStatus.node(), nodeStatus.isConfigured(), status.build(), null, nodeStatus.clock());
    }

    /** Whether any member reports that the node's data is corrupted. */
    public boolean reportsCorruptionOf(String node) {
        return nodes.stream()
                .anyMatch(nodeStatus -> nodeStatus.status() != null
                        && corruptedNodes(nodeStatus.status()).anyMatch(node::equals));
    }

    private static Stream<String> corruptedNodes(GetQuorumStatusResponse status) {
        return status.getDiskProblemsList().stream()
                .filter(problem -> problem.getKind() == DiskProblem.Kind.CORRUPTION)
                .map(DiskProblem::getNode);
    }

    /** Returns true if a backup is being restored. The members then report ready, but reject other calls. */
    public boolean isRestoring() {
        return nodes.stream()
                .anyMatch(nodeStatus -> nodeStatus.ready()
                        && nodeStatus.status() != null
                        && nodeStatus.status().getRestoreInProgress());
    }

    /**
     * Returns true if any node is ready, which proves that a majority follows its leader. The other members of that
     * majority need not be ready, or reachable from here.
     */
    public boolean hasMajority() {
        return nodes.stream().anyMatch(NodeStatus::ready);
    }

    /** Returns true if the quorum serves clients. */
    public boolean isServing() {
        return hasMajority() && !isRestoring();
    }

    /** Runs the health checks on the members that responded. */
    public List<Finding> findings() {
        List<MemberFacts> members = new ArrayList<>();
        for (NodeStatus nodeStatus : nodes) {
            if (nodeStatus.status() != null) {
                members.add(new MemberFacts(nodeStatus.node(), nodeStatus.status(), nodeStatus.clock()));
            }
        }
        return MemberChecks.check(members, Instant.now());
    }

    /** Returns the error if the credential may not read any node's status. The quorum's health is then unknown. */
    public Optional<ErrorDetail> refusal() {
        return nodes.stream().anyMatch(nodeStatus -> nodeStatus.status() != null)
                ? Optional.empty()
                : nodes.stream().filter(NodeStatus::isForbidden).findFirst().map(NodeStatus::error);
    }

    /** Returns this view, or throws its {@link #refusal}, which would otherwise be reported as an outage. */
    public QuorumView requireAccess() {
        refusal().ifPresent(error -> {
            throw new RegistryException(error);
        });
        return this;
    }

    /** Whether every node is ready. */
    public boolean allReady() {
        return ready() && nodes.stream().allMatch(NodeStatus::ready);
    }

    /** Returns the number of voters or, if no node responds, the number of polled nodes. */
    public int voters() {
        List<QuorumMember> members = members();
        return members.isEmpty()
                ? nodes.size()
                : (int) members.stream().filter(QuorumView::isVoter).count();
    }

    public static boolean isVoter(QuorumMember member) {
        // A listener is a non-voting member, like a learner in etcd.
        return !member.getMembership().equals("listener");
    }

    private boolean isVoter(String node) {
        return member(node).map(QuorumView::isVoter).orElse(true);
    }

    /** Returns the leader of the newest term that any node reports, or an empty string. */
    public String leader() {
        return nodes.stream()
                .filter(nodeStatus -> !nodeStatus.leader().isEmpty())
                .max(Comparator.comparingLong(QuorumView::term))
                .map(NodeStatus::leader)
                .orElse("");
    }

    public String describeLeader() {
        return leader().isEmpty() ? "no leader" : leader() + " is the leader";
    }

    private static long term(NodeStatus nodeStatus) {
        return nodeStatus.status() == null ? -1 : nodeStatus.status().getTerm();
    }

    /** Returns the members according to the leader, or else to the node with the highest commit index. */
    public List<QuorumMember> members() {
        String leader = leader();
        return nodes.stream()
                .filter(nodeStatus -> nodeStatus.status() != null)
                .max(Comparator.comparing(
                                (NodeStatus nodeStatus) -> nodeStatus.node().equals(leader))
                        .thenComparing(nodeStatus -> nodeStatus.status() == null
                                ? -1
                                : nodeStatus.status().getCommittedIndex()))
                .map(NodeStatus::status)
                .map(GetQuorumStatusResponse::getMembersList)
                .orElse(List.of());
    }

    public Optional<QuorumMember> member(String node) {
        return members().stream()
                .filter(member -> member.getNode().equals(node))
                .findFirst();
    }

    /**
     * Returns true if the quorum is ready and lists the node as a member. Readiness is required because the member list
     * of a quorum that is not ready may still contain a removed node.
     */
    public boolean hasMember(String node) {
        return ready() && member(node).isPresent();
    }

    public Optional<NodeStatus> find(String node) {
        return nodes.stream()
                .filter(nodeStatus -> nodeStatus.node().equals(node))
                .findFirst();
    }
}
