package io.meshkit.domain.leadership;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.DeleteLeadershipRequest;
import io.meshkit.v1.DeleteLeadershipResponse;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipCandidate;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.ResignResponse;
import java.util.List;
import java.util.TreeSet;

/**
 * The handlers of leader election for applications: Campaign, Resign and DeleteLeadership. Each election is a record,
 * called a scope, with one leader and a queue of candidates. Lease renewal is not handled here, because keep-alives do
 * not go through the Raft log.
 */
public final class LeadershipHandlers {
    private LeadershipHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new CampaignHandler(),
                RecordHandler.changing(
                        LEADERSHIP,
                        ResignRequest.getDefaultInstance(),
                        ResignResponse.getDefaultInstance(),
                        request -> LEADERSHIP.ref(request.getScope()),
                        LeadershipHandlers::checkResign,
                        LeadershipHandlers::resign),
                RecordHandler.changing(
                        LEADERSHIP,
                        DeleteLeadershipRequest.getDefaultInstance(),
                        DeleteLeadershipResponse.getDefaultInstance(),
                        request -> LEADERSHIP.ref(request.getScope()),
                        (request, check) -> check.id("scope", request.getScope()),
                        LeadershipHandlers::delete));
    }

    private static void checkResign(ResignRequest request, Check check) {
        check.id("scope", request.getScope())
                .id("candidateId", request.getCandidateId())
                .lease("leaseId", request.getLeaseId());
    }

    private static Decision<Leadership> resign(CommandContext context, ResignRequest request, Leadership current) {
        long heldLeaseId = leaseOf(current, request.getCandidateId());
        // The caller is neither the leader nor a candidate, so succeed without a change.
        if (heldLeaseId == 0) {
            return Decision.put(current);
        }
        if (request.getLeaseId() > 0 && request.getLeaseId() != heldLeaseId) {
            return Decision.refuse(Errors.leaseExpired(
                    request.getLeaseId(), "candidate " + request.getCandidateId() + " has lease " + heldLeaseId));
        }
        // Remove the candidate. If it was the leader, the next one in the queue is elected.
        return Decision.put(Elections.withoutLeases(context, current, new TreeSet<>(List.of(heldLeaseId))));
    }

    private static Decision<Leadership> delete(
            CommandContext context, DeleteLeadershipRequest request, Leadership current) {
        return current.getLeaderId().isEmpty()
                ? Decision.remove()
                : Decision.refuse(LeadershipErrors.deletionWithLeader(current));
    }

    /** Returns the lease id of the given leader or waiting candidate; 0 if it is neither. */
    static long leaseOf(Leadership scope, String candidateId) {
        if (scope.getLeaderId().equals(candidateId)) {
            return scope.getLeaseId();
        }
        return scope.getCandidatesList().stream()
                .filter(queuedCandidate -> queuedCandidate.getCandidateId().equals(candidateId))
                .mapToLong(LeadershipCandidate::getLeaseId)
                .findFirst()
                .orElse(0);
    }
}
