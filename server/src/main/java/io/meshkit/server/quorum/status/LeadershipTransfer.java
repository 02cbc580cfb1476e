package io.meshkit.server.quorum.status;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskReports;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the Raft leadership to another member, at an operator's request or before a planned stop. Without a named
 * target, it picks the most up-to-date member that is ready and whose disk is healthy. A follower forwards the request
 * to the leader. Thread-safe.
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final long STATUS_TIMEOUT_MS = 1_000;

    /** The timeout of one transfer attempt, after which another member is tried. */
    private static final long ATTEMPT_MS = 2_000;

    private static final long PAUSE_MS = 100;

    private final Replica replica;
    private final Supplier<List<NodeId>> members;
    private final MemberCalls calls;

    /** @param members supplies the current voters */
    public LeadershipTransfer(Replica replica, Supplier<List<NodeId>> members, MemberCalls calls) {
        this.replica = replica;
        this.members = members;
        this.calls = calls;
    }

    /** Transfers the leadership if this node leads; otherwise asks the leader to do so. */
    public TransferLeadershipResponse transfer(TransferLeadershipRequest request, Deadline deadline) {
        Optional<NodeId> leader = replica.leader();
        if (leader.isPresent() && !leader.get().equals(replica.self())) {
            return Waits.await(
                    calls.call(
                            leader.get(),
                            NodeServiceGrpc.getTransferLeadershipMethod(),
                            request,
                            deadline.remainingMs()),
                    deadline);
        }
        return transferAsLeader(request, deadline);
    }

    /**
     * Transfers the leadership without forwarding the request.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader, INVALID_REQUEST if the target is not a
     *     member, PRECONDITION_FAILED if no other member can take over
     */
    public TransferLeadershipResponse transferAsLeader(TransferLeadershipRequest request, Deadline deadline) {
        if (!replica.isLeader()) {
            throw RegistryException.of(
                    ErrorCode.NO_LEADER, replica.self() + " is not the leader", "Retry on the leader.");
        }
        NodeId target = request.getNode().isEmpty() ? pickSuccessor(deadline) : requireVoter(request.getNode());
        return TransferLeadershipResponse.newBuilder()
                .setLeader(target.value())
                .setTerm(target.equals(replica.self()) ? replica.currentTerm() : transferTo(target, deadline))
                .build();
    }

    /**
     * Transfers the leadership, and returns the target's new term. Raft reports success only after this node has
     * persisted that term, which can take long on a slow disk. This method therefore also polls the target's status,
     * and returns as soon as the target reports itself as the leader.
     */
    private long transferTo(NodeId target, Deadline deadline) {
        DiskStatus disks = replica.diskStatus();
        // A member asks not to lead if its disk is slow, or if it recently stepped down as the leader because its
        // followers answered heartbeats but did not acknowledge its log entries.
        if (disks.avoidsLeading(target)) {
            DiskReport report = disks.otherReports().getOrDefault(target, DiskReport.UNMEASURED);
            throw RegistryException.precondition(
                    report.state() == DiskReport.State.HEALTHY
                            ? target + " recently stepped down as the leader, because it could not replicate its log"
                            : DiskReports.describe(target, report),
                    "Transfer leadership to another member, or wait until this one has recovered.");
        }
        CompletableFuture<NodeId> transfer = replica.transferLeadership(target, deadline.remainingMs());
        while (!deadline.passed() && !Thread.currentThread().isInterrupted() && !awaitBriefly(transfer)) {
            if (!replica.isLeader()) {
                Deadline statusDeadline = deadline.cappedAtMs(STATUS_TIMEOUT_MS);
                Optional<GetQuorumStatusResponse> status = tryAwait(status(target, statusDeadline), statusDeadline);
                if (status.isPresent() && status.get().getLeader().equals(target.value())) {
                    return status.get().getTerm();
                }
            }
        }
        Waits.await(transfer, deadline);
        return replica.currentTerm();
    }

    /** Returns true if the transfer ends, successfully or not, within {@link #PAUSE_MS}. */
    private static boolean awaitBriefly(CompletableFuture<?> transfer) {
        return transfer.handle((result, failure) -> true)
                .completeOnTimeout(false, PAUSE_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * Transfers the leadership before a planned stop, so that clients need not wait for an election. If an attempt
     * fails or times out, it picks a successor again.
     */
    public void handOver(Deadline deadline) {
        while (replica.isLeader()) {
            Deadline attemptDeadline = deadline.cappedAtMs(ATTEMPT_MS);
            NodeId successor;
            try {
                successor = pickSuccessor(attemptDeadline);
            } catch (RegistryException e) {
                LOG.info("Leadership was not transferred: {}", e.getMessage());
                return;
            }
            try {
                transferTo(successor, attemptDeadline);
                LOG.info("Member {} is now the leader", successor);
                return;
            } catch (RegistryException e) {
                LOG.info("Member {} did not take over the leadership: {}", successor, e.getMessage());
                if (deadline.passed() || !pause()) {
                    return;
                }
            }
        }
    }

    private static boolean pause() {
        try {
            Thread.sleep(PAUSE_MS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private NodeId requireVoter(String name) {
        List<NodeId> voters = members.get();
        return voters.stream()
                .filter(member -> member.value().equals(name))
                .findFirst()
                .orElseThrow(() -> RegistryException.invalidField(
                        "node", name + " is not a voting member", "Specify one of " + voters + "."));
    }

    private record Candidate(NodeId member, boolean ready, long logEndIndex) {}

    /** Picks the best successor. Readiness comes first, because a starting member needs seconds before it can lead. */
    private NodeId pickSuccessor(Deadline deadline) {
        Deadline statusDeadline = deadline.cappedAtMs(STATUS_TIMEOUT_MS);
        List<CompletableFuture<Candidate>> candidates = new ArrayList<>();
        for (NodeId member : members.get()) {
            if (!member.equals(replica.self()) && !replica.diskStatus().avoidsLeading(member)) {
                candidates.add(status(member, statusDeadline)
                        .thenApply(status -> new Candidate(member, status.getReady(), status.getLogEndIndex())));
            }
        }
        return candidates.stream()
                .flatMap(future -> tryAwait(future, statusDeadline).stream())
                .max(Comparator.comparing(Candidate::ready).thenComparingLong(Candidate::logEndIndex))
                .map(Candidate::member)
                .orElseThrow(() -> RegistryException.precondition(
                        "cannot transfer leadership, because no other member is reachable and healthy",
                        "Start, repair or add another member first. To check the members, run: omnirelay quorum"
                                + " status"));
    }

    private static <T> Optional<T> tryAwait(CompletableFuture<T> future, Deadline statusDeadline) {
        try {
            return Optional.of(Waits.await(future, statusDeadline));
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    private CompletableFuture<GetQuorumStatusResponse> status(NodeId member, Deadline deadline) {
        return calls.call(
                member,
                NodeServiceGrpc.getStatusMethod(),
                GetQuorumStatusRequest.getDefaultInstance(),
                deadline.remainingMs());
    }
}
