package io.meshkit.server.rpc.leader;

import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Outcomes;
import io.meshkit.domain.kernel.RecordReferences;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Protects the quorum from overly expensive commands during a rolling upgrade. Once the cluster's feature level (its
 * protocol version) reaches {@code BUDGET}, the state machine itself limits the work and memory of a command (its
 * budget), and this class does nothing. Below that level, it dry-runs each command that is not obviously cheap on the
 * local state, and rejects or postpones it before it is proposed. Thread-safe.
 */
public final class BudgetCheck {
    /** The hourly limit, per principal and node, on the bytes of large responses that are stored for retries. */
    static final long STORED_BYTES_MAX = 256 << 20;

    private static final long HOUR_MS = 3_600_000;

    /** The allowance for a transaction's response, which repeats the request and adds metadata to each record. */
    private static final int RESPONSE_BYTES_PER_REQUEST_BYTE = 4;

    private final Supplier<StoreSnapshot> snapshots;
    private final RegistryStateMachine stateMachine;
    private final InstantSource clock;
    private volatile boolean stateMachineEnforcesBudget;

    // Guarded by this.
    private final Map<String, Long> storedBytes = new HashMap<>();
    private long currentHour;

    public BudgetCheck(Supplier<StoreSnapshot> snapshots, RegistryStateMachine stateMachine, InstantSource clock) {
        this.snapshots = snapshots;
        this.stateMachine = stateMachine;
        this.clock = clock;
    }

    /**
     * Returns the outcome that rejects or postpones the command, or empty if it may be proposed.
     *
     * @param mayBeCostly whether an expensive command may run now instead of being postponed
     * @param catchUp waits until this node has applied all committed entries; run only before a rejection
     */
    public Optional<CommandOutcome> refusal(Command command, boolean mayBeCostly, Runnable catchUp) {
        Optional<CommandOutcome> refusal = refusal(command, mayBeCostly);
        if (refusal.isEmpty() || refusal.get().getPostponed()) {
            return refusal;
        }
        // A rejection tells the client that its command was not applied. A lagging node may not have seen a successful
        // earlier attempt yet, so catch up and check again.
        catchUp.run();
        return refusal(command, mayBeCostly);
    }

    /** Performs the check on the current local state. */
    Optional<CommandOutcome> refusal(Command command, boolean mayBeCostly) {
        if (stateMachineEnforcesBudget) {
            return Optional.empty();
        }
        try (StoreSnapshot view = snapshots.get()) {
            stateMachineEnforcesBudget = StateMeta.featureLevel(view) >= FeatureLevel.BUDGET;
            if (stateMachineEnforcesBudget || RegistryStateMachine.isKnownToBeCheap(view, command)) {
                return Optional.empty();
            }
            // A retry must get the outcome of its first attempt, whatever it would cost to decide it now.
            Optional<CommandOutcome> storedOutcome = stateMachine.earlierOutcome(view, command, mayBeCostly);
            if (storedOutcome.isPresent()) {
                return storedOutcome.filter(CommandOutcome::getPostponed);
            }
            CommandOutcome dryRunOutcome = stateMachine.dryRun(view, command, clock.millis(), mayBeCostly);
            return dryRunOutcome.getPostponed() || Budget.isExceeded(dryRunOutcome)
                    ? Optional.of(dryRunOutcome)
                    : charge(command.getPrincipal(), storedBytes(command, dryRunOutcome));
        }
    }

    /**
     * Estimates how many bytes beyond an ordinary outcome the command would store for retries. The whole excess counts
     * for a rejection or a no-op. For a command that changes records, only a transaction's excess over its allowance
     * counts.
     */
    private static long storedBytes(Command command, CommandOutcome dryRunOutcome) {
        long excessBytes = dryRunOutcome.getSerializedSize() - RecordReferences.INLINE_BYTES_MAX;
        if (excessBytes <= 0 || dryRunOutcome.hasRejection()) {
            return excessBytes;
        }
        if (!Outcomes.result(CommandHandlers.forRequest(Commands.operation(command)), dryRunOutcome)
                .getChanged()) {
            return excessBytes;
        }
        return command.hasTransact()
                ? excessBytes - (long) RESPONSE_BYTES_PER_REQUEST_BYTE * command.getSerializedSize()
                : 0;
    }

    private synchronized Optional<CommandOutcome> charge(String principal, long bytes) {
        if (bytes <= 0) {
            return Optional.empty();
        }
        long nowMs = clock.millis();
        if (nowMs / HOUR_MS != currentHour) {
            currentHour = nowMs / HOUR_MS;
            storedBytes.clear();
        }
        if (storedBytes.merge(principal, bytes, Long::sum) <= STORED_BYTES_MAX) {
            return Optional.empty();
        }
        return Optional.of(CommandOutcome.newBuilder()
                .setRejection(
                        LeaderErrors.storedResponsesExceeded(principal, STORED_BYTES_MAX, HOUR_MS - nowMs % HOUR_MS))
                .build());
    }
}
