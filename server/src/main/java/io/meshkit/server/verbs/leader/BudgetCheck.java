package io.meshkit.server.verbs.leader;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Outcomes;
import io.meshkit.domain.outcomes.RecordReferences;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses commands before they are proposed, while the quorum is below the feature level at which the state machine has
 * a budget. A command is tried on this node's state unless it is plainly cheap. Thread-safe.
 */
public final class BudgetCheck {
    /** The bytes of large stored outcomes that one principal can cause through this node in an hour. */
    static final long STORED_BYTES_MAX = 256 << 20;

    private static final long HOUR_MS = 3_600_000;

    /** The response to a change repeats its request, with a header for each record. */
    private static final int RESPONSE_BYTES_PER_REQUEST_BYTE = 4;

    private final Supplier<StoreSnapshot> snapshots;
    private final RegistryStateMachine machine;
    private final InstantSource clock;
    private volatile boolean hasBudget;

    // Guarded by this.
    private final Map<String, Long> storedBytes = new HashMap<>();
    private long hour;

    public BudgetCheck(Supplier<StoreSnapshot> snapshots, RegistryStateMachine machine, InstantSource clock) {
        this.snapshots = snapshots;
        this.machine = machine;
        this.clock = clock;
    }

    /**
     * The outcome that refuses or postpones the valid command; empty if it may be proposed.
     *
     * @param catchUp waits until this node has applied all that was committed before; runs only ahead of a refusal
     */
    public Optional<CommandOutcome> refusal(Command command, boolean mayBeCostly, Runnable catchUp) {
        Optional<CommandOutcome> refusal = refusal(command, mayBeCostly);
        if (refusal.isEmpty() || refusal.get().getPostponed()) {
            return refusal;
        }
        // A refusal says "not applied", but a node that lags may not have seen an earlier attempt yet.
        catchUp.run();
        return refusal(command, mayBeCostly);
    }

    /** The same, by the state that this node has now. */
    Optional<CommandOutcome> refusal(Command command, boolean mayBeCostly) {
        if (hasBudget) {
            return Optional.empty();
        }
        try (StoreSnapshot view = snapshots.get()) {
            hasBudget = StateMeta.featureLevel(view) >= FeatureLevel.BUDGET;
            if (hasBudget || RegistryStateMachine.isPlainlyCheap(view, command)) {
                return Optional.empty();
            }
            // A retry must get the outcome of its first attempt, whatever it would cost to decide it now.
            Optional<CommandOutcome> earlier = machine.earlierOutcome(view, command, mayBeCostly);
            if (earlier.isPresent()) {
                return earlier.filter(CommandOutcome::getPostponed);
            }
            CommandOutcome tried = machine.dryRun(view, command, clock.millis(), mayBeCostly);
            return tried.getPostponed() || Budget.isExceeded(tried)
                    ? Optional.of(tried)
                    : charge(command.getPrincipal(), storedBytes(command, tried));
        }
    }

    /** About how much more than an ordinary outcome the command would store. */
    private static long storedBytes(Command command, CommandOutcome tried) {
        long excess = tried.getSerializedSize() - RecordReferences.INLINE_BYTES_MAX;
        if (excess <= 0 || tried.hasRejection()) {
            return excess;
        }
        if (!Outcomes.result(CommandHandlers.of(Commands.operation(command)), tried)
                .getChanged()) {
            return excess;
        }
        return command.hasTransact()
                ? excess - (long) RESPONSE_BYTES_PER_REQUEST_BYTE * command.getSerializedSize()
                : 0;
    }

    private synchronized Optional<CommandOutcome> charge(String principal, long bytes) {
        if (bytes <= 0) {
            return Optional.empty();
        }
        long nowMs = clock.millis();
        if (nowMs / HOUR_MS != hour) {
            hour = nowMs / HOUR_MS;
            storedBytes.clear();
        }
        if (storedBytes.merge(principal, bytes, Long::sum) <= STORED_BYTES_MAX) {
            return Optional.empty();
        }
        return Optional.of(CommandOutcome.newBuilder()
                .setRejection(RegistryException.detail(
                                ErrorCode.OVERLOADED,
                                "the large responses that are stored for this principal's retries have exceeded "
                                        + STORED_BYTES_MAX + " bytes in this hour",
                                "stop repeating mutations that change nothing. The responses take far less space after:"
                                        + " omnirelay quorum upgrade finalize")
                        .setRetryDelay(RegistryException.millis(HOUR_MS - nowMs % HOUR_MS)))
                .build());
    }
}
