package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.EventFormatter;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks in a test history that a failing disk affects only its own node. While one node's disk is hung, slow or
 * corrupted, the other nodes must never go longer than a time limit without completing a fast write, which is one that
 * takes less than a second. Afterwards, the node must serve and vote again without an operator's help.
 *
 * <p>The fault injector (the nemesis) records the limit in the fault's start event, and a failed recovery in its stop
 * event.
 */
public final class DiskToleranceChecker extends Checker {
    /** The key, in a fault's start event, of the longest time allowed between fast writes through the other nodes. */
    public static final String WRITE_GAP_LIMIT_KEY = "writesResumeMs";

    /** The key that a fault's stop event has if the node did not recover. */
    public static final String NOT_RECOVERED_KEY = "members that did not recover";

    /** A fast write takes less than this. A slowed disk takes at least this long for each sync. */
    public static final long SLOW_WRITE_MS = 1_000;

    /** Operations that do not count as writes, because the leader serves them from memory. */
    private static final Set<String> KEEP_ALIVES = Set.of("lease-keepalive", "lock-renew");

    private static final String FAULTS_COUNTER = "disk faults";
    private static final String LONGEST_GAP_COUNTER = "longest time without a fast write in ms";

    public DiskToleranceChecker() {
        super("disk-tolerance", FAULTS_COUNTER);
    }

    @Override
    public boolean appliesTo(History history) {
        return history.events().stream().anyMatch(DiskToleranceChecker::startsFault);
    }

    private static boolean startsFault(Event event) {
        return event.process().equals("nemesis")
                && event.value() instanceof JsonObject fault
                && fault.has(WRITE_GAP_LIMIT_KEY);
    }

    @Override
    protected void check(History history, Findings findings) {
        List<Attempt> attempts = Attempt.fromHistory(history);
        Event start = null;
        for (Event event : history.events()) {
            if (startsFault(event)) {
                start = event;
            } else if (start != null && event.opName().equals(start.opName().replace("start-", "stop-"))) {
                checkFault(findings, start, event, attempts, loadEndNanos(history, event));
                start = null;
            }
        }
    }

    /**
     * Returns the end of the period to check: the end of the fault or, if no call was in flight then, the last response
     * before it.
     */
    private static long loadEndNanos(History history, Event stop) {
        long callsInFlight = 0;
        long lastNanos = 0;
        for (Event event : history.events()) {
            if (event.isFromClient() && event.index() < stop.index()) {
                callsInFlight += event.type() == EventType.INVOKE ? 1 : -1;
                lastNanos = event.timeNanos();
            }
        }
        return callsInFlight > 0 ? stop.timeNanos() : lastNanos;
    }

    private static void checkFault(Findings findings, Event start, Event stop, List<Attempt> attempts, long endNanos) {
        JsonObject fault = JsonFields.object(start.value());
        String node = JsonFields.text(fault, "node");
        long gapLimitMs = JsonFields.number(fault, WRITE_GAP_LIMIT_KEY);
        List<Attempt> attemptsDuringFault = attempts.stream()
                .filter(attempt -> attempt.invocation().index() > start.index()
                        && attempt.invocation().index() < stop.index())
                .toList();
        if (attemptsDuringFault.isEmpty()) {
            findings.markUnknown("there was no load during " + EventFormatter.format(start));
            return;
        }
        long lastNanos = start.timeNanos();
        long longestNanos = 0;
        for (Attempt attempt : attemptsDuringFault) {
            if (!node.equals(attempt.stringDetail("node")) && isFastWrite(attempt, attempt.completion(), stop)) {
                longestNanos = Math.max(longestNanos, attempt.invocation().timeNanos() - lastNanos);
                lastNanos = attempt.invocation().timeNanos();
            }
        }
        long longestMs = TimeUnit.NANOSECONDS.toMillis(Math.max(longestNanos, endNanos - lastNanos));
        // Count the fault. Counters can only be increased, so keep the maximum gap by adding the difference.
        findings.count(FAULTS_COUNTER, 1)
                .count(LONGEST_GAP_COUNTER, Math.max(0, longestMs - findings.getCount(LONGEST_GAP_COUNTER)));
        if (longestMs > gapLimitMs) {
            findings.violation(
                    "the disk of " + node + " blocked writes on the other members",
                    List.of(start, stop),
                    "for " + longestMs + " ms no write succeeded within " + SLOW_WRITE_MS + " ms, and " + gapLimitMs
                            + " ms are allowed");
        }
        if (stop.value() instanceof JsonObject evidence && evidence.has(NOT_RECOVERED_KEY)) {
            findings.violation(
                    node + " has not recovered by itself",
                    List.of(start, stop),
                    "it must serve and vote again with intact data, without an operator");
        }
    }

    /**
     * Returns true for a successful, fast write that completed during the fault. A write that completed later may have
     * succeeded only because the fault ended.
     */
    private static boolean isFastWrite(Attempt attempt, @Nullable Event completion, Event stop) {
        boolean isWrite = attempt.opName().equals("txn")
                ? attempt.isOk() && attempt.argument().toString().contains("\"append\"")
                : RevisionOrderChecker.isChange(attempt) && !KEEP_ALIVES.contains(attempt.opName());
        return isWrite
                && completion != null
                && completion.index() < stop.index()
                && completion.timeNanos() - attempt.invocation().timeNanos()
                        < TimeUnit.MILLISECONDS.toNanos(SLOW_WRITE_MS);
    }
}
