package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.budget.EntryBudget;
import io.meshkit.domain.kernel.CommandEvaluator.Evaluation;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.ReplicateRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one Raft log entry in order, and collects their writes in one batch. For each command it
 * returns the stored outcome if this is a retry, which {@link Dedupe} recognizes by its request id. Otherwise it has
 * {@link CommandEvaluator} run the command within a cost limit ({@link Budget}), and stores the outcome.
 *
 * <p>Each command sees the changes of those before it. One that costs too much for this entry is postponed, and has to
 * be proposed again. A large entry is applied in parts, each by a new instance. A rejected command leaves only its
 * stored outcome, and one that changes nothing gets no revision. The class also evaluates dry runs outside the log. Not
 * thread-safe.
 */
public final class EntryApplier {
    private final CommandContext.Environment environment;
    private final Overlay overlay;
    private final CommandEvaluator evaluator;
    private final long term;
    private final long index;
    private final EntryBudget entryBudget;
    private final boolean isResumed;
    private int appliedCommandCount;
    private long responseBytes;

    /**
     * Creates an applier for one log entry, or for the rest of a partly applied one.
     *
     * @param leaderTimeMs the leader's timestamp on the entry; the state's clock advances to it, but never goes back
     *     (docs/adr/state-machine.md)
     * @param index the index of the log entry; 0 for a dry run outside the log
     */
    public EntryApplier(
            StoreView view,
            CommandContext.Environment environment,
            Authorization.FencingCheck fencingCheck,
            Authority.Source authoritySource,
            Policies.Source policySource,
            long leaderTimeMs,
            long term,
            long index) {
        this.environment = environment;
        this.overlay = new Overlay(view);
        StateCounters counters = StateCounters.read(view);
        this.appliedCommandCount = StateRows.commandsApplied(view, index);
        this.isResumed = appliedCommandCount > 0;
        this.entryBudget = new EntryBudget(!isResumed);
        if (!isResumed) {
            LogTime.advance(counters, leaderTimeMs);
        }
        this.term = term;
        this.index = index;
        this.evaluator = new CommandEvaluator(
                overlay, counters, environment, fencingCheck, authoritySource, policySource, term, index);
    }

    /** Applies the command, or returns its earlier outcome if it was already applied. */
    public CommandOutcome apply(DecodedCommand<?> request) {
        appliedCommandCount++;
        boolean budgetEnabled = evaluator.isBudgetEnabled();
        Budget budget = entryBudget.budgetForNextCommand(request.caller().principal(), request.operation());
        CommandOutcome outcome = orPostponed(() -> apply(request, budget));
        if (budgetEnabled) {
            entryBudget.spend(request.caller().principal(), budget);
        }
        responseBytes += outcome.getResponse().size();
        return outcome;
    }

    private CommandOutcome apply(DecodedCommand<?> request, Budget budget) {
        ErrorDetail restoreError = evaluator.checkNotRestoring(request.handler());
        if (restoreError != null) {
            return evaluator.rejected(restoreError);
        }
        MutationOptions options = Requests.options(request.operation());
        if (options.getDryRun()) {
            return evaluator.dryRun(request, budget, _ -> {});
        }
        if (!Check.isRequestId(options.getRequestId())) {
            return evaluator.rejected(request.validationError()
                    .orElseGet(() -> Errors.invalid(
                            "options.requestId",
                            "the request id is missing",
                            "Set options.requestId to a unique value.")));
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        if (request.operation() instanceof ReplicateRequest) {
            return applyReplicated(request, options, key);
        }
        CommandOutcome earlierAttempt = earlierOutcome(request, key, budget);
        if (earlierAttempt != null) {
            return earlierAttempt;
        }
        boolean budgetEnabled = evaluator.isBudgetEnabled();
        Evaluation evaluation = evaluator.decide(request, options, budgetEnabled ? budget : Budget.NONE);
        if (evaluation.storedOutcome() == null) {
            return evaluation.outcome();
        }
        DedupeRow.Builder row = Dedupe.newRow(request, evaluation.storedOutcome(), evaluation.origin(), featureLevel());
        if (budgetEnabled) {
            Dedupe.putCharged(
                    overlay,
                    environment.kinds(),
                    key,
                    row,
                    request,
                    evaluation.freeBytes(),
                    environment.limits(),
                    counters());
        } else {
            Dedupe.put(overlay, key, row, expiresAtMs());
            // Below the feature level BUDGET, older members apply every command whatever it costs, so this one must
            // too. If this charge postpones the command, it is already applied, and its retry gets the stored outcome.
            budget.chargeResponse(evaluation.outcome().getResponse().size());
        }
        return evaluation.outcome();
    }

    private CommandOutcome orPostponed(Supplier<CommandOutcome> outcome) {
        try {
            return outcome.get();
        } catch (Budget.PostponedException e) {
            return Outcomes.postponed(counters().revision);
        }
    }

    /** Returns the stored outcome of a retry without applying anything, or null if the request id is new. */
    public @Nullable CommandOutcome earlierOutcome(DecodedCommand<?> request, boolean mayBeCostly) {
        MutationOptions options = Requests.options(request.operation());
        if (evaluator.checkNotRestoring(request.handler()) != null
                || options.getDryRun()
                || request.operation() instanceof ReplicateRequest) {
            return null;
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        try {
            return earlierOutcome(request, key, Budget.forOperation(request.operation(), mayBeCostly));
        } catch (Budget.PostponedException e) {
            return Outcomes.postponed(counters().revision);
        }
    }

    /**
     * Returns the stored outcome or null. If the outcome may contain records that the caller must not read, the handler
     * runs again to determine what to redact, and its changes are discarded.
     */
    private @Nullable CommandOutcome earlierOutcome(DecodedCommand<?> request, byte[] key, Budget budget) {
        DedupeRow earlierAttempt = Dedupe.find(overlay, key, counters().timeMs);
        if (earlierAttempt == null) {
            return null;
        }
        MutationOptions options = Requests.options(request.operation());
        boolean isIdentical = earlierAttempt.getPayloadHash().equals(request.payloadHash());
        if (!isIdentical && Dedupe.removeIfPreconditionFailed(overlay, key, earlierAttempt)) {
            return null;
        }
        if (!isIdentical
                && (featureLevel() < FeatureLevel.RETRY_PRECONDITIONS
                        || !Dedupe.hasOtherPreconditions(earlierAttempt, request))) {
            return evaluator.rejected(Errors.ofField(
                    ErrorCode.INVALID_REQUEST,
                    "options.requestId",
                    "request id " + options.getRequestId() + " was used for another mutation",
                    "Use a new request id for each mutation, and reuse it only for retries."));
        }
        CommandOutcome outcome = Dedupe.replay(overlay, environment.kinds(), earlierAttempt, request.handler(), budget);
        if (!Authorization.mayNeedRedaction(request, outcome, counters().featureLevel)) {
            return outcome;
        }
        return evaluator.redact(request, options, outcome);
    }

    /**
     * Applies a revision replicated from another region. It needs no check for retries, because its replication
     * position already reveals a duplicate.
     */
    private CommandOutcome applyReplicated(DecodedCommand<?> request, MutationOptions options, byte[] key) {
        Evaluation evaluation = evaluator.decide(request, options, Budget.NONE);
        if (evaluation.origin() != null) {
            Dedupe.putReplicated(overlay, key, evaluation.origin(), counters().revision, expiresAtMs());
        }
        return evaluation.outcome();
    }

    private long expiresAtMs() {
        return counters().timeMs + environment.limits().dedupeRetentionMs();
    }

    /** Evaluates the command as a dry run, and discards its changes. The cost limits apply at every feature level. */
    public CommandOutcome dryRun(DecodedCommand<?> request, boolean mayBeCostly, Consumer<RecordChange> changes) {
        return orPostponed(
                () -> evaluator.dryRun(request, Budget.forOperation(request.operation(), mayBeCostly), changes));
    }

    /** Evaluates the command outside the log, and lets later ones see its changes. This applier's batch must not be written. */
    public CommandOutcome simulate(DecodedCommand<?> request) {
        return evaluator.simulate(request, Budget.forOperation(request.operation(), true));
    }

    /** Returns the state after the commands so far. Only a simulation may write to it. */
    public Overlay simulatedState() {
        return overlay;
    }

    /** Returns about how many bytes of old and new records the commands so far have changed. */
    public long changedBytes() {
        return evaluator.journalBytes();
    }

    public long recordCount(RecordKind<?> kind) {
        return counters().count(kind.name());
    }

    /** Returns the number of the entry's commands that have been applied, including those of earlier parts. */
    public int appliedCommandCount() {
        return appliedCommandCount;
    }

    /** Returns true if the batch is so large that it should be written before the next command is applied. */
    public boolean isFull() {
        return responseBytes + evaluator.journalBytes() >= EntryBudget.PART_BYTES;
    }

    /**
     * Returns the batch to write.
     *
     * @param isComplete false if commands of the entry remain, with which the next applier continues
     */
    public WriteBatch finish(boolean isComplete) {
        if (isComplete) {
            Dedupe.sweep(overlay, counters(), appliedCommandCount, environment.limits());
        }
        if (isResumed || !isComplete) {
            StateRows.putCommandsApplied(overlay, index, isComplete ? 0 : appliedCommandCount);
        }
        counters().write(overlay);
        WriteBatch batch = overlay.toBatch();
        if (isComplete) {
            StateRows.putPosition(batch, term, index);
        }
        return batch;
    }

    /** Returns true if a command has cleared records in bulk, or has begun or ended a restore. */
    public boolean replacedState() {
        return evaluator.replacedState();
    }

    /** Returns the feature level that all members support, after the commands so far. */
    public int featureLevel() {
        return counters().featureLevel;
    }

    /** Returns the audit entries, one per new revision, in order. */
    public List<AuditEntry> entries() {
        return evaluator.auditEntries();
    }

    /** Returns the stored size of each audit entry, in the same order. */
    public List<Integer> entryBytes() {
        return evaluator.auditEntryBytes();
    }

    private StateCounters counters() {
        return evaluator.counters();
    }
}
