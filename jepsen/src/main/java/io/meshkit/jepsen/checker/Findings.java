package io.meshkit.jepsen.checker;

import io.meshkit.jepsen.history.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the violations that a checker finds in a fault test's history, and counts of what it has checked (the
 * evidence). It derives the checker's verdict from them. Not thread-safe.
 */
public final class Findings {
    /** The number of violations whose counterexample is kept. Further ones are only counted. */
    static final int COUNTEREXAMPLES_MAX = 5;

    private final String checker;
    private final TreeMap<String, Long> evidence = new TreeMap<>();
    private final List<Counterexample> counterexamples = new ArrayList<>();
    private long violationCount;
    private @Nullable String unknownReason;

    Findings(String checker) {
        this.checker = checker;
    }

    /** Adds to the count of one kind of evidence. */
    public Findings count(String description, long increment) {
        evidence.merge(description, increment, Long::sum);
        return this;
    }

    public long getCount(String description) {
        return evidence.getOrDefault(description, 0L);
    }

    /** Records that something could not be checked. Only the first reason is reported. */
    public void markUnknown(String reason) {
        if (unknownReason == null) {
            unknownReason = reason;
        }
    }

    public void violation(Counterexample example) {
        violationCount++;
        if (counterexamples.size() < COUNTEREXAMPLES_MAX) {
            counterexamples.add(example);
        }
    }

    /** Records a violation, with a counterexample of the given events and conclusion. */
    public void violation(String description, List<Event> events, String conclusion) {
        List<String> lines = new ArrayList<>();
        events.forEach(event -> lines.add(EventFormatter.format(event)));
        lines.add("⇒ " + conclusion);
        violation(new Counterexample(
                description, lines, events.stream().map(Event::index).toList()));
    }

    /**
     * Returns INVALID if there were violations, UNKNOWN if something could not be checked, and otherwise VALID.
     *
     * @param requiredCounter the evidence counter that must be positive for VALID, so that checking nothing does not pass
     */
    Judgement toJudgement(String requiredCounter) {
        if (violationCount > 0) {
            String reason = violationCount == 1 ? "1 violation" : violationCount + " violations";
            return new Judgement(checker, Verdict.INVALID, reason, evidence, counterexamples);
        }
        if (unknownReason != null) {
            return new Judgement(checker, Verdict.UNKNOWN, unknownReason, evidence, List.of());
        }
        if (getCount(requiredCounter) == 0) {
            return new Judgement(
                    checker,
                    Verdict.UNKNOWN,
                    "nothing to check: the history has no " + requiredCounter,
                    evidence,
                    List.of());
        }
        return new Judgement(
                checker,
                Verdict.VALID,
                getCount(requiredCounter) + " " + requiredCounter + " judged",
                evidence,
                List.of());
    }
}
