package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks in a fault test's history that the failure of one registry node did not disturb the test applications. No call
 * may fail, no lease, leadership or shard may be lost, and no call or watch event may wait longer than 1.5 s. A wait
 * that overlaps a leader election may last as long as the election plus 1 s, and one for which a silent connection must be replaced may last 3.5 s.
 *
 * <p>The applications record failures, losses and long waits as {@code client-*} events, and the fault injector (the
 * nemesis) records the elections.
 */
public final class AvailabilityChecker extends Checker {
    private static final long WAIT_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long ELECTION_ALLOWANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);
    private static final String CALLS = "calls";

    /** The interval from the fault on the leader until another node was elected. */
    private record Election(Event fault, long fromNanos, long toNanos) {}

    public AvailabilityChecker() {
        super("availability", CALLS);
    }

    @Override
    protected void check(History history, Findings findings) {
        List<Election> elections = findElections(history);
        List<Election> outages = new ArrayList<>(elections);
        outages.addAll(findSilences(history));
        for (Event event : history.events()) {
            switch (event.opName()) {
                case "client-failed" -> findings.violation("a call failed", List.of(event), "no call may fail");
                case "client-lost" ->
                    findings.violation(
                            "a client lost a lease or a shard", List.of(event), "leases and shards must be kept");
                case "client-waited" -> checkWait(findings, event, outages);
                case "client-end" -> {
                    JsonObject counts = JsonFields.object(event.value());
                    findings.count(CALLS, JsonFields.number(counts, "calls"));
                    findings.count("events", JsonFields.number(counts, "events"));
                }
                default -> {}
            }
        }
        findings.count("elections", elections.size());
    }

    private static List<Election> findElections(History history) {
        List<Election> elections = new ArrayList<>();
        for (Event event : history.events()) {
            if (event.process().equals("nemesis")
                    && event.value() instanceof JsonObject fault
                    && fault.has("elected")) {
                elections.add(new Election(event, JsonFields.number(fault, "at"), JsonFields.number(fault, "elected")));
            }
        }
        return elections;
    }

    /** The time in which clients replace their connections is allowed for like an election. */
    private static List<Election> findSilences(History history) {
        return history.events().stream()
                .filter(event -> event.process().equals("nemesis")
                        && event.value() instanceof JsonObject fault
                        && fault.has("silenced"))
                .map(event -> {
                    long atNanos = JsonFields.number(JsonFields.object(event.value()), "silenced");
                    return new Election(event, atNanos, atNanos + SILENCE_NANOS);
                })
                .toList();
    }

    private static void checkWait(Findings findings, Event event, List<Election> elections) {
        JsonObject wait = JsonFields.object(event.value());
        long fromNanos = JsonFields.number(wait, "from");
        long toNanos = JsonFields.number(wait, "to");
        Election overlappingElection = elections.stream()
                .filter(election -> fromNanos <= election.toNanos() && toNanos >= election.fromNanos())
                .findFirst()
                .orElse(null);
        long electionNanos =
                overlappingElection == null ? 0 : overlappingElection.toNanos() - overlappingElection.fromNanos();
        long waitedNanos = toNanos - fromNanos;
        long allowedNanos = overlappingElection == null ? WAIT_MAX_NANOS : electionNanos + ELECTION_ALLOWANCE_NANOS;
        String counterName =
                overlappingElection == null ? "longest wait in ms" : "longest wait beyond an election in ms";
        // Counters can only be added to, so this raises the counter to the longest wait so far.
        findings.count(
                counterName, Math.max(0, toMillis(waitedNanos - electionNanos) - findings.getCount(counterName)));
        if (waitedNanos > allowedNanos) {
            findings.violation(
                    JsonFields.text(wait, "what") + " waited too long",
                    overlappingElection == null ? List.of(event) : List.of(overlappingElection.fault(), event),
                    "it took " + toMillis(waitedNanos) + " ms, and " + toMillis(allowedNanos) + " ms are allowed");
        }
    }

    private static long toMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
