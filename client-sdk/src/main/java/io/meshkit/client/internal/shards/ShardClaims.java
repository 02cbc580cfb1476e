package io.meshkit.client.internal.shards;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.ShardReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends a worker's shard claims, releases and reports to the registry. A worker claims a shard before it works on it,
 * reports whether it really serves it, and releases it when it has stopped. Requests made within 10 ms are batched into
 * one {@code ClaimShards} or {@code ReleaseShards} call, which is retried until its outcome is known. Each call is a
 * Raft log entry, so reports wait a little longer, and travel with claims if they can. Must be used only on the worker's
 * event loop.
 */
public final class ShardClaims {
    /** The maximum number of shards in one call, as limited by the API. */
    static final int BATCH_MAX = 256;

    /** The batching delay. A handover arrives shard by shard, and a call for each would waste CPU on both sides. */
    private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long REPORT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** While more shards are arriving, reports are delayed up to this many times. */
    private static final int REPORT_DELAYS_MAX = 10;

    private static final long REJECTED_REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final WorkerEventLoop eventLoop;
    private final IdempotentRetry retry;
    private final String namespace;
    private final String nodeId;
    private final List<PendingRequest> claims = new ArrayList<>();
    private final List<PendingRequest> releases = new ArrayList<>();
    private final ReportQueue reports = new ReportQueue();

    private long leaseId;

    private boolean reportsScheduled;
    private long claimCount;

    /** Receives either the outcome for one shard, or the rejection of the whole call. */
    @FunctionalInterface
    interface OutcomeCallback {
        void accept(@Nullable ShardClaimOutcome outcome, @Nullable RegistryException rejection);
    }

    /** @param failure for a release, why the shard could not be started */
    private record PendingRequest(
            ShardClaim claim, @Nullable ShardReport failure, OutcomeCallback outcome) {}

    public ShardClaims(WorkerEventLoop eventLoop, IdempotentRetry retry, String namespace, String nodeId) {
        this.eventLoop = eventLoop;
        this.retry = retry;
        this.namespace = namespace;
        this.nodeId = nodeId;
    }

    /** Switches to another lease, or 0 for none. Requests under the old lease are dropped without an outcome. */
    void setLease(long id) {
        leaseId = id;
        claims.clear();
        releases.clear();
        reports.clear();
    }

    /** Queues a claim for the shard at the given owner epoch, the counter that increases when its owner changes. */
    void claim(String shardId, long epoch, OutcomeCallback outcome) {
        claimCount++;
        add(claims, new PendingRequest(claimOf(shardId, epoch), null, outcome), this::sendClaims);
    }

    /** Queues the release of the shard that is held at the given epoch. */
    void release(String shardId, long epoch, @Nullable ShardReport failure, OutcomeCallback outcome) {
        add(releases, new PendingRequest(claimOf(shardId, epoch), failure, outcome), this::sendReleases);
    }

    /** Queues a report, in place of an unsent one for the same shard. */
    void report(ShardReport report) {
        if (leaseId != 0) {
            reports.add(report);
            scheduleReports(REPORT_DELAY_NANOS, 1);
        }
    }

    private static ShardClaim claimOf(String shardId, long epoch) {
        return ShardClaim.newBuilder().setShardId(shardId).setEpoch(epoch).build();
    }

    private void add(List<PendingRequest> queue, PendingRequest request, Consumer<List<PendingRequest>> sender) {
        if (queue.isEmpty()) {
            eventLoop.schedule(
                    () -> {
                        while (!queue.isEmpty()) {
                            List<PendingRequest> batch = queue.subList(0, Math.min(queue.size(), BATCH_MAX));
                            sender.accept(List.copyOf(batch));
                            batch.clear();
                        }
                    },
                    BATCH_DELAY_NANOS);
        }
        queue.add(request);
    }

    private void scheduleReports(long delayNanos, int delayCount) {
        if (reportsScheduled || reports.isEmpty()) {
            return;
        }
        reportsScheduled = true;
        long earlierClaimCount = claimCount;
        eventLoop.schedule(
                () -> {
                    reportsScheduled = false;
                    if (claimCount != earlierClaimCount && delayCount < REPORT_DELAYS_MAX && !reports.isFull()) {
                        scheduleReports(REPORT_DELAY_NANOS, delayCount + 1);
                    } else {
                        sendClaims(List.of());
                    }
                },
                delayNanos);
    }

    private void sendClaims(List<PendingRequest> batch) {
        List<ShardClaim> shards = batch.stream().map(PendingRequest::claim).toList();
        List<ShardReport> carried =
                reports.take(shards.stream().map(ShardClaim::getShardId).collect(Collectors.toSet()));
        if (shards.isEmpty() && carried.isEmpty()) {
            return;
        }
        ClaimShardsRequest request = ClaimShardsRequest.newBuilder()
                .setOptions(newOptions())
                .setNamespace(namespace)
                .setNodeId(nodeId)
                .setLeaseId(leaseId)
                .addAllShards(shards)
                .setWillReport(true)
                .addAllReports(carried)
                .build();
        send(OwnershipServiceGrpc.getClaimShardsMethod(), request, batch, response -> {
            if (!carried.isEmpty()) {
                reports.finish(response == null ? carried.size() : response.getReportsLeft());
            }
            scheduleReports(response == null ? REJECTED_REPORT_DELAY_NANOS : REPORT_DELAY_NANOS, 1);
        });
    }

    private void sendReleases(List<PendingRequest> batch) {
        ReleaseShardsRequest.Builder request = ReleaseShardsRequest.newBuilder()
                .setOptions(newOptions())
                .setNamespace(namespace)
                .setNodeId(nodeId)
                .setLeaseId(leaseId);
        for (PendingRequest release : batch) {
            request.addShards(release.claim());
            if (release.failure() != null) {
                request.addReports(release.failure());
            }
        }
        send(OwnershipServiceGrpc.getReleaseShardsMethod(), request.build(), batch, response -> {});
    }

    private static MutationOptions newOptions() {
        return MutationOptions.newBuilder().setRequestId(RequestIds.next()).build();
    }

    /** Retries the call, and reports its outcome, only while the lease is unchanged. */
    private <Q extends Message> void send(
            MethodDescriptor<Q, ShardClaimsResponse> method,
            Q request,
            List<PendingRequest> batch,
            Consumer<@Nullable ShardClaimsResponse> onResponse) {
        long batchLeaseId = leaseId;
        retry.send(method, request, () -> leaseId == batchLeaseId, (response, rejection) -> {
            if (leaseId != batchLeaseId) {
                return;
            }
            onResponse.accept(response);
            for (int i = 0; i < batch.size() && leaseId == batchLeaseId; i++) {
                batch.get(i).outcome().accept(response == null ? null : response.getOutcomes(i), rejection);
            }
        });
    }
}
