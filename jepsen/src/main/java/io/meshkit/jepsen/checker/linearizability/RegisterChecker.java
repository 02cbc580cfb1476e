package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.RetryMerger;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that every key in a fault test's history (the recorded client operations) behaves like a linearizable
 * register. The retries of a request are first merged into one operation. A violation that the main search
 * ({@link WingGongLoweSearch}) finds is reported with a minimized counterexample. If a second, independent search
 * ({@link FrontierSearch}) finds the key valid, the verdict is unknown instead.
 */
public final class RegisterChecker extends Checker {
    private static final String OPERATIONS = "operations";
    private static final SearchBudget BUDGET_PER_KEY = SearchBudget.defaults();

    public RegisterChecker() {
        super("linearizable", OPERATIONS);
    }

    @Override
    protected void check(History recordedHistory, Findings findings) {
        History history = RetryMerger.merge(recordedHistory);
        // Each key is searched separately, because a history is linearizable if and only if that of every key is.
        history.operations().stream()
                .collect(Collectors.groupingBy(
                        operation -> Objects.requireNonNullElse(operation.key(), ""),
                        TreeMap::new,
                        Collectors.toList()))
                .forEach((key, operations) -> checkKey(findings, history, key, operations));
    }

    private static void checkKey(Findings findings, History history, String key, List<Operation> operations) {
        for (Operation operation : operations) {
            if (!Register.supports(operation)) {
                findings.markUnknown("key " + key + ": the model does not support operation " + operation);
                return;
            }
        }
        Linearization result = WingGongLoweSearch.check(operations, BUDGET_PER_KEY);
        switch (result.verdict()) {
            case VALID -> findings.count(OPERATIONS, result.order().size()).count("keys", 1);
            case UNKNOWN -> findings.markUnknown("key " + key + ": " + result.reason());
            case INVALID -> reportViolation(findings, history, key, operations);
        }
    }

    private static void reportViolation(Findings findings, History history, String key, List<Operation> keyOperations) {
        if (FrontierSearch.check(keyOperations, BUDGET_PER_KEY) == Verdict.VALID) {
            findings.markUnknown("key " + key + ": the two checkers disagree, which is a bug in one of them");
            return;
        }
        findings.violation(counterexample(history, key, RegisterCounterexample.minimize(keyOperations)));
    }

    private static Counterexample counterexample(History history, String key, RegisterCounterexample minimized) {
        List<String> lines = new ArrayList<>();
        List<Long> indexes = new ArrayList<>();
        for (Operation operation : minimized.operations()) {
            Event call = history.events().get(operation.callPosition());
            // A context operation is included only because another operation observed its value.
            boolean isContext = minimized.isContext(operation);
            String interval = operation.returnPosition() == Operation.NEVER
                    ? "[" + operation.callPosition() + ", ..."
                    : "[" + operation.callPosition() + ", " + operation.returnPosition() + "]";
            lines.add(operation + "  " + interval + (isContext ? "  (whenever it took effect)" : ""));
            indexes.add(call.index());
        }
        // The counterexample is minimal: without any one of the non-context operations, a valid order would exist.
        lines.add("⇒ no order of these operations matches both their results and their timing; removing"
                + " any one that has no note in parentheses resolves the conflict");
        return new Counterexample("key " + key + " is not linearizable", lines, indexes);
    }
}
