package io.meshkit.client.internal.shards;

import io.meshkit.api.DownReasons;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardReport;
import io.meshkit.v1.ShardWorkState;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Tells the registry what the handler is doing with each shard, so that a shard counts only when it is served. A call
 * of the handler that is overdue is reported as a failure, although it may still succeed. Must be used only on the
 * worker's event loop.
 */
public final class SlotReports {
    /** A step that ends sooner than this is not worth a log entry. */
    private static final long SLOW_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ShardClaims claims;
    private final Duration prepareTimeout;
    private long startTimeoutNanos;

    public SlotReports(ShardClaims claims, Duration startTimeout, Duration prepareTimeout) {
        this.claims = claims;
        this.startTimeoutNanos = startTimeout.toNanos();
        this.prepareTimeout = prepareTimeout;
    }

    /** Reports a successful start. A handler that has needed this long is not stuck if it needs as long again. */
    void started(String shardId, long epoch, long elapsedNanos) {
        startTimeoutNanos = Math.max(startTimeoutNanos, 2 * Math.min(elapsedNanos, prepareTimeout.toNanos()));
        claims.report(report(shardId, epoch, ShardWorkState.SHARD_WORK_STATE_SERVING));
    }

    /** Returns true if the call has taken too long. */
    boolean isOverdue(HandlerCall call, long nowNanos) {
        return nowNanos - call.startNanos >= timeoutNanos(call);
    }

    private long timeoutNanos(HandlerCall call) {
        return call.method == HandlerCall.Method.PREPARE ? prepareTimeout.toNanos() : startTimeoutNanos;
    }

    /** Reports the call that the slot is waiting for, if it is slow or overdue. Must be called periodically. */
    void check(ShardSlot slot, long nowNanos) {
        HandlerCall call = slot.call;
        Shard record = slot.assignedRecord;
        if (call == null || nowNanos - call.startNanos < SLOW_STEP_NANOS) {
            return;
        }
        boolean isReleasing = call.method == HandlerCall.Method.RELEASED;
        if (isReleasing && record == null) {
            // A retry leaves the last failure in place.
            if (!slot.hasFailed) {
                reportOnce(call, report(slot.id, slot.reportedEpoch(), ShardWorkState.SHARD_WORK_STATE_RELEASING));
            }
        } else if (record != null && isOverdue(call, nowNanos)) {
            // An unfinished release is a failure only if the shard has been assigned to this worker again.
            reportOnce(call, timedOut(slot.id, slot.reportedEpoch(), call));
        } else if (record != null && slot.claim == null && slot.request == null && slot.isPreparing()) {
            reportOnce(call, report(slot.id, record.getOwnerEpoch(), ShardWorkState.SHARD_WORK_STATE_PREPARING));
        }
    }

    private void reportOnce(HandlerCall call, ShardReport report) {
        if (!report.equals(call.lastReport)) {
            call.lastReport = report;
            claims.report(report);
        }
    }

    ShardReport timedOut(String shardId, long epoch, HandlerCall call) {
        String reason = call.method.description() + " has not finished after "
                + Quantities.formatMs(TimeUnit.NANOSECONDS.toMillis(timeoutNanos(call)));
        return failed(shardId, epoch, reason).toBuilder().setTimedOut(true).build();
    }

    static ShardReport threw(String shardId, long epoch, HandlerCall call, Throwable thrown) {
        return failed(
                shardId,
                epoch,
                TaskErrors.thrownBy(call.method.description(), thrown).detail().getMessage());
    }

    private static ShardReport failed(String shardId, long epoch, String reason) {
        // The registry accepts the same kind of text as for a peer that is down.
        String line = DownReasons.of(DownReason.DOWN_REASON_UNSPECIFIED, reason).getMessage();
        return report(shardId, epoch, ShardWorkState.SHARD_WORK_STATE_FAILED).toBuilder()
                .setReason(line)
                .build();
    }

    private static ShardReport report(String shardId, long epoch, ShardWorkState state) {
        return ShardReport.newBuilder()
                .setShardId(shardId)
                .setEpoch(epoch)
                .setState(state)
                .build();
    }
}
