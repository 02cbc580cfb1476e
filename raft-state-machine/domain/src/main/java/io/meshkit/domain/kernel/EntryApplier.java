package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.budget.EntryBudget;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DocumentRules;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.ReplicateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one Raft log entry in order, and collects their writes in one batch. For each command it
 * returns the stored outcome if this is a retry, which {@link Dedupe} recognizes by its request id. Otherwise it runs
 * the handler with authorization, policy and cost ({@link Budget}) checks, assigns a revision, appends to the journal
 * (the change history), and stores the outcome.
 *
 * <p>Each command sees the changes of those before it. One that costs too much for this entry is postponed, and has to
 * be proposed again. A large entry is applied in parts, each by a new instance. A rejected command leaves only its
 * stored outcome, and one that changes nothing gets no revision. The class also evaluates dry runs outside the log. Not
 * thread-safe.
 */
public final class EntryApplier {
    private final FencingCheck fencingCheck;
    private final AuthoritySource authoritySource;
    private final PolicySource policySource;
    private final Environment environment;
    private final Overlay overlay;
    private StateCounters counters;
    private final long term;
    private final long index;
    private final List<AuditEntry> auditEntries = new ArrayList<>();
    private final List<Integer> auditEntryBytes = new ArrayList<>();
    private final Journal journal = new Journal();
    private final EntryBudget entryBudget;
    private final boolean isResumed;
    private int appliedCommandCount;
    private long bufferedBytes;
    private boolean replacedState;

    /** What the kernel needs from the layers above it for every command. It must be the same on all replicas. */
    public record Environment(
            DomainLimits limits, DocumentRules rules, KindCatalog kinds, StorageAccounts.Source accounts) {}

    /** Checks the fencing token in a command's options, whatever its RPC. */
    @FunctionalInterface
    public interface FencingCheck {
        /** Returns an error if a command with these options must be rejected, otherwise null. */
        @Nullable
        ErrorDetail check(StoreView view, MutationOptions options);
    }

    /** Resolves the permissions of a command's caller. */
    @FunctionalInterface
    public interface AuthoritySource {
        /**
         * Returns the caller's permissions.
         *
         * @param accessRevision the revision of the last access control change, or 0
         */
        Authority resolve(StoreView view, long accessRevision, Caller caller);
    }

    /** Resolves the action policies of a caller, which may require a reason, a ticket or an approval. */
    @FunctionalInterface
    public interface PolicySource {
        /**
         * Returns the caller's policies.
         *
         * @param policyRevision the revision of the last policy change, or 0
         */
        Policies policiesFor(StoreView view, long policyRevision, Caller caller);
    }

    /**
     * Creates an applier for one log entry, or for the rest of a partly applied one.
     *
     * @param leaderTimeMs the leader's timestamp on the entry; the state's clock advances to it, but never goes back
     *     (ADR-0004)
     * @param index the index of the log entry; 0 for a dry run outside the log
     */
    public EntryApplier(
            StoreView view,
            Environment environment,
            FencingCheck fencingCheck,
            AuthoritySource authoritySource,
            PolicySource policySource,
            long leaderTimeMs,
            long term,
            long index) {
        this.fencingCheck = fencingCheck;
        this.authoritySource = authoritySource;
        this.policySource = policySource;
        this.environment = environment;
        this.overlay = new Overlay(view);
        this.counters = StateCounters.read(view);
        this.appliedCommandCount = StateRows.commandsApplied(view, index);
        this.isResumed = appliedCommandCount > 0;
        this.entryBudget = new EntryBudget(!isResumed);
        if (!isResumed) {
            LogTime.advance(counters, leaderTimeMs);
        }
        this.term = term;
        this.index = index;
    }

    /**
     * A decoded command.
     *
     * @param operation the RPC's request message
     * @param tag the field number of the operation in the command
     * @param suppliedPayloadHash the hash by which a retry is recognized; empty if the command has none
     */
    public record Request<Q extends Message>(
            CommandHandler<Q> handler,
            Q operation,
            int tag,
            ByteString suppliedPayloadHash,
            Caller caller,
            Optional<ErrorDetail> validationError) {
        ByteString payloadHash() {
            return suppliedPayloadHash.isEmpty() ? Dedupe.payloadHash(handler, tag, operation) : suppliedPayloadHash;
        }
    }

    /** Applies the command, or returns its earlier outcome if it was already applied. */
    public CommandOutcome apply(Request<?> request) {
        appliedCommandCount++;
        boolean budgetEnabled = isBudgetEnabled();
        Budget budget = entryBudget.budgetForNextCommand(request.caller().principal(), request.operation());
        CommandOutcome outcome = orPostponed(() -> apply(request, budget));
        if (budgetEnabled) {
            entryBudget.spend(request.caller().principal(), budget);
        }
        bufferedBytes += outcome.getResponse().size();
        return outcome;
    }

    private CommandOutcome apply(Request<?> request, Budget budget) {
        ErrorDetail restoreError = checkNotRestoring(request.handler());
        if (restoreError != null) {
            return rejected(restoreError);
        }
        MutationOptions options = Requests.options(request.operation());
        if (options.getDryRun()) {
            return dryRun(request, budget);
        }
        if (!Check.isRequestId(options.getRequestId())) {
            return rejected(request.validationError().orElseGet(() -> CommandErrors.requestIdMissing()));
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        if (request.operation() instanceof ReplicateRequest) {
            return applyReplicated(request, options, key);
        }
        ByteString payloadHash = request.payloadHash();
        CommandOutcome earlierAttempt = earlierOutcome(request, key, payloadHash, budget);
        if (earlierAttempt != null) {
            return earlierAttempt;
        }
        boolean budgetEnabled = isBudgetEnabled();
        Evaluation evaluation = decide(request, options, budgetEnabled ? budget : Budget.NONE);
        if (evaluation.storedOutcome() == null) {
            return evaluation.outcome();
        }
        DedupeRow.Builder row = Dedupe.newRow(payloadHash, evaluation.storedOutcome(), evaluation.origin());
        if (budgetEnabled) {
            Dedupe.putCharged(
                    overlay,
                    environment.kinds(),
                    key,
                    row,
                    request,
                    evaluation.freeBytes(),
                    environment.limits(),
                    counters);
        } else {
            Dedupe.put(overlay, key, row, expiresAtMs());
            // Below the feature level BUDGET, older members apply every command whatever it costs, so this one must
            // too. If this charge postpones the command, it is already applied, and its retry gets the stored outcome.
            budget.chargeResponse(evaluation.outcome().getResponse().size());
        }
        return evaluation.outcome();
    }

    private boolean isBudgetEnabled() {
        return counters.featureLevel >= FeatureLevel.BUDGET;
    }

    private CommandOutcome orPostponed(Supplier<CommandOutcome> outcome) {
        try {
            return outcome.get();
        } catch (Budget.PostponedException e) {
            return Outcomes.postponed(counters.revision);
        }
    }

    /** Returns the stored outcome of a retry without applying anything, or null if the request id is new. */
    public @Nullable CommandOutcome earlierOutcome(Request<?> request, boolean mayBeCostly) {
        MutationOptions options = Requests.options(request.operation());
        if (checkNotRestoring(request.handler()) != null
                || options.getDryRun()
                || request.operation() instanceof ReplicateRequest) {
            return null;
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        try {
            return earlierOutcome(
                    request, key, request.payloadHash(), Budget.forOperation(request.operation(), mayBeCostly));
        } catch (Budget.PostponedException e) {
            return Outcomes.postponed(counters.revision);
        }
    }

    /**
     * Returns the stored outcome or null. If the outcome may contain records that the caller must not read, the handler
     * runs again to determine what to redact, and its changes are discarded.
     */
    private @Nullable CommandOutcome earlierOutcome(
            Request<?> request, byte[] key, ByteString payloadHash, Budget budget) {
        DedupeRow earlierAttempt = Dedupe.find(overlay, key, counters.timeMs);
        if (earlierAttempt == null) {
            return null;
        }
        MutationOptions options = Requests.options(request.operation());
        if (!earlierAttempt.getPayloadHash().equals(payloadHash)) {
            return rejected(CommandErrors.requestIdReused(options.getRequestId()));
        }
        CommandOutcome outcome = Dedupe.replay(overlay, environment.kinds(), earlierAttempt, request.handler(), budget);
        if (!Authorization.mayNeedRedaction(request, outcome, counters.featureLevel)) {
            return outcome;
        }
        CommandContext context = newContext(request, options, Budget.NONE);
        runHandler(context, request);
        return Authorization.redact(context, request.handler(), outcome);
    }

    /**
     * Applies a revision replicated from another region. It needs no check for retries, because its replication
     * position already reveals a duplicate.
     */
    private CommandOutcome applyReplicated(Request<?> request, MutationOptions options, byte[] key) {
        Evaluation evaluation = decide(request, options, Budget.NONE);
        if (evaluation.origin() != null) {
            Dedupe.putReplicated(overlay, key, evaluation.origin(), counters.revision, expiresAtMs());
        }
        return evaluation.outcome();
    }

    private long expiresAtMs() {
        return counters.timeMs + environment.limits().dedupeRetentionMs();
    }

    /**
     * The result of running a command's handler.
     *
     * @param storedOutcome the form of the outcome that is stored for retries; null if a retry runs the handler again
     * @param origin the position of the change in cross-region replication, or null
     * @param freeBytes how much of the stored outcome does not count against the principal's quota
     */
    private record Evaluation(
            CommandOutcome outcome,
            @Nullable StoredOutcome storedOutcome,
            @Nullable ChangeOrigin origin,
            long freeBytes) {
        static Evaluation storedInFull(CommandOutcome outcome) {
            return new Evaluation(outcome, StoredOutcome.complete(outcome), null, 0);
        }

        static Evaluation notStored(CommandOutcome outcome) {
            return new Evaluation(outcome, null, null, 0);
        }
    }

    /** Evaluates the command as a dry run, and discards its changes. The cost limits apply at every feature level. */
    public CommandOutcome dryRun(Request<?> request, boolean mayBeCostly) {
        return orPostponed(() -> dryRun(request, Budget.forOperation(request.operation(), mayBeCostly)));
    }

    private CommandOutcome dryRun(Request<?> request, Budget budget) {
        ErrorDetail refusal = Optional.ofNullable(checkNotRestoring(request.handler()))
                .or(request::validationError)
                .orElse(null);
        if (refusal != null) {
            return rejected(refusal);
        }
        MutationOptions options = Requests.options(request.operation());
        CommandContext context = newContext(request, options, budget);
        try {
            CommandOutcome outcome = switch (runHandler(context, request)) {
                case Reply.Rejected(ErrorDetail error) -> rejected(error);
                case Reply.Accepted accepted -> {
                    ErrorDetail storageError = context.chargeStorage();
                    if (storageError != null) {
                        yield rejected(storageError);
                    }
                    MutationResult.Builder result = Outcomes.result(options, accepted)
                            .setDryRun(true)
                            .setChanged(context.hasChanges())
                            // Report the current revision, because the one that the command would get is never created.
                            .setRevision(counters.revision)
                            .addAllRequirements(context.requirements());
                    yield Outcomes.of(Outcomes.encode(accepted, result, budget).toByteString(), counters.revision);
                }
            };
            return Authorization.redact(context, request.handler(), outcome);
        } catch (Budget.ExceededException e) {
            return rejected(e.error());
        }
    }

    private @Nullable ErrorDetail checkNotRestoring(CommandHandler<?> handler) {
        return handler.worksDuringRestore() ? null : Restoration.checkNotRestoring(counters.restore);
    }

    /** Returns the number of the entry's commands that have been applied, including those of earlier parts. */
    public int appliedCommandCount() {
        return appliedCommandCount;
    }

    /** Returns true if the batch is so large that it should be written before the next command is applied. */
    public boolean isFull() {
        return bufferedBytes >= EntryBudget.PART_BYTES;
    }

    /**
     * Returns the batch to write.
     *
     * @param isComplete false if commands of the entry remain, with which the next applier continues
     */
    public WriteBatch finish(boolean isComplete) {
        if (isComplete) {
            Dedupe.sweep(overlay, counters, appliedCommandCount, environment.limits());
        }
        if (isResumed || !isComplete) {
            StateRows.putCommandsApplied(overlay, index, isComplete ? 0 : appliedCommandCount);
        }
        counters.write(overlay);
        WriteBatch batch = overlay.toBatch();
        if (isComplete) {
            StateRows.putPosition(batch, term, index);
        }
        return batch;
    }

    /** Returns true if a command has cleared records in bulk, or has begun or ended a restore. */
    public boolean replacedState() {
        return replacedState;
    }

    /** Returns the feature level that all members support, after the commands so far. */
    public int featureLevel() {
        return counters.featureLevel;
    }

    /** Returns the audit entries, one per new revision, in order. */
    public List<AuditEntry> entries() {
        return auditEntries;
    }

    /** Returns the stored size of each audit entry, in the same order. */
    public List<Integer> entryBytes() {
        return auditEntryBytes;
    }

    private Evaluation decide(Request<?> request, MutationOptions options, Budget budget) {
        if (request.validationError().isPresent()) {
            return reject(request, request.validationError().get());
        }
        CommandContext context = newContext(request, options, budget);
        Evaluation evaluation = decide(context, request, budget);
        CommandOutcome redactedOutcome = Authorization.redact(context, request.handler(), evaluation.outcome());
        return new Evaluation(redactedOutcome, evaluation.storedOutcome(), evaluation.origin(), evaluation.freeBytes());
    }

    private Evaluation decide(CommandContext context, Request<?> request, Budget budget) {
        try {
            Reply reply = runHandler(context, request);
            if (context.options().getRequestApproval() && reply instanceof Reply.Accepted accepted) {
                return requestApproval(context, request, accepted, budget);
            }
            return switch (PolicyEnforcer.enforce(context, reply)) {
                case Reply.Rejected(ErrorDetail error) -> reject(request, error);
                case Reply.Accepted accepted -> accept(context, request, accepted, budget);
            };
        } catch (Budget.ExceededException e) {
            return reject(request, e.error());
        }
    }

    private Evaluation reject(Request<?> request, ErrorDetail error) {
        CommandOutcome outcome = rejected(error);
        // A rejection that a retry might not get is not stored.
        if (!Outcomes.isFinal(outcome)) {
            return Evaluation.notStored(outcome);
        }
        ErrorDetail storageError = checkOutcomeQuota(request);
        return storageError == null ? Evaluation.storedInFull(outcome) : Evaluation.notStored(rejected(storageError));
    }

    /** Returns an error if the principal's quota has no room for the outcome of a no-op or rejected command. */
    private @Nullable ErrorDetail checkOutcomeQuota(Request<?> request) {
        return isBudgetEnabled() && Budget.isLimited(request.operation())
                ? new OutcomeAccount(overlay, request.caller().principal(), environment.limits(), counters.timeMs)
                        .checkQuota()
                : null;
    }

    /**
     * Commits an accepted command. Charging the budget may throw, so all charges must come before the irreversible
     * {@link #commitStaged}.
     */
    private Evaluation accept(CommandContext context, Request<?> request, Reply.Accepted accepted, Budget budget) {
        boolean changed = context.createsRevision();
        ErrorDetail storageError = changed ? context.chargeStorage() : checkOutcomeQuota(request);
        if (storageError != null) {
            return refuseToStore(request, storageError);
        }
        long revision = changed ? context.nextRevision() : context.counters().revision;
        // A no-op reports the revision of its record's last change. Once records are replicated (lastModRevision > 0),
        // that number may come from another region, so the current revision is reported instead.
        boolean reportsCurrentRevision = changed || context.counters().lastModRevision > 0;
        MutationResult.Builder result = Outcomes.result(context.options(), accepted)
                .setChanged(changed)
                .setRevision(reportsCurrentRevision ? revision : accepted.lastRevision());
        Reply.EncodedResponse response = Outcomes.encode(accepted, result, budget);
        replacedState |= context.overlay().hasDeletedRanges()
                || (counters.restore == null) != (context.counters().restore == null);
        commitStaged(context);
        CommandOutcome outcome = Outcomes.of(response.toByteString(), revision);
        if (!changed) {
            return Evaluation.storedInFull(outcome);
        }
        StoredOutcome storedOutcome = StoredOutcome.of(response, context.encodedChanges(), revision);
        // Assigns the change its position in cross-region replication; null if it is not replicated.
        ChangeOrigin origin = context.region().commit(revision, context.modRevision());
        // Replicate the outcome too, so that any region can respond to a retry of this request.
        if (origin != null && !request.caller().isSystem()) {
            origin = origin.toBuilder()
                    .setRetry(Dedupe.encodeForReplication(request, storedOutcome))
                    .build();
        }
        Message operation = request.operation();
        appendToJournal(
                context,
                operation instanceof ReplicateRequest replicateRequest
                        ? replicateRequest.getVerb()
                        : Requests.rpcName(operation),
                origin);
        return new Evaluation(
                outcome,
                storedOutcome,
                origin,
                OutcomeAccount.freeBytes(context.encodedChanges().size()));
    }

    /** OVERLOADED invites a retry with the same request id, so it must not be stored as the outcome. */
    private Evaluation refuseToStore(Request<?> request, ErrorDetail error) {
        return error.hasRetryDelay() ? Evaluation.notStored(rejected(error)) : reject(request, error);
    }

    /** Merges the command's staged changes into those of the entry. */
    private void commitStaged(CommandContext context) {
        overlay.merge(context.overlay());
        counters = context.counters();
        if (context.createsRevision()) {
            counters.revision = context.nextRevision();
        }
    }

    private <Q extends Message> Reply runHandler(CommandContext context, Request<Q> request) {
        return Authorization.authorizeAndRun(context, fencingCheck, request.handler(), request.operation());
    }

    /** Discards the staged changes, and instead creates an approval request for the mutation. */
    private Evaluation requestApproval(
            CommandContext trialContext, Request<?> request, Reply.Accepted accepted, Budget budget) {
        ErrorDetail error = PolicyEnforcer.checkApprovalRequest(trialContext.requirements());
        if (error != null) {
            return reject(request, error);
        }
        CommandContext context = newContext(request, trialContext.options(), budget);
        error = trialContext
                .checks()
                .policies()
                .requestApproval(trialContext.checks().matchedPolicies(), context);
        if (error != null) {
            return reject(request, error);
        }
        error = context.chargeStorage();
        if (error != null) {
            return refuseToStore(request, error);
        }
        MutationResult.Builder result = Outcomes.result(trialContext.options(), accepted)
                .setEtag("")
                .setRevision(context.nextRevision())
                .setApprovalId(context.changes().getLast().getName());
        ByteString response = Outcomes.encode(accepted, result, budget).toByteString();
        commitStaged(context);
        appendToJournal(context, "RequestApproval", null);
        return Evaluation.storedInFull(Outcomes.of(response, counters.revision));
    }

    /**
     * Creates a command's context. Reading permissions and policies is not charged to the budget: members differ in
     * what they have cached, but must all compute the same cost.
     */
    private CommandContext newContext(Request<?> request, MutationOptions options, Budget budget) {
        Caller caller = request.caller();
        return new CommandContext(
                overlay,
                counters,
                environment,
                caller,
                authoritySource.resolve(overlay, counters.accessRevision, caller),
                policySource.policiesFor(overlay, counters.policyRevision, caller),
                request.operation(),
                () -> Mutation.of(request),
                options,
                term,
                budget);
    }

    private void appendToJournal(CommandContext context, String rpcName, @Nullable ChangeOrigin origin) {
        long journalBytes = counters.journalBytes;
        auditEntries.add(journal.append(overlay, context, rpcName, origin, index));
        auditEntryBytes.add(Math.toIntExact(counters.journalBytes - journalBytes));
        bufferedBytes += auditEntryBytes.getLast();
    }

    private CommandOutcome rejected(ErrorDetail error) {
        return Outcomes.rejected(error, counters);
    }
}
