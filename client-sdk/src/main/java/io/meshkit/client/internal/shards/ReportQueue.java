package io.meshkit.client.internal.shards;

import io.meshkit.v1.ShardReport;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reports that a worker has yet to send, at most one for each shard. Only one call carries reports at a time, so the
 * registry applies them in order. Must be used only on the worker's event loop.
 */
final class ReportQueue {
    /** The maximum number of reports in one call, as limited by the API. */
    private static final int BATCH_MAX = 2_048;

    /** Keeps a call with long reasons well below the size limit of a request. */
    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final Map<String, ShardReport> pending = new LinkedHashMap<>();
    private List<ShardReport> inFlight = List.of();

    void add(ShardReport report) {
        pending.put(report.getShardId(), report);
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean isFull() {
        return pending.size() >= BATCH_MAX;
    }

    /** Takes the next batch, without the given shards. It is empty until the last batch is {@linkplain #finish finished}. */
    List<ShardReport> take(Set<String> exceptShardIds) {
        if (!inFlight.isEmpty()) {
            return List.of();
        }
        List<ShardReport> batch = new ArrayList<>();
        int bytes = 0;
        Iterator<ShardReport> reports = pending.values().iterator();
        while (reports.hasNext() && batch.size() < BATCH_MAX && bytes < BATCH_BYTES_MAX) {
            ShardReport report = reports.next();
            if (!exceptShardIds.contains(report.getShardId())) {
                batch.add(report);
                bytes += report.getSerializedSize();
                reports.remove();
            }
        }
        inFlight = batch;
        return batch;
    }

    /** Ends the batch. Its last reports were not applied, and are queued again unless there are newer ones. */
    void finish(int unappliedCount) {
        inFlight.subList(inFlight.size() - unappliedCount, inFlight.size())
                .forEach(report -> pending.putIfAbsent(report.getShardId(), report));
        inFlight = List.of();
    }

    void clear() {
        pending.clear();
        inFlight = List.of();
    }
}
