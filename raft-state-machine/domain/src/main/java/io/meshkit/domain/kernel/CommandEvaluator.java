package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.ReplicateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the handler of each command for {@link EntryApplier}, with the checks of authorization, policies and storage. If
 * the command is accepted, it merges the staged changes into those of the log entry, assigns a revision, and appends to
 * the journal (the change history). It does not recognize retries. Not thread-safe.
 */
final class CommandEvaluator {
    private final Overlay overlay;
    private final CommandContext.Environment environment;
    private final Authorization.FencingCheck fencingCheck;
    private final Authority.Source authoritySource;
    private final Policies.Source policySource;
    private final long term;
    private final long index;
    private final List<AuditEntry> auditEntries = new ArrayList<>();
    private final List<Integer> auditEntryBytes = new ArrayList<>();
    private final Journal journal = new Journal();
    private StateCounters counters;
    private long journalBytes;
    private boolean replacedState;
    private boolean isSimulation;

    /**
     * The result of running a command's handler.
     *
     * @param storedOutcome the form of the outcome that is stored for retries; null if a retry runs the handler again
     * @param origin the position of the change in cross-region replication, or null
     * @param freeBytes how much of the stored outcome does not count against the principal's quota
     */
    record Evaluation(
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

    /**
     * Creates the evaluator for one log entry, or for a part of one.
     *
     * @param overlay collects the entry's changes
     */
    CommandEvaluator(
            Overlay overlay,
            StateCounters counters,
            CommandContext.Environment environment,
            Authorization.FencingCheck fencingCheck,
            Authority.Source authoritySource,
            Policies.Source policySource,
            long term,
            long index) {
        this.overlay = overlay;
        this.counters = counters;
        this.environment = environment;
        this.fencingCheck = fencingCheck;
        this.authoritySource = authoritySource;
        this.policySource = policySource;
        this.term = term;
        this.index = index;
    }

    /** Returns the counters after the commands so far. Each accepted command replaces the object, so do not keep it. */
    StateCounters counters() {
        return counters;
    }

    List<AuditEntry> auditEntries() {
        return auditEntries;
    }

    List<Integer> auditEntryBytes() {
        return auditEntryBytes;
    }

    /** Returns the sum of {@link #auditEntryBytes}. */
    long journalBytes() {
        return journalBytes;
    }

    boolean replacedState() {
        return replacedState;
    }

    boolean isBudgetEnabled() {
        return counters.featureLevel >= FeatureLevel.BUDGET;
    }

    @Nullable
    ErrorDetail checkNotRestoring(CommandHandler<?> handler) {
        return handler.worksDuringRestore() ? null : Restoration.checkNotRestoring(counters.restore);
    }

    /** Runs the command, and discards its changes after showing them to the consumer. */
    CommandOutcome dryRun(DecodedCommand<?> request, Budget budget, Consumer<RecordChange> changes) {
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
                case HandlerReply.Rejected(ErrorDetail error) -> rejected(error);
                case HandlerReply.Accepted accepted -> {
                    ErrorDetail storageError = context.chargeStorage();
                    if (storageError != null) {
                        yield rejected(storageError);
                    }
                    context.encodedChanges().forEach(encoded -> changes.accept(encoded.change()));
                    MutationResult.Builder result = Outcomes.result(options, accepted)
                            .setDryRun(true)
                            .setChanged(context.createsRevision() || PolicyEnforcer.wouldUseApproval(context))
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

    /** Runs the command as {@link #decide} does, but from now on without the journal, which no simulation reads. */
    CommandOutcome simulate(DecodedCommand<?> request, Budget budget) {
        isSimulation = true;
        ErrorDetail restoreError = checkNotRestoring(request.handler());
        return restoreError != null
                ? rejected(restoreError)
                : decide(request, Requests.options(request.operation()), budget).outcome();
    }

    /** Runs the handler again to determine what to redact from a stored outcome, and discards its changes. */
    CommandOutcome redact(DecodedCommand<?> request, MutationOptions options, CommandOutcome outcome) {
        CommandContext context = newContext(request, options, Budget.NONE);
        runHandler(context, request);
        return Authorization.redact(context, request.handler(), outcome);
    }

    /** Runs the command, and keeps its changes if it is accepted. */
    Evaluation decide(DecodedCommand<?> request, MutationOptions options, Budget budget) {
        if (request.validationError().isPresent()) {
            return reject(request, request.validationError().get());
        }
        CommandContext context = newContext(request, options, budget);
        Evaluation evaluation = decide(context, request, budget);
        CommandOutcome redactedOutcome = Authorization.redact(context, request.handler(), evaluation.outcome());
        return new Evaluation(redactedOutcome, evaluation.storedOutcome(), evaluation.origin(), evaluation.freeBytes());
    }

    private Evaluation decide(CommandContext context, DecodedCommand<?> request, Budget budget) {
        try {
            HandlerReply reply = runHandler(context, request);
            if (context.options().getRequestApproval() && reply instanceof HandlerReply.Accepted accepted) {
                return requestApproval(context, request, accepted, budget);
            }
            return switch (PolicyEnforcer.enforce(context, reply)) {
                case HandlerReply.Rejected(ErrorDetail error) -> reject(request, error);
                case HandlerReply.Accepted accepted -> accept(context, request, accepted, budget);
            };
        } catch (Budget.ExceededException e) {
            return reject(request, e.error());
        }
    }

    private Evaluation reject(DecodedCommand<?> request, ErrorDetail error) {
        CommandOutcome outcome = rejected(error);
        // A rejection that a retry might not get is not stored.
        if (!Outcomes.isFinal(outcome)) {
            return Evaluation.notStored(outcome);
        }
        ErrorDetail storageError = checkOutcomeQuota(request);
        return storageError == null ? Evaluation.storedInFull(outcome) : Evaluation.notStored(rejected(storageError));
    }

    /** Returns an error if the principal's quota has no room for the outcome of a no-op or rejected command. */
    private @Nullable ErrorDetail checkOutcomeQuota(DecodedCommand<?> request) {
        return isBudgetEnabled() && Budget.isLimited(request.operation())
                ? new OutcomeAccount(overlay, request.caller().principal(), environment.limits(), counters.timeMs)
                        .checkQuota()
                : null;
    }

    /**
     * Commits an accepted command. Charging the budget may throw, so all charges must come before the irreversible
     * {@link #commitStaged}.
     */
    private Evaluation accept(
            CommandContext context, DecodedCommand<?> request, HandlerReply.Accepted accepted, Budget budget) {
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
        HandlerReply.EncodedResponse response = Outcomes.encode(accepted, result, budget);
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
                    .setRetry(Dedupe.encodeForReplication(request, storedOutcome, counters.featureLevel))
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
    private Evaluation refuseToStore(DecodedCommand<?> request, ErrorDetail error) {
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

    private <Q extends Message> HandlerReply runHandler(CommandContext context, DecodedCommand<Q> request) {
        return Authorization.authorizeAndRun(context, fencingCheck, request.handler(), request.operation());
    }

    /** Discards the staged changes, and instead creates an approval request for the mutation. */
    private Evaluation requestApproval(
            CommandContext trialContext, DecodedCommand<?> request, HandlerReply.Accepted accepted, Budget budget) {
        ErrorDetail error = PolicyEnforcer.checkApprovalRequest(trialContext.requirements());
        if (error != null) {
            return reject(request, error);
        }
        CommandContext context = newContext(request, trialContext.options(), budget);
        error = trialContext
                .checks()
                .policies()
                .requestApproval(trialContext.checks().matchedPolicies(), trialContext.bases(), context);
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
    private CommandContext newContext(DecodedCommand<?> request, MutationOptions options, Budget budget) {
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
        if (isSimulation) {
            journalBytes += context.changedBytes();
            return;
        }
        long bytesBefore = counters.journalBytes;
        auditEntries.add(journal.append(overlay, context, rpcName, origin, index));
        auditEntryBytes.add(Math.toIntExact(counters.journalBytes - bytesBefore));
        journalBytes += auditEntryBytes.getLast();
    }

    CommandOutcome rejected(ErrorDetail error) {
        return Outcomes.rejected(error, counters);
    }
}
