package io.meshkit.domain;

import com.google.protobuf.Message;
import io.meshkit.domain.access.AccessGate;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.decisions.LaterDecisions;
import io.meshkit.domain.kernel.Authority;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.DecodedCommand;
import io.meshkit.domain.kernel.EntryApplier;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.leadership.Fencing;
import io.meshkit.domain.policies.ApprovalReviews;
import io.meshkit.domain.policies.LockoutGuard;
import io.meshkit.domain.policies.PolicyGate;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.usage.PrincipalAccounts;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DocumentRules;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of the registry. From a view of the store and the next Raft log entry, it
 * deterministically computes the writes and the outcome of each command. It also evaluates commands outside the log,
 * for dry runs and retries.
 *
 * <p>A rejected command is an ordinary outcome. An exception means a bug, a failed store, or a log that this version
 * cannot read; the replica must then halt, because skipping the entry would make it diverge. An instance caches access
 * rights and policies, so every store needs its own. Only the apply thread may call {@link #apply}; the other methods
 * are thread-safe.
 */
public final class RegistryStateMachine {
    /** The layout of {@link LogEntry} that this version writes and reads. */
    public static final int LOG_FORMAT = 1;

    /** All tables of the registry; a store must have them all. */
    public static final List<Table> TABLES = Tables.ALL;

    /** The tables whose rows are usually read before they are changed, and are therefore worth caching. */
    public static final List<Table> REREAD_TABLES = List.of(Tables.RECORDS, Tables.LEASES, Tables.META);

    private final CommandContext.Environment environment;
    /** Used by the apply thread only. */
    private final AccessGate accessGate = new AccessGate();
    /** Used by the apply thread only. */
    private final PolicyGate policyGate = new PolicyGate();

    public RegistryStateMachine() {
        this(DomainLimits.DEFAULTS, DocumentRules.NONE);
    }

    /** Creates a state machine with custom limits, for tests. All replicas must use the same limits. */
    public RegistryStateMachine(DomainLimits limits) {
        this(limits, DocumentRules.NONE);
    }

    /** Creates a state machine that validates config documents by the given rules, which all replicas must share. */
    public RegistryStateMachine(DocumentRules rules) {
        this(DomainLimits.DEFAULTS, rules);
    }

    private RegistryStateMachine(DomainLimits limits, DocumentRules rules) {
        this.environment = new CommandContext.Environment(
                limits,
                rules,
                RecordKinds.CATALOG,
                PrincipalAccounts::new,
                new LaterDecisions().and(new LockoutGuard()));
    }

    /**
     * Applies the entry to the state that the view shows. The view is only read; the caller writes the batch, which is
     * never empty. An entry that would take too much memory is applied in parts ({@link Applied#isComplete}).
     *
     * @param position must be later than every position applied before
     * @throws IllegalStateException if this version does not know the entry's format or an operation, or if the
     *     position has been applied already
     */
    public Applied apply(StoreView view, LogEntry entry, LogPosition position) {
        if (entry.getFormat() != LOG_FORMAT) {
            throw new IllegalStateException("log entry " + position + " has format " + entry.getFormat()
                    + ", but this version reads format " + LOG_FORMAT);
        }
        requireNotYetApplied(view, position);
        EntryApplier applier = new EntryApplier(
                view,
                environment,
                RegistryStateMachine::checkFencing,
                accessGate,
                policyGate,
                entry.getLeaderTimeMs(),
                position.term(),
                position.index());
        List<CommandOutcome> outcomes = new ArrayList<>(entry.getCommandsCount());
        // Nonzero if an earlier call has already applied part of this entry.
        int firstCommandIndex = applier.appliedCommandCount();
        while (applier.appliedCommandCount() < entry.getCommandsCount() && !applier.isFull()) {
            Command loggedCommand = entry.getCommands(applier.appliedCommandCount());
            // The feature level is the newest behaviour that all members support. Older members ignore the fields of
            // higher levels, so this member must drop them to compute the same state.
            Command command = applier.featureLevel() == FeatureLevel.NEWEST
                    ? loggedCommand
                    : FeatureGatedFields.FOR_COMMANDS.stripFieldsAbove(applier.featureLevel(), loggedCommand);
            Commands.requireKnown(command);
            outcomes.add(applier.apply(toRequest(command)));
        }
        boolean isComplete = applier.appliedCommandCount() >= entry.getCommandsCount();
        return new Applied(
                applier.finish(isComplete),
                outcomes,
                applier.entries(),
                applier.entryBytes(),
                applier.featureLevel(),
                applier.replacedState(),
                firstCommandIndex,
                isComplete);
    }

    /**
     * Evaluates the command as if it were the next one, without writing anything or looking up an earlier outcome of
     * its request id.
     *
     * @param nowMs the node's wall clock, Unix ms
     */
    public CommandOutcome dryRun(StoreView view, Command command, long nowMs) {
        return dryRun(view, command, nowMs, true);
    }

    /**
     * Evaluates the command without writing anything.
     *
     * @param allowExpensive if false, an expensive command is not evaluated and its outcome is "postponed", so that the
     *     caller can limit how many run at once
     */
    public CommandOutcome dryRun(StoreView view, Command command, long nowMs, boolean allowExpensive) {
        return readOnlyApplier(view, nowMs).dryRun(toRequest(command), allowExpensive, _ -> {});
    }

    /** Returns the outcome that the command would have as the next one. Unlike a dry run, this enforces the policies. */
    public CommandOutcome predict(StoreView view, Command command, long nowMs) {
        return earlierOutcome(view, command, true)
                .orElseGet(() -> readOnlyApplier(view, nowMs).simulate(toRequest(command)));
    }

    /** Returns the approval requests as the caller with these rights sees them. */
    public ApprovalReviews reviewApprovals(StoreView view, Grants grants, long nowMs) {
        return new ApprovalReviews(
                (command, changes) -> readOnlyApplier(view, nowMs).dryRun(toRequest(command), true, changes),
                RecordKinds.CATALOG,
                CommandHandlers::forRequest,
                view,
                grants,
                nowMs);
    }

    /**
     * Returns the stored outcome if a valid command is a retry, that is, if its request id has been used before.
     *
     * @param allowExpensive if false, a large outcome is not loaded and the result is "postponed"
     * @return empty if the command has to go through the log
     */
    public Optional<CommandOutcome> earlierOutcome(StoreView view, Command command, boolean allowExpensive) {
        return Optional.ofNullable(readOnlyApplier(view, 0).earlierOutcome(toRequest(command), allowExpensive));
    }

    /**
     * Evaluates mutations one after another, without writing anything.
     *
     * @param toCommand makes the command that a request would become, or throws why the node would refuse it
     */
    public SimulateMutationsResponse.Builder simulate(
            StoreView view,
            SimulateMutationsRequest request,
            Caller caller,
            Function<Message, Command> toCommand,
            long nowMs,
            ReadMemory memory) {
        boolean isReadOnly = request.getAllowReadOnly()
                && AccessResolver.resolve(view, caller).isReadOnly(nowMs);
        AccessGate gate = new AccessGate();
        Authority.Source rights = (state, accessRevision, sender) -> {
            Authority authority = gate.resolve(state, accessRevision, sender);
            return isReadOnly && authority instanceof Grants grants ? grants.asWriter() : authority;
        };
        EntryApplier applier = new EntryApplier(
                view, environment, RegistryStateMachine::checkFencing, rights, new PolicyGate(), nowMs, 0, 0);
        return new MutationSimulation(
                        applier,
                        environment.limits(),
                        toCommand.andThen(RegistryStateMachine::toRequest),
                        memory,
                        request)
                .run()
                .setRightsUnchecked(isReadOnly);
    }

    /** Returns an applier for use outside the log: it bypasses the apply thread's caches, and has term and index 0. */
    private EntryApplier readOnlyApplier(StoreView view, long nowMs) {
        return new EntryApplier(
                view,
                environment,
                RegistryStateMachine::checkFencing,
                AccessGate::resolveUncached,
                PolicyGate::readUncached,
                nowMs,
                0,
                0);
    }

    /** Returns an error if the mutation's fencing token or shard epoch is not valid, otherwise null. */
    private static @Nullable ErrorDetail checkFencing(StoreView view, MutationOptions options) {
        ErrorDetail refusal = Fencing.checkToken(view, options);
        return refusal == null ? ShardHolders.checkFencingToken(view, options) : refusal;
    }

    /** Returns any error that does not depend on the state. Called on receipt and again when the command is applied. */
    public static Optional<ErrorDetail> validate(Command command) {
        return validate(CommandHandlers.forRequest(Commands.operation(command)), command);
    }

    private static DecodedCommand<?> toRequest(Command command) {
        return toRequest(CommandHandlers.forRequest(Commands.operation(command)), command);
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> DecodedCommand<Q> toRequest(CommandHandler<Q> handler, Command command) {
        return new DecodedCommand<>(
                handler,
                (Q) Commands.operation(command),
                Operations.operationField(command).getNumber(),
                command.getPayloadHash(),
                Caller.of(command),
                validate(handler, command));
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> Optional<ErrorDetail> validate(CommandHandler<Q> handler, Command command) {
        Message operation = Commands.operation(command);
        Check check = new Check().principal(command.getPrincipal()).options(Requests.options(operation));
        if (check.isClean()) {
            handler.check((Q) operation, check);
        }
        return check.error();
    }

    private static void requireNotYetApplied(StoreView view, LogPosition position) {
        Optional<LogPosition> lastApplied = StateMeta.position(view);
        if (lastApplied.isPresent() && lastApplied.get().index() >= position.index()) {
            throw new IllegalStateException("log entry " + position
                    + " would be applied twice: the last applied entry is " + lastApplied.get());
        }
    }
}
