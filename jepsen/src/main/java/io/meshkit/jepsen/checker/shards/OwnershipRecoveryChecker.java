package io.meshkit.jepsen.checker.shards;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks in a fault test's history that shard ownership recovers. After the last fault has been healed, no shard may be
 * without a worker process working on it for longer than a limit. The workload's final event, {@code own-end}, gives
 * that limit and lists the shards. The last event of the "nemesis" (the fault injector), or an {@code own-healed}
 * event, marks when the faults were healed.
 */
public final class OwnershipRecoveryChecker extends Checker {
    private static final String SHARDS = "shards";

    /** A period in which no worker worked on a shard, with the last period of work before it, if any. */
    private record Gap(
            long fromNanos, long toNanos, @Nullable WorkPeriod previousPeriod) {
        long nanos() {
            return toNanos - fromNanos;
        }
    }

    public OwnershipRecoveryChecker() {
        // The verdict is VALID only if at least one shard was checked.
        super("owned-again", SHARDS);
    }

    @Override
    protected void check(History history, Findings findings) {
        Event endEvent = null;
        Event healEvent = null;
        for (Event event : history.events()) {
            if (event.opName().equals("own-end")) {
                endEvent = event;
            } else if (endEvent == null
                    && (event.process().equals("nemesis") || event.opName().equals("own-healed"))) {
                healEvent = event;
            }
        }
        if (endEvent != null) {
            checkShards(
                    findings,
                    WorkPeriod.byShard(history),
                    healEvent == null ? history.events().getFirst() : healEvent,
                    endEvent);
        }
    }

    private static void checkShards(
            Findings findings, TreeMap<String, List<WorkPeriod>> workPeriods, Event healEvent, Event endEvent) {
        JsonObject fields = JsonFields.object(endEvent.value());
        long limitNanos = TimeUnit.MILLISECONDS.toNanos(JsonFields.number(fields, "boundMs"));
        if (!(fields.get(SHARDS) instanceof JsonArray shards)) {
            throw new HistoryException("shards must be an array in " + fields);
        }
        long longest = 0;
        for (JsonElement shardElement : shards) {
            String shard = shardElement.getAsString();
            findings.count(SHARDS, 1);
            List<WorkPeriod> shardPeriods = workPeriods.getOrDefault(shard, List.of());
            Gap gap = longestGap(shardPeriods, healEvent.timeNanos(), endEvent.timeNanos());
            longest = Math.max(longest, gap.nanos());
            if (gap.nanos() > limitNanos) {
                reportGap(findings, shard, gap, limitNanos, healEvent, endEvent);
            } else if (shardPeriods.stream().noneMatch(period -> period.toNanos() > healEvent.timeNanos())) {
                // The history ends before the limit has passed, so it does not show whether the shard would have
                // recovered.
                findings.markUnknown("no worker processed shard " + shard
                        + " after the last fault, but the history ends before the time limit for recovery");
            }
        }
        findings.count("longest ms without an owner after the last fault", TimeUnit.NANOSECONDS.toMillis(longest));
    }

    private static Gap longestGap(List<WorkPeriod> workPeriods, long fromNanos, long toNanos) {
        Gap longest = new Gap(fromNanos, fromNanos, null);
        WorkPeriod previousPeriod = null;
        long coveredUntilNanos = fromNanos;
        for (WorkPeriod period : workPeriods) {
            Gap gap = new Gap(coveredUntilNanos, Math.min(period.fromNanos(), toNanos), previousPeriod);
            longest = gap.nanos() > longest.nanos() ? gap : longest;
            if (previousPeriod == null || period.toNanos() > previousPeriod.toNanos()) {
                previousPeriod = period;
            }
            coveredUntilNanos = Math.max(coveredUntilNanos, period.toNanos());
        }
        Gap finalGap = new Gap(coveredUntilNanos, toNanos, previousPeriod);
        return finalGap.nanos() > longest.nanos() ? finalGap : longest;
    }

    private static void reportGap(
            Findings findings, String shard, Gap gap, long limitNanos, Event healEvent, Event endEvent) {
        WorkPeriod previousPeriod = gap.previousPeriod();
        findings.violation(
                "shard " + shard + " had no owner for too long",
                previousPeriod == null || previousPeriod.last().index() > endEvent.index()
                        ? List.of(healEvent, endEvent)
                        : List.of(healEvent, previousPeriod.last(), endEvent).stream()
                                .distinct()
                                .sorted(java.util.Comparator.comparingLong(Event::index))
                                .toList(),
                String.format(
                        Locale.ROOT,
                        "from +%.3f ms to +%.3f ms, %.1f s, no worker processed it%s; %.1f s are allowed",
                        gap.fromNanos() / 1e6,
                        gap.toNanos() / 1e6,
                        gap.nanos() / 1e9,
                        previousPeriod == null ? "" : ", after " + previousPeriod.worker(),
                        limitNanos / 1e9));
    }
}
