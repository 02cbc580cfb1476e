package io.meshkit.domain.leadership;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.ResignResponse;
import java.util.List;
import java.util.TreeSet;

/** Handles Resign, which ends a leadership or a wait for it. Without the campaign's lease, it is a forced release. */
final class ResignHandler extends RecordHandlerWrapper<ResignRequest, Leadership> {
    ResignHandler() {
        super(RecordHandler.changing(
                LEADERSHIP,
                ResignRequest.getDefaultInstance(),
                ResignResponse.getDefaultInstance(),
                request -> LEADERSHIP.ref(request.getScope()),
                ResignHandler::checkRequest,
                ResignHandler::resign));
    }

    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    @Override
    public HandlerReply decide(CommandContext context, ResignRequest request) {
        Leadership before = request.getLeaseId() == 0 && context.featureLevel() >= FeatureLevel.SEPARATE_CAMPAIGNS
                ? LEADERSHIP.get(context.view(), LEADERSHIP.ref(request.getScope()))
                : null;
        HandlerReply reply = wrapped.decide(context, request);
        if (before != null && reply instanceof HandlerReply.Accepted accepted) {
            ResignResponse.Builder response = (ResignResponse.Builder) accepted.response();
            response.setForced(response.getLeadership().getLeaseId() != before.getLeaseId());
        }
        return reply;
    }

    private static void checkRequest(ResignRequest request, Check check) {
        check.id("scope", request.getScope())
                .id("candidateId", request.getCandidateId())
                .lease("leaseId", request.getLeaseId());
    }

    private static Decision<Leadership> resign(CommandContext context, ResignRequest request, Leadership current) {
        List<Long> leaseIds = Elections.leasesOf(current, request.getCandidateId());
        // The caller is neither the leader nor a candidate, so succeed without a change.
        if (leaseIds.isEmpty()) {
            return Decision.put(current);
        }
        if (request.getLeaseId() == 0 && leaseIds.size() > 1) {
            return Decision.refuse(Errors.precondition(
                    "election " + current.getScope() + " has " + leaseIds.size() + " candidates with the id "
                            + request.getCandidateId(),
                    "Choose one by its lease (--lease in the CLI). In the order of their turns, the leases are "
                            + leaseIds + "."));
        }
        long leaseId = request.getLeaseId() == 0 ? leaseIds.getFirst() : request.getLeaseId();
        if (!leaseIds.contains(leaseId)) {
            return Decision.refuse(Errors.leaseExpired(
                    leaseId, "candidate " + request.getCandidateId() + " has lease " + leaseIds.getFirst()));
        }
        // Remove the candidate. If it was the leader, the next one in the queue is elected.
        return Decision.put(Elections.withoutLeases(context, current, new TreeSet<>(List.of(leaseId))));
    }
}
