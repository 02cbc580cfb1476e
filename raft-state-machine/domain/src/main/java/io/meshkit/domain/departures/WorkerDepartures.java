package io.meshkit.domain.departures;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerDeparturesRow;
import io.meshkit.v1.WorkerDeparturesRow.Departure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one namespace that have recently crashed, or have stopped in order to restart. A worker's record is
 * removed with its lease, and its shards are not changed then, so nothing else tells a crash from a clean stop.
 *
 * <p>The list is one row of the meta table, which is removed with the namespace's rebalance policy. A worker that is
 * missing from it counts as stopped for good, so its shards move at once and are not suspected of anything.
 */
public final class WorkerDepartures {
    public static final WorkerDepartures NONE = new WorkerDepartures(List.of());

    private static final String PREFIX = "worker-departures/";
    private static final int KEPT_MAX = 128;

    private final List<Departure> departures;

    private WorkerDepartures(List<Departure> departures) {
        this.departures = departures;
    }

    public static WorkerDepartures read(StoreView view, String namespace) {
        byte[] row = view.get(Tables.META, key(namespace));
        return new WorkerDepartures(
                row == null
                        ? List.of()
                        : Bytes.parse(WorkerDeparturesRow.parser(), row).getDeparturesList());
    }

    /**
     * Records the end of a worker, in place of the last one with its node id.
     *
     * @param restartWindowMs how long its shards should wait for it; 0 if its lease has expired
     */
    public static void record(CommandContext context, Worker worker, long restartWindowMs) {
        List<Departure> kept = new ArrayList<>(read(context.view(), worker.getNamespace()).departures);
        kept.removeIf(departure -> departure.getNodeId().equals(worker.getNodeId())
                || context.timeMs() - departure.getEndedAtMs() > DomainLimits.RESTART_WINDOW_MS_MAX);
        kept.add(Departure.newBuilder()
                .setNodeId(worker.getNodeId())
                .setLeaseId(worker.getLease().getId())
                .setLeaseTtlMs(Times.ms(worker.getLease().getTtl()))
                .setRegisteredAtMs(Times.unixMs(worker.getLease().getGrantedAt()))
                .setEndedAtMs(context.timeMs())
                .setRestartWindowMs(restartWindowMs)
                .build());
        context.putMeta(
                key(worker.getNamespace()),
                WorkerDeparturesRow.newBuilder()
                        .addAllDepartures(kept.subList(Math.max(0, kept.size() - KEPT_MAX), kept.size()))
                        .build());
    }

    /** Forgets the node's departure, because it has a worker again which has stopped for good. */
    public static void forget(CommandContext context, Worker worker) {
        WorkerDepartures current = read(context.view(), worker.getNamespace());
        Departure departure = current.ofNode(worker.getNodeId());
        if (departure != null) {
            List<Departure> kept = new ArrayList<>(current.departures);
            kept.remove(departure);
            context.putMeta(
                    key(worker.getNamespace()),
                    WorkerDeparturesRow.newBuilder().addAllDepartures(kept).build());
        }
    }

    public static void clear(CommandContext context, String namespace) {
        context.deleteMeta(key(namespace));
    }

    public @Nullable Departure ofNode(String nodeId) {
        return departures.stream()
                .filter(departure -> departure.getNodeId().equals(nodeId))
                .findFirst()
                .orElse(null);
    }

    /** Returns true if the node's last worker ended because its lease expired. */
    public boolean hasCrashed(String nodeId) {
        return crashOfNode(nodeId) != null;
    }

    /** Returns the departure of the holder if its lease has expired, otherwise null. */
    public @Nullable Departure crashOf(ShardHolder holder) {
        Departure crash = crashOfNode(holder.getNodeId());
        return crash != null && crash.getLeaseId() == holder.getLeaseId() ? crash : null;
    }

    private @Nullable Departure crashOfNode(String nodeId) {
        Departure departure = ofNode(nodeId);
        return departure != null && departure.getRestartWindowMs() == 0 ? departure : null;
    }

    private static byte[] key(String namespace) {
        return (PREFIX + namespace).getBytes(StandardCharsets.UTF_8);
    }
}
