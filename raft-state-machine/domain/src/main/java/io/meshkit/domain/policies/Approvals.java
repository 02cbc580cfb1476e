package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;
import static io.meshkit.domain.policies.ApprovalKind.APPROVAL;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.access.AccessEndKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.Mutation;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalVote;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordVersion;
import io.meshkit.v1.ReleaseConfigRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, checks and consumes approval records. An action policy can require that other principals approve a mutation.
 * The requester first sends it with {@code requestApproval}, which stores it in a new approval record. Once that has
 * enough votes, the requester sends the same mutation with the approval's id, which uses the approval up.
 */
final class Approvals {
    private Approvals() {}

    /** Returns how many more votes the approval needs to satisfy the policies that required it. */
    static int missingVotes(StoreView view, Approval approval) {
        return policiesOf(view, approval).stream()
                .mapToInt(policy -> policy.getRequiredApprovals() - countVotes(policy, approval))
                .reduce(0, Math::max);
    }

    /** Returns the policies that have required the approval, and still exist. */
    private static List<ActionPolicy> policiesOf(StoreView view, Approval approval) {
        return approval.getPoliciesList().stream()
                .map(id -> ACTION_POLICY.get(view, ACTION_POLICY.ref(id)))
                .filter(Objects::nonNull)
                .toList();
    }

    private static int countVotes(ActionPolicy policy, Approval approval) {
        return (int) approval.getApprovedByList().stream()
                .filter(vote -> isApprover(policy, vote.getPrincipal(), vote.getGroupsList()))
                .count();
    }

    /** Returns true if the approval's id or mutation contains the parsed search text. */
    static boolean matches(String search, Approval approval) {
        return Filters.containsIgnoringCase(search, approval.getId())
                || Filters.containsIgnoringCase(search, approval.getMutation());
    }

    /** Returns why the approval named in the command's options does not satisfy the policy; empty if it does. */
    static String findProblem(ActionPolicy policy, CommandContext context) {
        String id = context.options().getApprovalId();
        if (id.isEmpty()) {
            return "no approval id was given";
        }
        Approval approval = APPROVAL.get(context.view(), APPROVAL.ref(id));
        boolean callerIsRequester = approval != null && approval.getRequester().equals(context.principal());
        if (approval == null || !(callerIsRequester || mayRead(context, id, approval))) {
            return "approval " + id + " does not exist: it was used, was rejected or has expired";
        }
        if (!callerIsRequester) {
            return "approval " + id + " was requested by " + approval.getRequester();
        }
        if (isExpired(approval, context)) {
            return "approval " + id + " has expired";
        }
        // A repeated command reads the record again, and so differs in its precondition once the approval has lapsed.
        boolean isSameMutation = approval.getMutationSha256()
                .equals(UnsafeByteOperations.unsafeWrap(context.mutation().sha256()));
        String lapse = findLapse(context, approval, isSameMutation);
        if (!lapse.isEmpty()) {
            return lapse;
        }
        if (!isSameMutation) {
            return "approval " + id + " is for another mutation: the request and its options must be identical";
        }
        int requiredVotes = policy.getRequiredApprovals();
        int voteCount = countVotes(policy, approval);
        return voteCount >= requiredVotes ? "" : id + " has " + voteCount + " of " + requiredVotes + " approvals";
    }

    /** Returns true if the caller may read the approval, which is null if it does not exist. */
    static boolean mayRead(CommandContext context, String id, @Nullable Approval approval) {
        return context.authority().canRead(APPROVAL.ref(id), approval, context.timeMs());
    }

    static boolean isApprover(ActionPolicy policy, String principal, List<String> groups) {
        List<String> approvers = policy.getApproversList();
        return approvers.isEmpty()
                || approvers.contains(principal)
                || groups.stream().anyMatch(approvers::contains);
    }

    /** Returns an error if the vote would count for none of the policies that have required the approval. */
    static @Nullable ErrorDetail checkCounts(StoreView view, Approval approval, ApprovalVote vote) {
        List<ActionPolicy> policies = policiesOf(view, approval);
        return policies.isEmpty()
                        || policies.stream()
                                .anyMatch(policy -> isApprover(policy, vote.getPrincipal(), vote.getGroupsList()))
                ? null
                : Errors.precondition(
                        "the approval of " + vote.getPrincipal() + " would not count, because policy "
                                + policies.getFirst().getId() + " requires " + describeRequirement(policies.getFirst()),
                        "Have one of these approve it.");
    }

    /** Returns an error if one of the records has changed since the approval was requested, otherwise null. */
    static @Nullable ErrorDetail checkNotLapsed(StoreView view, KindCatalog kinds, Approval approval) {
        return approval.getBasesList().stream()
                .filter(base -> !base.equals(versionIn(view, kinds.ofName(base.getKind()), base.getName())))
                .findFirst()
                .map(base -> Errors.precondition(
                        describeLapse(approval, base),
                        "Have " + approval.getRequester()
                                + " check the change against the current record, and request a new approval."))
                .orElse(null);
    }

    private static <T extends Message> RecordVersion versionIn(StoreView view, RecordKind<T> kind, String name) {
        RecordRef<T> ref = kind.ref(name);
        byte[] row = view.get(Tables.RECORDS, ref.key());
        return ref.versionOf(row == null ? null : kind.read(row));
    }

    private static String describeLapse(Approval approval, RecordVersion changed) {
        String change = changed.getKind().equals(AccessEndKind.ACCESS_END.name())
                ? "the access of " + changed.getName() + " has been ended"
                : changed.getKind().replace('_', ' ') + " " + changed.getName() + " has changed";
        return "approval " + approval.getId() + " has lapsed, because " + change + " since it was requested";
    }

    /** Returns why the command does not start from the state that the approvers saw; empty if it does. */
    private static String findLapse(CommandContext context, Approval approval, boolean isSameMutation) {
        // A record that the command creates may have an id that is generated anew in each attempt.
        Stream<RecordVersion> unseen = context.bases().stream()
                .filter(base -> isSameMutation
                        && base.getModRevision() > 0
                        && !approval.getBasesList().contains(base));
        Stream<RecordVersion> changed = approval.getBasesList().stream()
                .filter(base -> !context.bases().contains(base))
                .filter(base -> !base.equals(versionIn(
                        context.viewBeforeChanges(), context.kinds().ofName(base.getKind()), base.getName())));
        return Stream.concat(changed, unseen)
                .findFirst()
                .map(base -> approval.getBasesCount() == 0
                        ? "approval " + approval.getId()
                                + " has lapsed, because it was requested before the upgrade was finalized"
                        : describeLapse(approval, base))
                .orElse("");
    }

    static String describeRequirement(ActionPolicy policy) {
        int requiredVotes = policy.getRequiredApprovals();
        String approversSuffix =
                policy.getApproversCount() == 0 ? "" : " from " + String.join(" or ", policy.getApproversList());
        return (requiredVotes == 1
                        ? "the approval of another user"
                        : "the approval of " + requiredVotes + " other users")
                + approversSuffix;
    }

    static boolean isExpired(Approval approval, CommandContext context) {
        return context.timeMs() >= Times.unixMs(approval.getExpiresAt());
    }

    /** Removes the approval, which can be used only once. The caller needs no permission on its record. */
    static void consume(CommandContext context) {
        var ref = APPROVAL.ref(context.options().getApprovalId());
        Approval approval = APPROVAL.get(context.view(), ref);
        if (approval == null) {
            throw new IllegalStateException("the approval to consume no longer exists");
        }
        context.runUnchecked(() -> context.remove(ref, approval));
    }

    /**
     * Stages a new approval record for the command.
     *
     * @return an error if it cannot be requested, otherwise null
     */
    static @Nullable ErrorDetail request(
            List<ActionPolicy> policies, List<RecordVersion> bases, CommandContext context) {
        // Remove expired approvals first, so that they do not count towards the limits.
        ExpiredApprovals.sweep(context);
        String requester = context.principal();
        if (context.count(APPROVAL) >= DomainLimits.APPROVALS_MAX) {
            return tooManyApprovals("the registry", DomainLimits.APPROVALS_MAX);
        }
        if (IndexScans.count(context.view(), ApprovalKind.byRequesterPrefix(requester))
                >= DomainLimits.APPROVALS_PER_REQUESTER_MAX) {
            return tooManyApprovals(requester, DomainLimits.APPROVALS_PER_REQUESTER_MAX);
        }
        Mutation mutation = context.mutation();
        // A config document cannot be split into smaller mutations, so it has its own size limit. Its non-ASCII
        // characters are not escaped, so that approvers can read them.
        boolean isConfigDocument =
                context.command() instanceof PutConfigRequest || context.command() instanceof ReleaseConfigRequest;
        String mutationText = TextFormat.printer()
                .emittingSingleLine(true)
                .escapingNonAscii(!isConfigDocument)
                .printToString(mutation.content());
        int bytes = isConfigDocument
                ? mutationText.getBytes(StandardCharsets.UTF_8).length
                : context.command().getSerializedSize();
        int bytesMax =
                isConfigDocument ? DomainLimits.CONFIG_ENCODED_BYTES_MAX : DomainLimits.APPROVAL_MUTATION_BYTES_MAX;
        if (bytes > bytesMax) {
            return Errors.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the mutation is too large for an approval request: it has " + Quantities.formatBytes(bytes)
                            + ", and the limit is " + Quantities.formatBytes(bytesMax),
                    "Split it into smaller mutations.");
        }
        int requiredVotes = 0;
        long ttlMs = Long.MAX_VALUE;
        Approval.Builder approval = Approval.newBuilder();
        for (ActionPolicy policy : policies) {
            requiredVotes = Math.max(requiredVotes, policy.getRequiredApprovals());
            ttlMs = Math.min(
                    ttlMs,
                    policy.hasApprovalTtl() ? Times.ms(policy.getApprovalTtl()) : DomainLimits.APPROVAL_TTL_MS_DEFAULT);
            approval.addPolicies(policy.getId());
        }
        // An id derived from the revision is unique, short, and the same on every node.
        String id = "ap-" + context.nextRevision();
        context.displayName().ifPresent(approval::setRequesterName);
        approval.setId(id)
                .setRequester(requester)
                .setVerb(Requests.rpcName(context.command()))
                .setMutation(mutationText)
                .setMutationSha256(UnsafeByteOperations.unsafeWrap(mutation.sha256()))
                .setApprovalsRequired(requiredVotes)
                .addAllBases(bases)
                .setExpiresAt(Times.timestamp(context.timeMs() + ttlMs));
        ApprovalKind.putMutation(context, id, Operations.wrap(context.command(), requester));
        context.runUnchecked(() -> context.create(APPROVAL.ref(id), approval.build()));
        return null;
    }

    private static ErrorDetail tooManyApprovals(String owner, long max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                owner + " has reached its limit of " + max + " pending approvals",
                "Reject those that are no longer needed, or wait until some have been used or have expired. To list"
                        + " them, run: omnirelay mesh approvals list");
    }
}
