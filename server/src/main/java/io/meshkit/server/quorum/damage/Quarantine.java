package io.meshkit.server.quorum.damage;

import com.google.common.base.Suppliers;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskProblems;
import io.meshkit.server.quorum.members.Roster;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.storage.CorruptionException;
import io.meshkit.v1.DiskProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles corruption of this member's store at run time. It keeps the member voting in Raft until the others have a
 * majority without it; only then may it discard its data and rejoin. It also receives the corruption reports of other
 * members.
 *
 * <p>The member's log and votes are still valid. If it stopped at once, a second damaged or missing member would cost
 * the majority, although an intact copy of the data exists. Thread-safe.
 */
public final class Quarantine {

    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private static final long RETRY_INTERVAL_MS = 1_000;
    private static final long TRANSFER_TIMEOUT_MS = 2_000;

    private final Replica replica;
    private final DiskProblems problems;
    private final RepairAdvice advice;
    private final MemberCalls calls;
    /** True while this member may be about to discard its data, so that others must not count on its vote. */
    private volatile boolean isLeaving;

    public Quarantine(Replica replica, DiskProblems problems, RepairAdvice advice, MemberCalls calls) {
        this.advice = advice;
        this.replica = replica;
        this.problems = problems;
        this.calls = calls;
    }

    /** Records another member's corruption, and responds with whether this member is itself intact and available. */
    public ReportDamageResponse handleReport(NodeId member, DiskProblem problem) {
        problems.report(problem.toBuilder()
                .setNode(member.value())
                .setKind(DiskProblem.Kind.CORRUPTION)
                .build());
        return ReportDamageResponse.newBuilder()
                .setCorrupted(hasLocalProblem(DiskProblem.Kind.CORRUPTION))
                .setUnavailable(isLeaving || hasLocalProblem(DiskProblem.Kind.STALLED))
                .build();
    }

    private boolean hasLocalProblem(DiskProblem.Kind kind) {
        return problems.current().stream()
                .anyMatch(problem -> problem.getKind() == kind
                        && problem.getNode().equals(replica.self().value()));
    }

    /**
     * Reports the damage and gives up the leadership. Blocks until the other available members are a majority that
     * includes an intact copy, and this member has room for a new copy. That is forever for the only member of a quorum.
     */
    public void awaitMajorityWithoutSelf(CorruptionException damage) throws InterruptedException {
        DamageReport report =
                new DamageReport(replica.self(), damage.file().toString(), String.valueOf(damage.getMessage()), calls);
        String nextSteps = DamagedMember.REJOIN_NOTICE;
        // Computed once, because it may read the whole log.
        Supplier<String> lastResort = Suppliers.memoize(() -> advice.withoutOtherMembers(damage));
        while (true) {
            Roster roster = Roster.of(replica);
            Membership members = roster.configuration();
            List<NodeId> otherVoters = members.voterIdsExcept(replica.self());
            if (replica.removalIndex().isPresent() || !members.contains(replica.self())) {
                // This member is rejoining or was removed, so the others do not need its vote.
                return;
            }
            problems.report(report.toDiskProblem(nextSteps));
            Optional<String> obstacle = advice.obstacleToRepair();
            // Set the flag before querying the others. Otherwise two corrupted members could each count on the other's
            // vote, and both stop.
            isLeaving = obstacle.isEmpty();
            Map<NodeId, ReportDamageResponse> responses = report.send(otherVoters, nextSteps);
            responses.values().removeIf(ReportDamageResponse::getUnavailable);
            Optional<NodeId> intactMember = responses.entrySet().stream()
                    .filter(entry -> !entry.getValue().getCorrupted())
                    .map(Map.Entry::getKey)
                    .findFirst();
            boolean isSpare = intactMember.isPresent()
                    && !members.changing()
                    && responses.size() > roster.permanentMembers().size() / 2;
            boolean mayLeave = isSpare && obstacle.isEmpty();
            isLeaving = mayLeave;
            if (replica.isLeader()) {
                intactMember.ifPresent(this::transferTo);
            }
            if (mayLeave) {
                return;
            }
            String updatedSteps = isSpare
                    ? "The member refuses calls, but still votes. " + obstacle.orElseThrow()
                    : describeNextSteps(roster, intactMember, lastResort);
            if (!updatedSteps.equals(nextSteps)) {
                LOG.error("CORRUPTION: {}. {}", report.finding(), updatedSteps);
                nextSteps = updatedSteps;
            }
            // Add jitter, so that two corrupted members do not keep querying each other at the same moment.
            Thread.sleep(ThreadLocalRandom.current().nextLong(RETRY_INTERVAL_MS / 2, RETRY_INTERVAL_MS * 3 / 2));
        }
    }

    /** Returns the advice for a member that the others cannot do without. */
    private static String describeNextSteps(Roster roster, Optional<NodeId> intactMember, Supplier<String> lastResort) {
        if (roster.configuration().voters().size() == 1) {
            return "The member refuses calls, and no other member has its data. Stop it, check its disk, then "
                    + lastResort.get();
        }
        String situation = "The member refuses calls, but still votes because the others need it for a majority. ";
        if (intactMember.isEmpty()) {
            return situation
                    + "No member with intact data answers, so start one. Only if none is left, stop this member and "
                    + lastResort.get();
        }
        return situation
                + (roster.permanentMembers().size() == 2
                        ? "Add a third member"
                        : "Start or replace any member that is down")
                + ", and this one then replaces its data automatically";
    }

    private void transferTo(NodeId member) {
        try {
            Waits.await(replica.transferLeadership(member, TRANSFER_TIMEOUT_MS), Deadline.inMs(TRANSFER_TIMEOUT_MS));
        } catch (RegistryException e) {
            LOG.info("Member {} did not take over the leadership: {}", member, e.getMessage());
            // A member that was elected but cannot apply entries never becomes ready, so Ratis refuses the transfer.
            if (e.code() == ErrorCode.NO_LEADER && replica.isLeader()) {
                replica.resign();
            }
        }
    }
}
