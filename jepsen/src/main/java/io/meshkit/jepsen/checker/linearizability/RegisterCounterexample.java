package io.meshkit.jepsen.checker.linearizability;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import io.meshkit.jepsen.checker.DeltaDebugging;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A minimal subset of a register's operations that is still not linearizable, used as a readable counterexample.
 *
 * <p>Simply removing operations would be wrong: without a write, a read of its value is invalid by itself. So only
 * responses are removed. A read without its response is dropped. A mutation without its response may take effect at any
 * time after its call, or never, and is dropped if no remaining operation saw its value. Every linearization of the
 * full history remains valid for the subset, so if the subset has none, the full history has none either.
 *
 * @param operations in the order of their calls
 * @param essential the indexes of the operations whose responses are each necessary for the contradiction
 */
record RegisterCounterexample(List<Operation> operations, Set<Long> essential) {
    private static final SearchBudget TRIAL_BUDGET = new SearchBudget(200_000, 32L << 20);

    /** Returns true if the operation is included only because another one observed its value. */
    boolean isContext(Operation operation) {
        return !essential.contains(operation.index());
    }

    /** Minimizes the operations of one key, which must not be linearizable. */
    static RegisterCounterexample minimize(List<Operation> keyOperations) {
        List<Operation> successfulOperations = keyOperations.stream()
                .filter(operation -> operation.outcome() == EventType.OK)
                .toList();
        List<Operation> essentialOperations = DeltaDebugging.minimize(
                successfulOperations, essential -> isNotLinearizable(keepOnlyResponsesOf(keyOperations, essential)));
        List<Operation> reportedOperations = new ArrayList<>();
        Set<Long> essentialIndexes = indexes(essentialOperations);
        Set<Long> retainedIndexes = indexes(keepOnlyResponsesOf(keyOperations, essentialOperations));
        for (Operation operation : keyOperations) {
            if (retainedIndexes.contains(operation.index())) {
                reportedOperations.add(operation);
            }
        }
        return new RegisterCounterexample(reportedOperations, essentialIndexes);
    }

    private static boolean isNotLinearizable(List<Operation> operations) {
        return WingGongLoweSearch.check(operations, TRIAL_BUDGET).verdict() == Verdict.INVALID;
    }

    private static Set<Long> indexes(List<Operation> operations) {
        Set<Long> indexes = new HashSet<>();
        operations.forEach(operation -> indexes.add(operation.index()));
        return indexes;
    }

    private static List<Operation> keepOnlyResponsesOf(List<Operation> keyOperations, List<Operation> essential) {
        Set<Long> indexes = indexes(essential);
        List<Operation> remaining = new ArrayList<>();
        for (Operation operation : keyOperations) {
            if (indexes.contains(operation.index())) {
                remaining.add(operation);
            } else if (operation.outcome() != EventType.FAIL
                    && !operation.opName().equals("read")) {
                remaining.add(withoutResponse(operation));
            }
        }
        while (removeUnobservedWrites(remaining, indexes)) {
            // Repeats, because removing a compare-and-set may leave the write that it observed unobserved.
        }
        return remaining;
    }

    private static boolean removeUnobservedWrites(List<Operation> remaining, Set<Long> essential) {
        Set<JsonElement> observedValues = new HashSet<>();
        remaining.forEach(operation -> {
            JsonElement value = valueReadBy(operation);
            if (value != null) {
                observedValues.add(value);
            }
        });
        return remaining.removeIf(operation ->
                !essential.contains(operation.index()) && !observedValues.contains(valueWrittenBy(operation)));
    }

    private static @Nullable JsonElement valueReadBy(Operation operation) {
        return switch (operation.opName()) {
            case "read" -> operation.value();
            case "cas" -> casValues(operation).get(0);
            default -> null;
        };
    }

    private static JsonElement valueWrittenBy(Operation operation) {
        return switch (operation.opName()) {
            case "cas" -> casValues(operation).get(1);
            case "delete" -> JsonNull.INSTANCE;
            default -> operation.value();
        };
    }

    private static JsonArray casValues(Operation operation) {
        return operation.value().getAsJsonArray();
    }

    /** Returns a copy whose outcome is unknown (INFO) and which never returns. */
    private static Operation withoutResponse(Operation operation) {
        return new Operation(
                operation.index(),
                operation.process(),
                operation.opName(),
                operation.key(),
                operation.value(),
                EventType.INFO,
                operation.callPosition(),
                Operation.NEVER);
    }
}
