package io.meshkit.server.leader.upkeep;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.upkeep.UnusedRecords;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RemoveUnusedRecordsRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest.Kind;
import io.meshkit.v1.StateRow;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader looks for {@link UnusedRecords}. That reads all records of a kind, so it happens only now and
 * then, and whenever their number has grown. Not thread-safe.
 */
final class UnusedRecordSweep {
    private static final long INTERVAL_MS = 600_000;
    private static final long GROWTH_MAX = 500;

    /** Records that were in use at the last look may have been released since, which matters if there are many. */
    private static final long CROWDED_INTERVAL_MS = 10_000;

    private static final List<Kind> KINDS = List.of(Kind.SCOPES, Kind.BINDINGS, Kind.TOKENS, Kind.NAMESPACES);

    /** @param count the lowest number of records since then */
    private record Look(long atMs, long count) {}

    private final Map<Kind, Look> lastLooks = new EnumMap<>(Kind.class);
    private final Queue<RemoveUnusedRecordsRequest> pending = new ArrayDeque<>();

    /** Returns the next command to propose, or null. */
    @Nullable
    RemoveUnusedRecordsRequest next(StoreView view, long nowMs) {

        for (Kind kind : KINDS) {
            if (pending.isEmpty() && isDue(view, kind, nowMs)) {
                pending.addAll(UnusedRecords.removals(view, kind, nowMs));
                // New records may hide the fall of the count.
                long removed = pending.stream()
                        .mapToLong(RemoveUnusedRecordsRequest::getNamesCount)
                        .sum();
                lastLooks.computeIfPresent(kind, (_, look) -> new Look(look.atMs(), look.count() - removed));
            }
        }
        return pending.poll();
    }

    private boolean isDue(StoreView view, Kind kind, long nowMs) {
        RecordKind<?> records = UnusedRecords.recordKind(kind);
        long count = StateMeta.counts(view).stream()
                .filter(each -> each.getKind().equals(records.name()))
                .mapToLong(StateRow.RecordCount::getRecords)
                .sum();
        long intervalMs = 2 * count > records.countMax(StateMeta.limits(view)) ? CROWDED_INTERVAL_MS : INTERVAL_MS;
        Look last = lastLooks.get(kind);
        if (last == null || count - last.count() >= GROWTH_MAX || Math.abs(nowMs - last.atMs()) >= intervalMs) {
            lastLooks.put(kind, new Look(nowMs, count));
            return true;
        }
        lastLooks.put(kind, new Look(last.atMs(), Math.min(count, last.count())));
        return false;
    }
}
