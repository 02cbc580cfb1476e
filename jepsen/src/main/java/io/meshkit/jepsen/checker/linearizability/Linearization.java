package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one search.
 *
 * @param reason  for the verdict, in one line
 * @param order   if VALID, an order that explains all operations; else the longest one found for the first part
 * @param stuckAt if INVALID, the operation that returned but cannot follow that longest order
 * @param steps   model steps taken
 */
public record Linearization(
        Verdict verdict,
        String reason,
        List<Operation> order,
        @Nullable Operation stuckAt,
        long steps) {
    public Linearization {
        order = List.copyOf(order);
    }
}
