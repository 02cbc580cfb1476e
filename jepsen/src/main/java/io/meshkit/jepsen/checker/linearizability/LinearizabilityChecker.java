package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Checks that a fault test's history is linearizable with respect to a sequential model. It searches each key's
 * operations separately, because a history is linearizable if and only if the history of every key is.
 *
 * @param <S> the type of the model's states
 */
public final class LinearizabilityChecker<S> {
    /**
     * The result for the whole history.
     *
     * @param reason a one-line explanation of the verdict
     * @param resultsByKey the result for each key
     */
    public record Report(Verdict verdict, String reason, SequencedMap<String, Linearization> resultsByKey) {}

    private final Model<S> model;
    private final SearchBudget budgetPerKey;

    public LinearizabilityChecker(Model<S> model, SearchBudget budgetPerKey) {
        this.model = model;
        this.budgetPerKey = budgetPerKey;
    }

    /**
     * Checks every key.
     *
     * @throws io.meshkit.jepsen.history.HistoryException if the history is malformed
     */
    public Report check(History history) {
        TreeMap<String, List<Operation>> byKey = new TreeMap<>();
        for (Operation operation : history.operations()) {
            String key = operation.key();
            byKey.computeIfAbsent(key == null ? "" : key, unusedKey -> new ArrayList<>())
                    .add(operation);
        }
        TreeMap<String, Linearization> resultsByKey = new TreeMap<>();
        Verdict verdict = Verdict.VALID;
        int linearizedCount = 0;
        for (var keyEntry : byKey.entrySet()) {
            Linearization result = checkKey(keyEntry.getValue());
            resultsByKey.put(keyEntry.getKey(), result);
            verdict = verdict.and(result.verdict());
            linearizedCount += result.order().size();
        }
        if (verdict == Verdict.VALID && linearizedCount == 0) {
            // The search ordered no operation at all, so the history proves nothing.
            return new Report(
                    Verdict.UNKNOWN, "nothing to check: the history has no completed operations", resultsByKey);
        }
        return new Report(verdict, summary(resultsByKey), resultsByKey);
    }

    private Linearization checkKey(List<Operation> operations) {
        for (Operation operation : operations) {
            if (!model.supports(operation)) {
                // The model does not support this kind of operation, so no search is run and its results are empty.
                return new Linearization(
                        Verdict.UNKNOWN, "the model does not support operation " + operation, List.of(), null, 0);
            }
        }
        return WingGongLoweSearch.check(model, operations, budgetPerKey);
    }

    private static String summary(SequencedMap<String, Linearization> resultsByKey) {
        long[] counts = new long[Verdict.values().length];
        resultsByKey.values().forEach(result -> counts[result.verdict().ordinal()]++);
        return counts[Verdict.VALID.ordinal()] + " keys valid, " + counts[Verdict.INVALID.ordinal()] + " invalid, "
                + counts[Verdict.UNKNOWN.ordinal()] + " unknown";
    }
}
