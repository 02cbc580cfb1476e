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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Claims and releases shards, those of the same moment in one call. Only steps use it. */
public final class ShardClaims {
    /** Shards in one call, as the contract allows. */
    static final int BATCH_MAX = 256;

    /** A hand-over reaches the worker shard by shard, and every further call would cost both sides CPU time. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Steps steps;
    private final IdempotentRetry calls;
    private final Lane<ClaimShardsRequest> claims;
    private final Lane<ReleaseShardsRequest> releases;
    private long lease;

    /** What became of one shard: an outcome, or the whole call was refused. */
    @FunctionalInterface
    interface Outcome {
        void is(@Nullable ShardClaimOutcome outcome, @Nullable RegistryException refusal);
    }

    private record Wish(ShardClaim claim, Outcome outcome) {}

    public ShardClaims(Steps steps, IdempotentRetry calls, String namespace, String nodeId) {
        this.steps = steps;
        this.calls = calls;
        this.claims = new Lane<>(
                OwnershipServiceGrpc.getClaimShardsMethod(),
                (options, shards) -> ClaimShardsRequest.newBuilder()
                        .setOptions(options)
                        .setNamespace(namespace)
                        .setNodeId(nodeId)
                        .setLeaseId(lease)
                        .addAllShards(shards)
                        .build());
        this.releases = new Lane<>(
                OwnershipServiceGrpc.getReleaseShardsMethod(),
                (options, shards) -> ReleaseShardsRequest.newBuilder()
                        .setOptions(options)
                        .setNamespace(namespace)
                        .setNodeId(nodeId)
                        .setLeaseId(lease)
                        .addAllShards(shards)
                        .build());
    }

    /** From now on for this lease; what was asked for another one has no outcome any more. 0: there is none. */
    void lease(long id) {
        lease = id;
        claims.waiting.clear();
        releases.waiting.clear();
    }

    /** @param epoch the shard's owner epoch */
    void claim(String shardId, long epoch, Outcome outcome) {
        claims.add(shardId, epoch, outcome);
    }

    /** @param epoch under which it is held */
    void release(String shardId, long epoch, Outcome outcome) {
        releases.add(shardId, epoch, outcome);
    }

    private final class Lane<Q extends Message> {
        private final MethodDescriptor<Q, ShardClaimsResponse> method;
        private final BiFunction<MutationOptions, List<ShardClaim>, Q> request;
        private final List<Wish> waiting = new ArrayList<>();

        Lane(
                MethodDescriptor<Q, ShardClaimsResponse> method,
                BiFunction<MutationOptions, List<ShardClaim>, Q> request) {
            this.method = method;
            this.request = request;
        }

        void add(String shardId, long epoch, Outcome outcome) {
            if (waiting.isEmpty()) {
                steps.later(this::send, GATHER_NANOS);
            }
            waiting.add(new Wish(
                    ShardClaim.newBuilder().setShardId(shardId).setEpoch(epoch).build(), outcome));
        }

        private void send() {
            while (!waiting.isEmpty()) {
                List<Wish> next = waiting.subList(0, Math.min(waiting.size(), BATCH_MAX));
                send(List.copyOf(next));
                next.clear();
            }
        }

        private void send(List<Wish> batch) {
            long current = lease;
            MutationOptions options =
                    MutationOptions.newBuilder().setRequestId(RequestIds.next()).build();
            calls.ask(
                    method,
                    request.apply(options, batch.stream().map(Wish::claim).toList()),
                    () -> lease == current,
                    (answer, refusal) -> {
                        for (int i = 0; i < batch.size() && lease == current; i++) {
                            batch.get(i).outcome().is(answer == null ? null : answer.getOutcomes(i), refusal);
                        }
                    });
        }
    }
}
