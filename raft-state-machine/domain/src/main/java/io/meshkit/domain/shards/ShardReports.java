package io.meshkit.domain.shards;

import io.meshkit.api.DownReasons;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardReport;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerFailure;
import java.util.List;

/** Applies what a worker reports about its shards to their records, and to its own. */
final class ShardReports {
    private ShardReports() {}

    static void check(List<ShardReport> reports, Check check) {
        check.atMost(DomainLimits.SHARD_REPORTS_PER_COMMAND_MAX, reports.size(), "reports", "elements");
        for (int i = 0; i < reports.size() && check.isClean(); i++) {
            ShardReport report = reports.get(i);
            String field = "reports[" + i + "]";
            check.id(field + ".shardId", report.getShardId())
                    .epoch(field + ".epoch", report.getEpoch())
                    .known(field + ".state", report.getState())
                    .text(field + ".reason", report.getReason(), DownReasons.MESSAGE_BYTES_MAX);
        }
    }

    /**
     * Returns the worker after its reports. One successful start outweighs the failures that come with it, which are
     * then the fault of their shards. Outdated reports count too, because they still tell what the worker can do.
     */
    static Worker applyToWorker(CommandContext context, Worker worker, List<ShardReport> reports) {
        if (context.featureLevel() < FeatureLevel.SHARD_REPORTS) {
            return worker;
        }
        Worker.Builder next = worker.toBuilder().setAcceptsReports(true);
        if (reports.stream().anyMatch(report -> report.getState() == ShardWorkState.SHARD_WORK_STATE_SERVING)) {
            return (worker.hasFailure() ? next.clearFailure().setRecoveredAt(context.time()) : next).build();
        }
        reports.stream()
                .filter(report -> report.getState() == ShardWorkState.SHARD_WORK_STATE_FAILED)
                .filter(report -> tellsAgainstWorker(context, worker, report))
                .findFirst()
                .ifPresent(report -> next.setFailure(WorkerFailure.newBuilder()
                        .setShardId(report.getShardId())
                        .setReason(report.getReason())
                        .setTimedOut(report.getTimedOut())
                        .setFirstAt(worker.hasFailure() ? worker.getFailure().getFirstAt() : context.time())
                        .setLastAt(context.time())));
        return next.build();
    }

    /** Returns false if the shard fails on all workers, or if this worker has started others since it first failed. */
    private static boolean tellsAgainstWorker(CommandContext context, Worker worker, ShardReport report) {
        Shard shard =
                ShardKind.SHARD.get(context.view(), ShardKind.SHARD.ref(worker.getNamespace(), report.getShardId()));
        if (shard == null) {
            return false;
        }
        ShardFailure failure = ShardFailures.afterFailedStart(
                        shard, worker.getNodeId(), report.getReason(), context.time())
                .getLastFailure();
        return !ShardFailures.failsEverywhere(failure)
                && Times.unixMs(failure.getFailedAt()) > Times.unixMs(worker.getRecoveredAt());
    }

    /** Returns the shard after the report, which is ignored unless it comes from the holder or the next owner. */
    static Shard applyToShard(CommandContext context, Worker worker, Shard shard, ShardReport report) {
        ShardHolder holder = shard.getHolder();
        Shard.Builder next = shard.toBuilder();
        if (holder.getLeaseId() == worker.getLease().getId() && holder.getEpoch() == report.getEpoch()) {
            next.getHolderBuilder().setState(report.getState());
            if (report.getState() == ShardWorkState.SHARD_WORK_STATE_SERVING && !holder.hasServingSince()) {
                next.getHolderBuilder().setServingSince(context.time());
            }
        } else if (!shard.getOwnerNodeId().equals(worker.getNodeId())
                || shard.getOwnerEpoch() != report.getEpoch()
                || report.getState() == ShardWorkState.SHARD_WORK_STATE_SERVING) {
            return shard;
        } else if (holder.getAwaitsClaim()) {
            next.getHolderBuilder().setOwnerIsPreparing(report.getState() == ShardWorkState.SHARD_WORK_STATE_PREPARING);
        }
        return switch (report.getState()) {
            case SHARD_WORK_STATE_SERVING -> ShardFailures.afterStart(next.build());
            case SHARD_WORK_STATE_FAILED ->
                ShardFailures.afterFailedStart(next.build(), worker.getNodeId(), report.getReason(), context.time());
            default -> next.build();
        };
    }
}
