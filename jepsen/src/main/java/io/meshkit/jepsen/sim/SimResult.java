package io.meshkit.jepsen.sim;

import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.Optional;

/**
 * The result of running one schedule (list of steps) in the cluster simulation.
 *
 * @param failure a description of the failure, or empty if there was none
 * @param judgements the checkers' results; empty if an invariant was violated first
 * @param history the events that were recorded
 * @param trace a SHA-256 hash of the run, which is the same for equal schedules
 * @param checks the number of invariant checks that were made
 * @param failovers the number of automatic failovers of clusters that were checked
 */
public record SimResult(
        Optional<String> failure,
        List<Judgement> judgements,
        History history,
        String trace,
        long checks,
        int failovers) {
    public SimResult {
        judgements = List.copyOf(judgements);
    }
}
