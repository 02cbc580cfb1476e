package io.meshkit.jepsen.run;

import io.meshkit.jepsen.application.ApplicationOutput;
import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Builds the results ({@link Judgement}s) of the checks that a fault test's runner makes itself, as opposed to the
 * checks of the recorded history: the load was high enough, no process exited unexpectedly, the cluster recovered, and
 * watches and test applications were not disrupted.
 */
final class RunChecks {
    /** Below this many operations per second before the first fault, the faults would test very little. */
    private static final double RATE_MIN = 100;

    /** The share of the offered operations that must complete. */
    private static final double OFFERED_SHARE_MIN = 0.8;

    private static final int PROBLEMS_MAX = 20;

    private RunChecks() {}

    /**
     * Checks that the load was high enough.
     *
     * @param seconds the time in which the operations completed
     * @param offeredRate the offered operations per second
     */
    static Judgement checkRate(long operations, double seconds, double offeredRate) {
        double requiredRate = Math.min(RATE_MIN, offeredRate * OFFERED_SHARE_MIN);
        double rate = seconds <= 0 ? 0 : operations / seconds;
        String reason = String.format(java.util.Locale.ROOT, "%.0f operations/s before the first fault", rate);
        SequencedMap<String, Long> evidence = evidence("operations/s", Math.round(rate));
        return rate >= requiredRate
                ? new Judgement("rate", Verdict.VALID, reason, evidence, List.of())
                : new Judgement(
                        "rate",
                        Verdict.UNKNOWN,
                        reason + String.format(java.util.Locale.ROOT, "; at least %.0f are required", requiredRate),
                        evidence,
                        List.of());
    }

    /** Reports whether all nodes became ready. {@code states} describes each node's last status. */
    static Judgement checkRecovery(boolean isReady, long elapsedMs, List<String> states) {
        SequencedMap<String, Long> evidence = evidence("ms", elapsedMs);
        return isReady
                ? new Judgement(
                        "recovery",
                        Verdict.VALID,
                        "every node could serve " + elapsedMs + " ms after the last fault was healed",
                        evidence,
                        List.of())
                : invalid("recovery", "the quorum did not recover", states, evidence);
    }

    /** Reports whether all nodes reached the leader's revision. This check is called "level" in reports. */
    static Judgement checkCaughtUp(boolean isCaughtUp, long elapsedMs, List<String> states) {
        SequencedMap<String, Long> evidence = evidence("ms", elapsedMs);
        return isCaughtUp
                ? new Judgement(
                        "level",
                        Verdict.VALID,
                        "every member was at the leader's revision " + elapsedMs
                                + " ms after the last fault was healed",
                        evidence,
                        List.of())
                : invalid("level", "a member did not catch up with the leader's revision by itself", states, evidence);
    }

    /**
     * Checks that no node exited unexpectedly.
     *
     * @param unexpectedExits a description of each such exit
     */
    static Judgement checkNodeExits(int nodes, List<String> unexpectedExits) {
        SequencedMap<String, Long> evidence = evidence("nodes", nodes);
        return unexpectedExits.isEmpty()
                ? new Judgement("processes", Verdict.VALID, "none exited unexpectedly", evidence, List.of())
                : invalid("processes", "a node exited unexpectedly", unexpectedExits, evidence);
    }

    /**
     * Checks that no shard worker exited unexpectedly.
     *
     * @param unexpectedExits a description of each such exit
     */
    static Judgement checkWorkerExits(int workers, List<String> unexpectedExits) {
        SequencedMap<String, Long> evidence = evidence("workers", workers);
        return unexpectedExits.isEmpty()
                ? new Judgement("workers", Verdict.VALID, "none exited unexpectedly", evidence, List.of())
                : invalid("workers", "a worker exited unexpectedly", unexpectedExits, evidence);
    }

    /**
     * Checks that all watches caught up.
     *
     * @param laggingWatches a description of each watch that did not
     */
    static Judgement checkWatches(int watches, long elapsedMs, List<String> laggingWatches) {
        SequencedMap<String, Long> evidence = new TreeMap<>(Map.of("watches", (long) watches, "ms", elapsedMs));
        return laggingWatches.isEmpty()
                ? new Judgement(
                        "watches-arrive",
                        Verdict.VALID,
                        "every watch had received every change " + elapsedMs + " ms after the last change",
                        evidence,
                        List.of())
                : invalid("watches-arrive", "a watch never received every change", laggingWatches, evidence);
    }

    /**
     * Checks the output of a test application.
     *
     * @param name the version of its SDK
     * @param seconds how long it ran
     * @param offeredRate the offered writes per second
     */
    static Judgement checkApplication(String name, ApplicationOutput output, double seconds, double offeredRate) {
        String checker = "application-" + name;
        if (!output.problems().isEmpty()) {
            return invalid(
                    checker,
                    "a program with the " + name + " SDK reported a problem "
                            + output.problems().size() + " times",
                    output.problems()
                            .subList(0, Math.min(PROBLEMS_MAX, output.problems().size())),
                    output.counts());
        }
        long writes = output.counts().getOrDefault("writes", 0L);
        boolean wroteEnough = writes >= seconds * offeredRate * OFFERED_SHARE_MIN;
        return new Judgement(
                checker,
                wroteEnough ? Verdict.VALID : Verdict.UNKNOWN,
                wroteEnough
                        ? "no call failed, the watch delivered every change once, and nothing that was held was lost"
                        : "the application did not finish, or wrote too little: " + Math.round(offeredRate)
                                + " writes/s were required for " + Math.round(seconds) + " s",
                output.counts(),
                List.of());
    }

    private static Judgement invalid(
            String checker, String summary, List<String> lines, SequencedMap<String, Long> evidence) {
        return new Judgement(
                checker, Verdict.INVALID, summary, evidence, List.of(new Counterexample(summary, lines, List.of())));
    }

    private static SequencedMap<String, Long> evidence(String name, long count) {
        return new TreeMap<>(Map.of(name, count));
    }
}
