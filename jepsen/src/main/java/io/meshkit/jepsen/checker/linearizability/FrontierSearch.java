package io.meshkit.jepsen.checker.linearizability;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.SearchBudget;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A second, independent linearizability check, which confirms the violations that {@link WingGongLoweSearch} finds. It makes one
 * breadth-first pass over a key's history and keeps every state that the key could be in, each with the pending
 * operations that it assumes have taken effect.
 *
 * <p>When an operation returns, only the states in which it has taken effect are kept. If none remain, the history is
 * not linearizable. This is slower than {@link WingGongLoweSearch} if many operations are pending.
 *
 * <p>Source: just-in-time linearization in G. Lowe, Testing for linearizability, 2017, §4.
 */
final class FrontierSearch {
    private static final long CANDIDATE_BYTES = 160;

    /** A possible state of the key, with the indexes of the pending operations that it assumes have taken effect. */
    private record Candidate(JsonElement state, Set<Integer> appliedOperations) {}

    /** The call or the return of an operation, at its position in the history. */
    private record CallOrReturn(int position, int operationIndex, boolean isCall) {}

    private FrontierSearch() {}

    /** Checks the operations of one key. They may have any outcome, and the model must support all of them. */
    static Verdict check(List<Operation> keyOperations, SearchBudget budget) {
        // Keep the successful operations, and writes whose outcome is unknown (INFO).
        List<Operation> operations = keyOperations.stream()
                .filter(each -> each.outcome() == EventType.OK
                        || (each.outcome() == EventType.INFO && Register.mayChangeState(each)))
                .toList();
        List<CallOrReturn> events = callsAndReturns(operations);
        Set<Integer> pending = new LinkedHashSet<>();
        Set<Candidate> frontier = new HashSet<>();
        frontier.add(new Candidate(Register.INITIAL_STATE, Set.of()));
        long steps = 0;
        for (CallOrReturn event : events) {
            if (event.isCall) {
                pending.add(event.operationIndex);
                continue;
            }
            Set<Candidate> reachable = new HashSet<>(frontier);
            List<Candidate> worklist = new ArrayList<>(frontier);
            while (!worklist.isEmpty()) {
                Candidate candidate = worklist.removeLast();
                if (candidate.appliedOperations.contains(event.operationIndex)) {
                    // The returning operation is already applied. Other pending ones can be applied at a later return.
                    continue;
                }
                for (int operationIndex : pending) {
                    if (candidate.appliedOperations.contains(operationIndex)) {
                        continue;
                    }
                    steps++;
                    JsonElement nextState = Register.step(candidate.state, operations.get(operationIndex));
                    if (nextState == null) {
                        continue;
                    }
                    Set<Integer> appliedOperations = new HashSet<>(candidate.appliedOperations);
                    appliedOperations.add(operationIndex);
                    Candidate successor = new Candidate(nextState, appliedOperations);
                    if (reachable.add(successor)) {
                        worklist.add(successor);
                    }
                }
                if (steps >= budget.stepsMax() || reachable.size() * CANDIDATE_BYTES >= budget.cacheBytesMax()) {
                    return Verdict.UNKNOWN;
                }
            }
            pending.remove(event.operationIndex);
            frontier = new HashSet<>();
            for (Candidate each : reachable) {
                if (each.appliedOperations.contains(event.operationIndex)) {
                    Set<Integer> appliedOperations = new HashSet<>(each.appliedOperations);
                    appliedOperations.remove(event.operationIndex);
                    frontier.add(new Candidate(each.state, appliedOperations));
                }
            }
            if (frontier.isEmpty()) {
                return Verdict.INVALID;
            }
        }
        return Verdict.VALID;
    }

    private static List<CallOrReturn> callsAndReturns(List<Operation> operations) {
        List<CallOrReturn> events = new ArrayList<>();
        for (int operationIndex = 0; operationIndex < operations.size(); operationIndex++) {
            Operation operation = operations.get(operationIndex);
            events.add(new CallOrReturn(operation.callPosition(), operationIndex, true));
            if (operation.returnPosition() != Operation.NEVER) {
                events.add(new CallOrReturn(operation.returnPosition(), operationIndex, false));
            }
        }
        events.sort(Comparator.comparingInt(CallOrReturn::position));
        return events;
    }
}
