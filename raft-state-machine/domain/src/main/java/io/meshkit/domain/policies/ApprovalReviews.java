package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ApprovalKind.APPROVAL;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.Authorization;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ApplyApprovalRequest;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalMutationResponse;
import io.meshkit.v1.ApprovalReview;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RejectMutationRequest;
import io.meshkit.v1.ReviewApprovalsRequest;
import io.meshkit.v1.ReviewApprovalsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Shows approval requests to one caller. Dry runs with the caller's rights decide what it may see and do, so that no rule
 * is written twice. Not thread-safe; use one instance for each call.
 */
public final class ApprovalReviews {
    private static final int REVIEWS_MAX = 50;

    /** A response ends once it has this size, including the cost of parsing its documents. No review is larger. */
    private static final long RESPONSE_BYTES = 4 << 20;

    /** The RPCs that are complete after one call, and whose response the requester does not need. */
    private static final Pattern APPLICABLE_RPCS = Pattern.compile(
            "\\w+(Peer|Cluster|Shard|ShardStatus|Config|ConfigRelease|Service|Role|Policy|Quota|Plan|Access|Writes)|Revoke\\w+|Transact|PromoteRegion");

    /** Evaluates a command without writing anything, and passes on the changes that it would make. */
    public interface DryRuns {
        CommandOutcome run(Command command, Consumer<RecordChange> changes);
    }

    private final DryRuns dryRuns;
    private final KindCatalog kinds;
    private final Function<Message, CommandHandler<?>> handlers;
    private final StoreView view;
    private final Grants grants;
    private final long nowMs;
    private long responseBytes;

    public ApprovalReviews(
            DryRuns dryRuns,
            KindCatalog kinds,
            Function<Message, CommandHandler<?>> handlers,
            StoreView view,
            Grants grants,
            long nowMs) {
        this.dryRuns = dryRuns;
        this.kinds = kinds;
        this.handlers = handlers;
        this.view = view;
        this.grants = grants;
        this.nowMs = nowMs;
    }

    public ReviewApprovalsResponse.Builder list(ReviewApprovalsRequest request) {
        Check check = new Check();
        String search = Filters.parseSearch(request.getSearch(), check);
        requireClean(check);
        ReviewApprovalsResponse.Builder response = ReviewApprovalsResponse.newBuilder();
        if (request.getWithRejections()) {
            response.addAllRejections(Rejections.of(view, grants.caller().principal(), nowMs));
        }
        try (Cursor cursor = Range.ofRecordKind(APPROVAL.tag()).scan(view)) {
            while (cursor.next()) {
                Approval approval = APPROVAL.read(cursor.value());
                boolean mayRead = isRequester(approval) || mayRead(APPROVAL, approval);
                if (mayRead && !Approvals.matches(search, approval)) {
                    continue;
                }
                boolean mayReject = mayReject(approval);
                // The search comes last, so that the time of a call says nothing about the text of a hidden request.
                if (!mayRead && !(mayReject && Approvals.matches(search, approval))) {
                    continue;
                }
                if (response.getReviewsCount() == REVIEWS_MAX || responseBytes >= RESPONSE_BYTES) {
                    return response.setHasMore(true);
                }
                ApprovalReview.Builder review = review(approval, mayReject, request.getWithChanges());
                if (!request.getWithChanges() || review.getChangesCount() > 0) {
                    review.getApprovalBuilder().clearMutation();
                }
                responseBytes += review.getApproval().getSerializedSize();
                response.addReviews(review);
            }
        }
        return response;
    }

    /** Returns the result of the caller's earlier attempt with this request id, if that has used the approval. */
    public Optional<MutationResult> earlierResult(ApplyApprovalRequest request) {
        String requestId = request.getOptions().getRequestId();
        if (!Check.isRequestId(requestId)) {
            return Optional.empty();
        }
        try (Cursor cursor = Range.prefix(Tables.INDEX, RowKeys.auditByRequestPrefix(requestId))
                .scan(view)) {
            while (cursor.next()) {
                AuditEntry entry = Journal.get(view, RowKeys.revisionOf(cursor.key()));
                if (entry != null && hasUsed(entry, request.getId())) {
                    return Optional.of(MutationResult.newBuilder()
                            .setRevision(entry.getRevision())
                            .setChanged(true)
                            .setReplayed(true)
                            .setRequestId(requestId)
                            .build());
                }
            }
        }
        return Optional.empty();
    }

    private boolean hasUsed(AuditEntry entry, String id) {
        return entry.getActor().equals(grants.caller().principal())
                && entry.getChangesList().stream()
                        .map(change -> change.getBefore().getApproval())
                        .anyMatch(used ->
                                used.getId().equals(id) && used.getVerb().equals(entry.getVerb()));
    }

    /**
     * Returns the request with which the caller uses its approval.
     *
     * @throws RegistryException if the caller has no such approval, or has to send the request itself
     */
    public Message requestToApply(ApplyApprovalRequest request) {
        String id = request.getId();
        MutationOptions own = request.getOptions();
        requireClean(new Check().id("id", id));
        Approval approval = APPROVAL.get(view, APPROVAL.ref(id));
        if (approval == null || !isRequester(approval)) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "you have no open approval request " + id,
                    "Only the requester can use an approval. It may also have been used or rejected, or have expired;"
                            + " check the audit history.");
        }
        Message mutation = storedMutation(approval);
        if (!isApplicable(mutation)) {
            throw RegistryException.precondition(
                    "the mutation of approval " + id + " returns a secret or a lease, or takes several calls",
                    "Repeat the command that requested the approval, with --approval " + id + ".");
        }
        if (!own.toBuilder().clearRequestId().clearDryRun().build().equals(MutationOptions.getDefaultInstance())) {
            throw RegistryException.invalidField(
                    "options",
                    "an approved mutation keeps the options with which it was requested",
                    "Set only options.requestId and options.dryRun.");
        }
        return Requests.withOptions(
                withoutPerAttemptFields(handlers.apply(mutation), mutation),
                optionsOf(mutation).mergeFrom(own).setApprovalId(id).build());
    }

    private static void requireClean(Check check) {
        check.error().ifPresent(error -> {
            throw new RegistryException(error);
        });
    }

    private ApprovalReview.Builder review(Approval approval, boolean mayReject, boolean withChanges) {
        Message mutation = storedMutation(approval);
        MutationOptions options = optionsOf(mutation).build();
        int missing = Approvals.missingVotes(view, approval);
        ApprovalReview.Builder review = ApprovalReview.newBuilder()
                .setApproval(approval)
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .setApprovalsMissing(missing)
                .setMayReject(mayReject);
        if (!mayReject) {
            return review;
        }
        List<RecordChange> changes = new ArrayList<>();
        CommandOutcome outcome = dryRun(Requests.withOptions(mutation, options), changes::add);
        if (outcome.hasRejection()) {
            // An approver has the rights for the mutation, but its options can name a lock of the requester.
            if (Authorization.isForbidden(outcome.getRejection()) && !isRequester(approval)) {
                return review;
            }
            review.setProblem(outcome.getRejection());
            // If only a precondition has failed, the changes still show what the request was for.
            var unused = dryRun(Requests.withOptions(mutation, Etags.withoutPreconditions(options)), changes::add);
        }
        ErrorDetail lapse = Approvals.checkNotLapsed(view, kinds, approval);
        if (lapse != null) {
            review.setProblem(lapse);
        }
        // The dry runs cost as much if the changes are not sent, so they always count.
        long bytes = bytesOf(changes);
        responseBytes += bytes;
        if (withChanges && bytes <= RESPONSE_BYTES && changes.stream().allMatch(this::mayRead)) {
            changes.forEach(change -> review.addChanges(Bytes.parse(RecordChange.parser(), Bytes.of(change))));
        }
        if (review.hasProblem()) {
            return review;
        }
        return isRequester(approval)
                ? review.setMayApply(missing == 0 && isApplicable(mutation))
                : review.setMayApprove(missingVotesAfterApproving(approval) < missing);
    }

    /** The requester and everyone who could make the mutation may reject it. */
    private boolean mayReject(Approval approval) {
        return !dryRun(
                        RejectMutationRequest.newBuilder()
                                .setId(approval.getId())
                                .build(),
                        _ -> {})
                .hasRejection();
    }

    private int missingVotesAfterApproving(Approval approval) {
        CommandOutcome outcome = dryRun(
                ApproveMutationRequest.newBuilder().setId(approval.getId()).build(), _ -> {});
        return outcome.hasRejection()
                ? Integer.MAX_VALUE
                : Approvals.missingVotes(
                        view,
                        Bytes.parse(
                                        ApprovalMutationResponse.parser(),
                                        outcome.getResponse().toByteArray())
                                .getApproval());
    }

    private CommandOutcome dryRun(Message request, Consumer<RecordChange> changes) {
        Message asDryRun = Requests.withOptions(
                request, Requests.options(request).toBuilder().setDryRun(true).build());
        return dryRuns.run(Operations.wrap(asDryRun, grants.caller()), changes);
    }

    private static long bytesOf(List<RecordChange> changes) {
        AuditEntry entry = AuditEntry.newBuilder().addAllChanges(changes).build();
        return entry.getSerializedSize() + EncodedDocuments.countValues(entry) * EncodedDocuments.VALUE_BYTES;
    }

    private boolean mayRead(RecordChange change) {
        return (!change.hasBefore() || mayRead(change.getBefore()))
                && (!change.hasAfter() || mayRead(change.getAfter()));
    }

    private boolean mayRead(RegistryRecord record) {
        return mayRead(kinds.kindOf(record), KindCatalog.unwrap(record));
    }

    private <T extends Message> boolean mayRead(RecordKind<T> kind, T record) {
        return grants.canRead(kind.refOf(record), record, nowMs);
    }

    private boolean isRequester(Approval approval) {
        return approval.getRequester().equals(grants.caller().principal());
    }

    private Message storedMutation(Approval approval) {
        return Operations.operation(Objects.requireNonNull(ApprovalKind.mutation(view, approval.getId())));
    }

    private static boolean isApplicable(Message mutation) {
        return APPLICABLE_RPCS.matcher(Requests.rpcName(mutation)).matches()
                && !(mutation instanceof RegisterPeerRequest register && register.hasLeaseTtl());
    }

    private static MutationOptions.Builder optionsOf(Message mutation) {
        return Requests.options(mutation).toBuilder().clearRequestId().clearRequestApproval();
    }

    @SuppressWarnings("unchecked") // The handler was looked up by the mutation's type.
    private static <Q extends Message> Message withoutPerAttemptFields(CommandHandler<Q> handler, Message mutation) {
        return handler.withoutPerAttemptFields((Q) mutation);
    }
}
