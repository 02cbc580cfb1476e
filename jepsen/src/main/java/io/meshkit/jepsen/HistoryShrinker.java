package io.meshkit.jepsen;

import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.DeltaDebugging;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Minimizes the invalid history (the recorded operations) of a Jepsen-style fault test by delta debugging: it removes
 * every operation that is not needed to reproduce the first counterexample that the checkers find.
 *
 * <p>The result must produce the same counterexample with the same events. Otherwise it could be invalid for a
 * different reason, for example because a write was removed and a read of its value was kept.
 */
final class HistoryShrinker {
    private HistoryShrinker() {}

    /** Returns the minimal history, or empty if no checker finds a violation. */
    static Optional<History> shrink(List<String> workloads, History history) {
        for (Judgement judgement : Checkers.check(workloads, history)) {
            if (judgement.verdict() == Verdict.INVALID) {
                Counterexample counterexample = judgement.counterexamples().get(0);
                return Optional.of(shrink(workloads, history, judgement.title(), counterexample));
            }
        }
        return Optional.empty();
    }

    private static History shrink(
            List<String> workloads, History history, String checkerTitle, Counterexample counterexample) {
        Predicate<List<List<Event>>> reproduces =
                units -> reproduces(workloads, toHistory(units), checkerTitle, counterexample);
        List<List<Event>> allUnits = groupIntoUnits(history);
        Set<Long> indexes = new HashSet<>(counterexample.indexes());
        List<List<Event>> counterexampleUnits = allUnits.stream()
                .filter(unit -> unit.stream().anyMatch(event -> indexes.contains(event.index())))
                .toList();
        // Start from the operations that the counterexample cites, if they alone reproduce it.
        return toHistory(DeltaDebugging.minimize(
                reproduces.test(counterexampleUnits) ? counterexampleUnits : allUnits, reproduces));
    }

    private static boolean reproduces(
            List<String> workloads, History history, String checkerTitle, Counterexample counterexample) {
        try {
            return Checkers.check(workloads, history).stream()
                    .filter(judgement -> judgement.title().equals(checkerTitle))
                    .flatMap(judgement -> judgement.counterexamples().stream())
                    .anyMatch(each -> each.what().equals(counterexample.what())
                            && each.indexes().equals(counterexample.indexes()));
        } catch (HistoryException e) {
            return false;
        }
    }

    /** Groups the events into removable units: an invocation with its completion, or any other single event. */
    private static List<List<Event>> groupIntoUnits(History history) {
        List<List<Event>> units = new ArrayList<>();
        Map<String, List<Event>> openOperations = new HashMap<>();
        for (Event event : history.events()) {
            List<Event> openOperation = event.isFromClient() && event.type() != EventType.INVOKE
                    ? openOperations.remove(event.process())
                    : null;
            if (openOperation != null) {
                openOperation.add(event);
                continue;
            }
            List<Event> unit = new ArrayList<>(List.of(event));
            units.add(unit);
            if (event.isFromClient() && event.type() == EventType.INVOKE) {
                openOperations.put(event.process(), unit);
            }
        }
        return units;
    }

    private static History toHistory(List<List<Event>> units) {
        return new History(units.stream()
                .flatMap(List::stream)
                .sorted(java.util.Comparator.comparingLong(Event::index))
                .toList());
    }
}
