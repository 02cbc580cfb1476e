package io.meshkit.jepsen.checker.linearizability;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the linearizability of one key's operations with the Wing-Gong-Lowe algorithm, a backtracking search for an
 * order that respects real time and that the model allows.
 *
 * <p>The calls and returns form a list in real-time order, and any call before the first return may come next. If the
 * model accepts the call, the search removes ("lifts") it and starts again from the head. On reaching a return, it
 * undoes its last choice. It never visits the same configuration (a set of lifted operations and a state) twice.
 *
 * <p>An operation with an unknown outcome has no return: it may take effect at any time after its call, or never. The
 * search skips orders in which such an operation makes no difference, because n such operations would otherwise cost 2ⁿ
 * steps.
 *
 * <p>Source: G. Lowe, Testing for linearizability, 2017.
 */
final class WingGongLoweSearch {
    /** The approximate size of one remembered configuration: headers, references and the table slot. */
    private static final long CONFIGURATION_BYTES = 112;

    private record Choice(SearchEntry call, JsonElement stateBefore) {}

    private final SearchBudget budget;
    private final List<Operation> operations;
    private final SearchEntry head;
    private final OperationSet lifted;
    private final Deque<Choice> choices = new ArrayDeque<>();
    private final Set<Configuration> visitedConfigurations = new HashSet<>();
    private final long configurationBytes;
    private long steps;

    private WingGongLoweSearch(List<Operation> operations, SearchBudget budget) {
        this.budget = budget;
        this.operations = operations;
        this.head = SearchEntry.buildList(operations);
        this.lifted = new OperationSet(operations.size());
        this.configurationBytes = CONFIGURATION_BYTES + lifted.sizeBytes();
    }

    /** Checks the operations of one key. They may have any outcome, and the model must support all of them. */
    static Linearization check(List<Operation> keyOperations, SearchBudget budget) {
        List<Operation> relevantOperations = new ArrayList<>();
        for (Operation operation : keyOperations) {
            boolean hadEffect = operation.outcome() == EventType.OK;
            // As in Jepsen, INFO means that the outcome is unknown.
            boolean mayHaveHadEffect = operation.outcome() == EventType.INFO && Register.mayChangeState(operation);
            if (hadEffect || mayHaveHadEffect) {
                relevantOperations.add(operation);
            }
        }
        return new WingGongLoweSearch(relevantOperations, budget).search();
    }

    private Linearization search() {
        // An operation is required if it has returned, so that it must appear in the order.
        long remainingRequired = operations.stream()
                .filter(each -> each.returnPosition() != Operation.NEVER)
                .count();
        JsonElement state = Register.INITIAL_STATE;
        SearchEntry entry = head.next;
        while (remainingRequired > 0) {
            if (entry == null) {
                throw new IllegalStateException("a required operation has no return in the list");
            }
            if (entry.isCall()) {
                if (isOverBudget()) {
                    return new Linearization(
                            Verdict.UNKNOWN, "the search budget ran out after " + steps + " steps", List.of());
                }
                JsonElement nextState = tryCall(state, entry);
                if (nextState == null) {
                    entry = entry.next;
                    continue;
                }
                choices.push(new Choice(entry, state));
                remainingRequired -= entry.isRequired() ? 1 : 0;
                entry.removeOperation();
                state = nextState;
                entry = head.next;
            } else {
                Choice choice = choices.poll();
                if (choice == null) {
                    return new Linearization(
                            Verdict.INVALID, "no order of the operations matches their results", List.of());
                }
                lifted.remove(choice.call.operationIndex);
                choice.call.restoreOperation();
                remainingRequired += choice.call.isRequired() ? 1 : 0;
                state = choice.stateBefore;
                entry = choice.call.next;
            }
        }
        return new Linearization(Verdict.VALID, operations.size() + " operations are linearizable", currentOrder());
    }

    /** Returns the state after the call, or null if the model rejects it or the search has already visited it. */
    private @Nullable JsonElement tryCall(JsonElement state, SearchEntry call) {
        steps++;
        JsonElement nextState = Register.step(state, operations.get(call.operationIndex));
        if (nextState == null
                || (!call.isRequired() && nextState.equals(state))
                || makesLastChoiceRedundant(call, nextState)) {
            return null;
        }
        lifted.add(call.operationIndex);
        if (visitedConfigurations.add(new Configuration(lifted.copy(), nextState))) {
            return nextState;
        }
        lifted.remove(call.operationIndex);
        return null;
    }

    /**
     * Returns true if the last chosen operation has an unknown outcome, and this call gives the same state without it.
     */
    private boolean makesLastChoiceRedundant(SearchEntry call, JsonElement nextState) {
        Choice last = choices.peek();
        return last != null
                && !last.call.isRequired()
                && nextState.equals(Register.step(last.stateBefore, operations.get(call.operationIndex)));
    }

    private boolean isOverBudget() {
        return steps >= budget.stepsMax()
                || visitedConfigurations.size() * configurationBytes >= budget.cacheBytesMax();
    }

    private List<Operation> currentOrder() {
        List<Operation> order = new ArrayList<>();
        choices.descendingIterator().forEachRemaining(choice -> order.add(operations.get(choice.call.operationIndex)));
        return order;
    }

    private record Configuration(OperationSet lifted, JsonElement state) {}
}
