package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.RetryMerger;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that every key in a fault test's history (the recorded client operations) behaves like a linearizable
 * register. The retries of a request are first merged into one operation. A violation that the main search
 * ({@link WingGongLoweSearch}) finds is reported with a minimized counterexample. If a second, independent search
 * ({@link FrontierSearch}) finds the key valid, the verdict is unknown instead.
 */
public final class RegisterChecker implements Checker {
    private static final String OPERATIONS = "operations";
    private final SearchBudget budgetPerKey;

    public RegisterChecker(SearchBudget budgetPerKey) {
        this.budgetPerKey = budgetPerKey;
    }

    @Override
    public String name() {
        return "linearizable";
    }

    @Override
    public Judgement check(History recordedHistory) {
        History history = RetryMerger.merge(recordedHistory);
        Register model = new Register();
        LinearizabilityChecker.Report report = new LinearizabilityChecker<>(model, budgetPerKey).check(history);
        Findings findings = new Findings(name());
        for (Map.Entry<String, Linearization> keyResult : report.resultsByKey().entrySet()) {
            Linearization result = keyResult.getValue();
            switch (result.verdict()) {
                case VALID -> findings.count(OPERATIONS, result.order().size()).count("keys", 1);
                case UNKNOWN -> findings.markUnknown("key " + keyResult.getKey() + ": " + result.reason());
                case INVALID -> reportViolation(findings, history, keyResult.getKey(), model);
            }
        }
        return findings.toJudgement(OPERATIONS);
    }

    private void reportViolation(Findings findings, History history, String key, Register model) {
        List<Operation> keyOperations = history.operations().stream()
                .filter(operation -> key.equals(operation.key() == null ? "" : operation.key()))
                .toList();
        if (FrontierSearch.check(model, keyOperations, budgetPerKey) == Verdict.VALID) {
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
