package io.meshkit.jepsen.checker.shards;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Counterexample;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks shard rebalancing plans in a fault test's history. A plan is a list of shard moves between workers, and the
 * test's {@code plans-read} operations record every change of every plan. Every plan that the test waited for must
 * finish, and no move may be made twice: a finished move stays finished, and a move that starts again must count as a
 * new attempt.
 */
public final class RebalancePlanChecker extends Checker {
    private static final String PLANS = "plans";
    private static final String MOVING = "moving";
    private static final Set<String> FINAL_STATES = Set.of("done", "skipped", "failed");

    /** The state of a move at one revision of its plan. */
    private record MoveState(long revision, JsonObject move) {
        String state() {
            return JsonFields.text(move, "state");
        }

        long attempts() {
            return JsonFields.number(move, "attempts");
        }

        String describe() {
            return "revision " + revision + ": shard " + JsonFields.text(move, "shard") + " from "
                    + JsonFields.text(move, "from") + " to " + JsonFields.text(move, "to") + " is " + state()
                    + ", attempt "
                    + attempts() + ", epoch " + JsonFields.number(move, "epoch");
        }
    }

    public RebalancePlanChecker() {
        super("plans-end", PLANS);
    }

    @Override
    protected void check(History history, Findings findings) {
        for (Attempt attempt : Attempt.fromHistory(history)) {
            if (attempt.opName().equals("plans-read") && attempt.isOk()) {
                checkPlans(findings, attempt);
            }
        }
    }

    private static void checkPlans(Findings findings, Attempt read) {
        if (!(read.operation().value() instanceof JsonArray changes)) {
            throw new HistoryException("plans-read must give an array: " + read.operation());
        }
        TreeMap<String, JsonObject> firstChangeByPlan = new TreeMap<>();
        TreeMap<String, JsonObject> lastChangeByPlan = new TreeMap<>();
        TreeMap<String, MoveState> moves = new TreeMap<>();
        for (JsonElement changeElement : changes) {
            JsonObject change = JsonFields.object(changeElement);
            String plan = JsonFields.text(change, "plan");
            firstChangeByPlan.putIfAbsent(plan, change);
            lastChangeByPlan.put(plan, change);
            if (change.get("moves") instanceof JsonArray moveArray) {
                for (JsonElement moveElement : moveArray) {
                    MoveState currentState =
                            new MoveState(JsonFields.number(change, "rev"), JsonFields.object(moveElement));
                    MoveState previousState =
                            moves.put(plan + " " + JsonFields.text(currentState.move(), "shard"), currentState);
                    checkTransition(findings, read, plan, previousState, currentState);
                }
            }
        }
        findings.count(PLANS, firstChangeByPlan.size()).count("moves", moves.size());
        // The revision at which the test began to wait for plans to finish; null if it did not wait.
        Long awaitedRevision = read.longDetail("awaited");
        lastChangeByPlan.forEach((plan, change) -> {
            boolean ended = change.get("ended") != null && change.get("ended").getAsBoolean();
            // The test waited only for the plans that existed at the awaited revision.
            boolean isAwaited = awaitedRevision != null
                    && JsonFields.number(Objects.requireNonNull(firstChangeByPlan.get(plan)), "rev") <= awaitedRevision;
            if (!ended && isAwaited) {
                reportViolation(
                        findings,
                        "plan " + plan + " does not finish",
                        List.of(
                                "revision " + JsonFields.number(change, "rev") + " is its last: "
                                        + JsonFields.text(change, "state"),
                                "⇒ it was created by revision " + awaitedRevision
                                        + ", and still has moves in progress at the end"),
                        read);
            }
        });
    }

    private static void checkTransition(
            Findings findings, Attempt read, String plan, @Nullable MoveState previousState, MoveState currentState) {
        if (previousState == null) {
            return;
        }
        String problem = null;
        if (FINAL_STATES.contains(previousState.state())
                && !previousState.state().equals(currentState.state())) {
            problem = "the move had already finished";
        } else if (currentState.state().equals(MOVING)) {
            boolean isSameAttempt = previousState.state().equals(MOVING)
                    && Objects.equals(
                            previousState.move().get("epoch"),
                            currentState.move().get("epoch"))
                    && previousState.attempts() == currentState.attempts();
            boolean isNextAttempt =
                    !previousState.state().equals(MOVING) && currentState.attempts() == previousState.attempts() + 1;
            // A move in progress must either be unchanged, or have just started with its attempt count raised by one.
            problem = isSameAttempt || isNextAttempt
                    ? null
                    : "the move was already in progress, and changed without a new attempt";
        }
        if (problem != null) {
            reportViolation(
                    findings,
                    "a move of plan " + plan + " was executed twice: shard "
                            + JsonFields.text(currentState.move(), "shard"),
                    List.of(previousState.describe(), currentState.describe(), "⇒ " + problem),
                    read);
        }
    }

    private static void reportViolation(Findings findings, String description, List<String> lines, Attempt read) {
        List<Long> indexes =
                new ArrayList<>(read.events().stream().map(Event::index).toList());
        findings.violation(new Counterexample(description, lines, indexes));
    }
}
