package io.meshkit.domain.leadership;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipCandidate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles Campaign, the RPC of leader election for applications. Candidates compete for a named scope, such as
 * {@code billing}. The candidate becomes leader if the scope has no leader; otherwise it joins the queue or is
 * rejected.
 *
 * <p>Each campaign gets a new lease, which identifies it: two processes may well use the same id. The response contains its id and, if the candidate was elected, the fencing token.
 */
final class CampaignHandler extends RecordHandlerWrapper<CampaignRequest, Leadership> {
    CampaignHandler() {
        super(RecordHandler.creating(
                LEADERSHIP,
                CampaignRequest.getDefaultInstance(),
                CampaignResponse.getDefaultInstance(),
                request -> LEADERSHIP.ref(request.getScope()),
                CampaignHandler::checkRequest,
                CampaignHandler::campaign));
    }

    /** Callers with access to only some scopes may use this RPC. */
    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    @Override
    public HandlerReply decide(CommandContext context, CampaignRequest request) {
        HandlerReply reply = wrapped.decide(context, request);
        if (reply instanceof HandlerReply.Accepted accepted) {
            CampaignResponse.Builder response = (CampaignResponse.Builder) accepted.response();
            Leadership leadership = response.getLeadership();
            // Among the candidates with this id, the new one is the last.
            long leaseId =
                    Elections.leasesOf(leadership, request.getCandidateId()).getLast();
            boolean elected = leadership.getLeaseId() == leaseId;
            response.setLeaseId(leaseId)
                    .setElected(elected)
                    .setFencingToken(elected ? leadership.getFencingToken() : 0);
        }
        return reply;
    }

    private static void checkRequest(CampaignRequest request, Check check) {
        check.id("scope", request.getScope())
                .text("kind", request.getKind())
                .id("candidateId", request.getCandidateId())
                .leaseTtl("ttl", request.getTtl())
                .labels("labels", request.getLabelsMap());
    }

    private static Decision<Leadership> campaign(
            CommandContext context, CampaignRequest request, @Nullable Leadership current) {
        // New leases may be refused, for example for a while after a restore.
        ErrorDetail leaseError = LeaseRows.checkMayGrant(context, LeasePauses.nameForScope(request.getScope()));
        if (leaseError != null) {
            return Decision.refuse(leaseError);
        }
        LeadershipCandidate candidate = LeadershipCandidate.newBuilder()
                .setCandidateId(request.getCandidateId())
                .setLeaseId(context.nextUniqueId())
                .setTtl(Times.duration(Times.ms(request.getTtl())))
                .setQueuedAt(context.time())
                .putAllLabels(request.getLabelsMap())
                .build();
        Leadership.Builder updatedScope = current == null
                ? Leadership.newBuilder().setScope(request.getScope()).setKind(request.getKind())
                : current.toBuilder();
        // Older levels let a campaign replace the one with its id, although that process may still be acting.
        boolean replacesSameId = context.featureLevel() < FeatureLevel.SEPARATE_CAMPAIGNS;
        if (updatedScope.getLeaderId().isEmpty()
                || (replacesSameId && updatedScope.getLeaderId().equals(request.getCandidateId()))) {
            Elections.elect(context, updatedScope, candidate);
            return putIfItFits(context, current, updatedScope.build());
        }
        int queueIndex = replacesSameId ? queueIndexOf(updatedScope, request.getCandidateId()) : -1;
        if (queueIndex >= 0) {
            LeadershipCandidate queuedCandidate = updatedScope.getCandidates(queueIndex);
            updatedScope.setCandidates(queueIndex, candidate.toBuilder().setQueuedAt(queuedCandidate.getQueuedAt()));
            return putIfItFits(context, current, updatedScope.build());
        }
        if (!request.getQueue()) {
            return Decision.refuse(Errors.precondition(
                    updatedScope.getScope() + " is already held by "
                            + (updatedScope.getLeaderId().equals(request.getCandidateId())
                                    ? "an earlier campaign of "
                                    : "")
                            + updatedScope.getLeaderId(),
                    "Retry later, or set queue to true in the request (--queue in the CLI) to wait for it."));
        }
        if (updatedScope.getCandidatesCount() >= DomainLimits.LEADERSHIP_CANDIDATES_MAX) {
            return Decision.refuse(Errors.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "election " + updatedScope.getScope() + " has reached the limit of "
                            + DomainLimits.LEADERSHIP_CANDIDATES_MAX + " waiting candidates",
                    "Retry after some candidates have resigned."));
        }
        return putIfItFits(
                context, current, updatedScope.addCandidates(candidate).build());
    }

    /** Only labels can make the record large, so a campaign that adds none is accepted even beyond the limit. */
    private static Decision<Leadership> putIfItFits(
            CommandContext context, @Nullable Leadership current, Leadership updated) {
        boolean fits = context.featureLevel() < FeatureLevel.STORAGE_CHARGES
                || updated.getSerializedSize() <= DomainLimits.LEADERSHIP_BYTES_MAX
                || (current != null && labelChars(updated) <= labelChars(current));
        return fits ? Decision.put(updated) : Decision.refuse(tooLarge(updated));
    }

    private static long labelChars(Leadership scope) {
        return Stream.concat(
                        Stream.of(scope.getLeaderLabelsMap()),
                        scope.getCandidatesList().stream().map(LeadershipCandidate::getLabelsMap))
                .flatMap(labels -> labels.entrySet().stream())
                .mapToLong(label -> label.getKey().length() + label.getValue().length())
                .sum();
    }

    private static int queueIndexOf(Leadership.Builder scope, String candidate) {
        for (int i = 0; i < scope.getCandidatesCount(); i++) {
            if (scope.getCandidates(i).getCandidateId().equals(candidate)) {
                return i;
            }
        }
        return -1;
    }

    private static ErrorDetail tooLarge(Leadership election) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "election " + election.getScope() + " would take "
                        + Quantities.formatBytes(election.getSerializedSize())
                        + " with its candidates, and the limit is "
                        + Quantities.formatBytes(DomainLimits.LEADERSHIP_BYTES_MAX),
                "Give the candidates fewer or shorter labels.");
    }
}
