package io.meshkit.domain.budget;

import com.google.protobuf.Message;
import java.util.TreeMap;

/**
 * Limits the total cost of the costly commands in one Raft log entry, overall and per principal. A command's cost is
 * its work in the state machine, measured in bytes by its own {@link Budget}. An entry has up to 256 commands, which
 * together could stall the apply thread.
 *
 * <p>A command is costly if it exceeds {@link Budget#ORDINARY_COST_MAX}. Once the entry's allowance is used up, such a
 * command is postponed, that is, not applied in this entry. Cheaper commands are never postponed. Not thread-safe.
 */
public final class EntryBudget {
    /**
     * When an entry's commands have produced this many bytes of change history and responses, the results so far are
     * written to the store as one part. Costly commands in the later parts are postponed.
     */
    public static final long PART_BYTES = 16 << 20;

    private static final long COST_MAX = 8 << 20;

    /** The most that one principal can use of an entry's allowance, so that it leaves room for others. */
    private static final long PRINCIPAL_COST_MAX = 4 << 20;

    private final TreeMap<String, Long> costByPrincipal = new TreeMap<>();
    private long totalCost;

    /**
     * Creates the budget of an entry.
     *
     * @param allowsCostlyCommands if false, every costly command is postponed
     */
    public EntryBudget(boolean allowsCostlyCommands) {
        this.totalCost = allowsCostlyCommands ? 0 : COST_MAX;
    }

    /** Returns the budget of the next command. */
    public Budget budgetForNextCommand(String principal, Message operation) {
        return Budget.forOperation(
                operation, totalCost < COST_MAX && costByPrincipal.getOrDefault(principal, 0L) < PRINCIPAL_COST_MAX);
    }

    /** Deducts the cost of a finished command from the entry's allowance. */
    public void spend(String principal, Budget commandBudget) {
        if (commandBudget.cost() > Budget.ORDINARY_COST_MAX) {
            long previousCost = costByPrincipal.getOrDefault(principal, 0L);
            long newCost = Math.min(PRINCIPAL_COST_MAX, previousCost + commandBudget.cost());
            costByPrincipal.put(principal, newCost);
            totalCost += newCost - previousCost;
        }
    }
}
