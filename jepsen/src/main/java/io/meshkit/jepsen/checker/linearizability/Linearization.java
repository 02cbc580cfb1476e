package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.Operation;
import java.util.List;

/**
 * The result of searching for a linearization of one key's operations: a sequential order that respects real time and
 * explains every response.
 *
 * @param reason a one-line explanation of the verdict
 * @param order the linearization if the verdict is VALID, and otherwise empty
 */
public record Linearization(Verdict verdict, String reason, List<Operation> order) {
    public Linearization {
        order = List.copyOf(order);
    }
}
