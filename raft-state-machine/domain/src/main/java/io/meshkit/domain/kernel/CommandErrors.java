package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RestoreRow;
import java.util.List;
import java.util.stream.Collectors;

/** The errors of the checks that apply to every command, whatever its RPC. */
final class CommandErrors {
    private CommandErrors() {}

    // Request ids and preconditions

    static ErrorDetail requestIdMissing() {
        return Errors.invalid(
                "options.requestId", "the request id is missing", "Set options.requestId to a unique value.");
    }

    static ErrorDetail requestIdReused(String requestId) {
        return Errors.ofField(
                ErrorCode.INVALID_REQUEST,
                "options.requestId",
                "request id " + requestId + " was used for another mutation",
                "Use a new request id for each mutation, and reuse it only for retries.");
    }

    static ErrorDetail excludedByIfNoneMatch(RecordRef<?> ref, RecordMeta meta, String ifNoneMatch) {
        return Errors.alreadyExists(
                ref.kind().name(),
                ref.name(),
                meta.getModRevision(),
                "The request has the condition if_none_match " + ifNoneMatch
                        + ". Omit it to change the existing record.");
    }

    static ErrorDetail revisionMismatch(RecordRef<?> ref, RecordMeta meta, String difference) {
        return RegistryException.detail(
                        ErrorCode.REVISION_MISMATCH,
                        ref.kind().name() + " " + ref.name() + " has changed: its " + difference,
                        "Read the record again, and retry if the change is still needed.")
                .setCurrentRevision(meta.getModRevision())
                .build();
    }

    static ErrorDetail changedTwice(RecordRef<?> ref) {
        return Errors.of(
                ErrorCode.INVALID_REQUEST,
                ref.kind().name() + " " + ref.name() + " changes more than once in the transaction",
                "Combine the changes into one operation.");
    }

    // Limits

    static ErrorDetail tooManyRecords(long max, String kind) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has reached its limit of " + max + " " + Errors.plural(kind),
                "Delete those that are no longer needed.");
    }

    static ErrorDetail tooManyLeases(long max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has reached its limit of " + max + " leases",
                "Deregister unused peers, workers and election candidates, or raise limits.peers-max on every node.");
    }

    static ErrorDetail postponed() {
        return Errors.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the mutation was not applied, because too many mutations of large records are in progress",
                "Retry with the same request id, and send fewer at a time.");
    }

    // Restores

    static ErrorDetail restoreInProgress(RestoreRow restore) {
        return Errors.of(
                ErrorCode.NO_QUORUM,
                "the registry is being restored from a backup; " + restore.getRecords()
                        + " records have been restored so far",
                "Retry later. If the restore was interrupted, 'omnirelay quorum status' shows the"
                        + " command that finishes it.");
    }

    static ErrorDetail revisionTooHigh(long floor) {
        return Errors.precondition(
                "cannot restore or recover: revisions would continue at " + floor
                        + ", which is too close to the maximum of 2^53",
                "New revisions start at the current time in microseconds, or above those of the backup."
                        + " Check this machine's clock, and the revision and time of the backup.");
    }

    static ErrorDetail leasesPaused(long remainingMs) {
        return RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        "new leases are paused, because a leader or worker from before the registry was restored"
                                + " may hold its lease for another " + Math.ceilDiv(remainingMs, 1_000) + " s",
                        "Wait, and then retry. If all earlier leaders and workers have stopped, an administrator can"
                                + " end the pause by saving a backup and restoring it with --skip-lease-wait.")
                .setRetryDelay(Times.duration(Math.min(remainingMs, LeasePauses.RETRY_DELAY_MS_MAX)))
                .build();
    }

    // Regions

    static ErrorDetail mixedTransaction() {
        return Errors.precondition(
                "the transaction includes both replicated records and records that are local to this region",
                "Use one transaction for the replicated records, and another for the local ones.");
    }

    static ErrorDetail writesFenced(String region) {
        return Errors.precondition(
                "an operator has fenced (blocked) writes in region " + region,
                "To see who did so and why, run 'omnirelay mesh audit list --rpc FenceWrites'."
                        + " To allow writes again, run: omnirelay mesh replication unfence");
    }

    static ErrorDetail writesPaused(Failover failover) {
        return RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        "writes are paused for the failover from " + failover.getFrom() + " to " + failover.getTo(),
                        "Retry shortly. To see the progress, run: omnirelay mesh replication status")
                .setRetryDelay(Times.duration(RegionContext.RETRY_DELAY_MS))
                .build();
    }

    static ErrorDetail kindNotReplicable(String field, String kind) {
        return Errors.invalid(
                field + ".kinds",
                "the kind " + Check.quote(kind) + " cannot be selected for replication",
                "Choose from: " + String.join(", ", ReplicatedScope.SELECTABLE_KINDS) + ".");
    }

    static ErrorDetail namespacesWithoutShards(String field) {
        return Errors.invalid(
                field + ".namespaces",
                "the replication scope lists namespaces, but does not include shards",
                "Add the kind shard, or omit the namespaces.");
    }

    static ErrorDetail regionRecovering(String localRegion) {
        return Errors.of(
                ErrorCode.NO_QUORUM,
                "region " + localRegion
                        + " was recovered, and serves no clients until it has copied the primary's records and"
                        + " revocations",
                "Use another region, or retry later. To see the progress, run: omnirelay mesh replication status");
    }

    static ErrorDetail notPrimary(String localRegion, Topology topology, ErrorDetail.Primary address) {
        List<String> nodes = address.getNodesList().stream()
                .map(node ->
                        node.getHost() + ":" + (node.getHttpsPort() > 0 ? node.getHttpsPort() : node.getGrpcPort()))
                .toList();
        return Errors.precondition(
                        "region " + localRegion + " cannot accept this request: the primary is " + topology.primary()
                                + " (failover epoch " + topology.epoch() + ")",
                        "Send the request to " + String.join(" or ", nodes) + ".")
                .toBuilder()
                .setPrimary(address)
                .build();
    }

    // Action policies

    static ErrorDetail approvalNotRequired() {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                "options.requestApproval",
                "no policy requires an approval for this request",
                "Send it again without requesting an approval.");
    }

    static ErrorDetail requirementsNotMet(List<PolicyRequirement> unmet) {
        String message = unmet.stream()
                .map(requirement -> "policy " + requirement.getPolicy() + " requires " + requirement.getDetail())
                .collect(Collectors.joining("; "));
        String remedies = unmet.stream()
                .map(requirement -> remedyFor(requirement.getKind()))
                .distinct()
                .collect(Collectors.joining(" "));
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                optionFieldFor(unmet.getFirst().getKind()),
                message,
                remedies + " A dry run lists all requirements.");
    }

    private static String remedyFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "Specify a reason with --reason, options.reason or the header x-meshkit-reason.";
            case APPROVAL ->
                "Request approval with --request-approval, options.requestApproval or the header"
                        + " x-meshkit-request-approval. Once it is approved, send the same request with"
                        + " --approval, options.approvalId or the header x-meshkit-approval.";
            case TICKET ->
                "Specify a change ticket with --ticket, options.changeTicket or the header"
                        + " x-meshkit-change-ticket.";
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("unknown kind of policy requirement");
        };
    }

    private static String optionFieldFor(PolicyRequirement.Kind kind) {
        return switch (kind) {
            case REASON -> "options.reason";
            case TICKET -> "options.changeTicket";
            case APPROVAL -> "options.approvalId";
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("unknown kind of policy requirement");
        };
    }
}
