package io.meshkit.jepsen.nemesis;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumMemberRecord.State;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RemoveQuorumMemberRequest;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import io.meshkit.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Adds, removes and replaces Raft members in a fault test, using the operator's RPCs. Each method blocks, and retries
 * against the current leader until the change is confirmed or two minutes have passed. Thread-safe.
 */
final class MembershipChanger {
    private static final long CHANGE_TIMEOUT_MS = 120_000;
    private static final long RETRY_INTERVAL_MS = 300;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private final Cluster cluster;
    private volatile String lastError = "";

    MembershipChanger(Cluster cluster) {
        this.cluster = cluster;
    }

    String lastError() {
        return lastError;
    }

    /** Adds a running node, and returns true once it is a voter. */
    boolean add(Node newNode) throws InterruptedException {
        AddQuorumMemberRequest request = cluster.addMemberRequest(newNode);
        boolean succeeded = retryUntil(
                members -> isMember(members, newNode),
                leader -> cluster.call(leader, CALL_TIMEOUT, QuorumServiceGrpc.getAddQuorumMemberMethod(), request));
        if (succeeded) {
            cluster.markJoined(newNode);
        }
        return succeeded;
    }

    /** Removes a node permanently, and returns true on success. */
    boolean remove(Node removedNode) throws InterruptedException {
        boolean succeeded = retryUntil(members -> isRemoved(members, removedNode), leader -> {
            if (!ensureNotLeader(leader, removedNode)) {
                return;
            }
            cluster.call(
                    leader,
                    CALL_TIMEOUT,
                    QuorumServiceGrpc.getRemoveQuorumMemberMethod(),
                    RemoveQuorumMemberRequest.newBuilder()
                            .setNode(removedNode.id())
                            .build());
        });
        if (succeeded) {
            cluster.markRemoved(removedNode);
        }
        return succeeded;
    }

    /** Replaces a node with a running one, and returns true on success. */
    boolean replace(Node removedNode, Node newNode) throws InterruptedException {
        AddQuorumMemberRequest addresses = cluster.addMemberRequest(newNode);
        boolean succeeded =
                retryUntil(members -> isMember(members, newNode) && isRemoved(members, removedNode), leader -> {
                    if (!ensureNotLeader(leader, removedNode)) {
                        return;
                    }
                    cluster.call(
                            leader,
                            CALL_TIMEOUT,
                            QuorumServiceGrpc.getReplaceQuorumMemberMethod(),
                            ReplaceQuorumMemberRequest.newBuilder()
                                    .setReplaced(removedNode.id())
                                    .setNode(newNode.id())
                                    .setHttpsAddress(addresses.getHttpsAddress())
                                    .setGrpcAddress(addresses.getGrpcAddress())
                                    .setRaftAddress(addresses.getRaftAddress())
                                    .setNodeAddress(addresses.getNodeAddress())
                                    .build());
                });
        if (succeeded) {
            cluster.markJoined(newNode);
            cluster.markRemoved(removedNode);
        }
        return succeeded;
    }

    /**
     * Returns true if the node is not the leader. Otherwise starts a leadership transfer and returns false, because the
     * leader cannot be removed.
     */
    private boolean ensureNotLeader(String leader, Node removedNode) {
        if (!leader.equals(removedNode.id())) {
            return true;
        }
        cluster.call(
                leader,
                CALL_TIMEOUT,
                QuorumServiceGrpc.getTransferLeadershipMethod(),
                TransferLeadershipRequest.getDefaultInstance());
        return false;
    }

    /** Waits until all members report the expected membership, and returns how many do. */
    long awaitAgreement() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            Set<String> expectedIds = new TreeSet<>(cluster.ids());
            long agreeingNodes = cluster.queryStatuses().values().stream()
                    .filter(status -> expectedIds.equals(memberIds(status)))
                    .count();
            if (agreeingNodes == expectedIds.size() || hasTimedOut(startNanos)) {
                return agreeingNodes;
            }
            Thread.sleep(RETRY_INTERVAL_MS);
        }
    }

    private static Set<String> memberIds(GetQuorumStatusResponse status) {
        return status.getMembersList().stream()
                .filter(member -> member.getMembership().equals(WipeNemesis.VOTER))
                .map(QuorumMember::getNode)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean retryUntil(Predicate<ListQuorumMembersResponse> isDone, Consumer<String> attempt)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!hasTimedOut(startNanos)) {
            try {
                String leader = cluster.leader();
                if (leader.isEmpty()) {
                    lastError = "there is no leader";
                } else {
                    ListQuorumMembersResponse members = cluster.call(
                            leader,
                            CALL_TIMEOUT,
                            QuorumServiceGrpc.getListQuorumMembersMethod(),
                            ListQuorumMembersRequest.getDefaultInstance());
                    if (isDone.test(members)) {
                        return true;
                    }
                    if (!isInProgress(members)) {
                        attempt.accept(leader);
                    }
                }
            } catch (RegistryException e) {
                lastError = String.valueOf(e.getMessage());
            }
            Thread.sleep(RETRY_INTERVAL_MS);
        }
        return false;
    }

    private static boolean hasTimedOut(long startNanos) {
        return System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(CHANGE_TIMEOUT_MS);
    }

    private static boolean isInProgress(ListQuorumMembersResponse members) {
        return List.of("joining", "leaving").contains(members.getChange().getPhase());
    }

    /** Returns true if the node votes in Raft, and the registry's own membership records list it as a member too. */
    private static boolean isMember(ListQuorumMembersResponse members, Node node) {
        return isVoter(members, node) && hasRecordedState(members, node, State.MEMBER);
    }

    private static boolean isRemoved(ListQuorumMembersResponse members, Node node) {
        return !isVoter(members, node) && hasRecordedState(members, node, State.REMOVED);
    }

    private static boolean isVoter(ListQuorumMembersResponse members, Node node) {
        return members.getMembersList().stream()
                .anyMatch(member -> member.getNode().equals(node.id())
                        && member.getMembership().equals(WipeNemesis.VOTER));
    }

    private static boolean hasRecordedState(ListQuorumMembersResponse members, Node node, State state) {
        return members.getHistoryList().stream()
                .anyMatch(record -> record.getNode().equals(node.id()) && record.getState() == state);
    }
}
