package io.meshkit.jepsen.sim;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.WorkerMutationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The shard workers of the deterministic cluster simulation. They imitate the SDK one step at a time: they register
 * with a lease, claim and release shards, and send writes that are fenced by a shard's owner epoch (a fencing token).
 * The registry assigns a shard to a worker, which holds it only after claiming it.
 *
 * <p>The test history records when each worker worked on which shard, in events whose names begin with "own" (for
 * ownership). Callbacks run inside {@code invariants.guard}, which saves exceptions that a future would swallow. Tests
 * override the non-final methods with deliberate bugs. Not thread-safe.
 */
class SimWorkers {
    static final String NAMESPACE = "own";
    static final long TTL_MS = 5_000;

    private static final long DEADLINE_MS = 5_000;
    /** A worker stops working when a third of its lease's TTL remains. */
    private static final int SAFETY_MARGIN_DIVISOR = 3;
    /** The workers' first process number in the history, above those of all clients. */
    private static final long FIRST_PROCESS = 1_000_000;

    private final SimHistory history;
    private final Invariants invariants;
    private final SimClock clock;
    private final List<Worker> workers = new ArrayList<>();
    private long requestCount;

    /** @param fromNanos when the work began, on the history's clock */
    private record HeldShard(long epoch, long fromNanos) {}

    /** The state of one simulated worker process. A lease id of 0 means that it is not registered. */
    static final class Worker {
        private final String node;
        private long leaseId;
        /** The time until which the worker may work on its shards without another keep-alive. */
        private long workDeadlineNanos;

        private final TreeMap<String, HeldShard> heldShards = new TreeMap<>();
        /** The last epoch under which it held each shard. Late responses for that or earlier epochs are ignored. */
        private final TreeMap<String, Long> lastEpochs = new TreeMap<>();

        Worker(String node) {
            this.node = node;
        }
    }

    SimWorkers(SimHistory history, Invariants invariants, SimClock clock) {
        this.history = history;
        this.invariants = invariants;
        this.clock = clock;
        SimRequests.PEERS.forEach(peer -> workers.add(new Worker(peer)));
    }

    // --- Overridden by tests that plant bugs ---

    /** Returns until when a worker may work, given when it sent its last successful keep-alive. */
    long workDeadlineNanos(long sentNanos) {
        return sentNanos + TimeUnit.MILLISECONDS.toNanos(TTL_MS - TTL_MS / SAFETY_MARGIN_DIVISOR);
    }

    /** Called for a shard that is assigned to the worker but that it is not working on. */
    void onAssigned(Worker worker, SimNode leader, Shard shard) {
        if (!shard.hasHolder()) {
            claim(worker, leader, shard);
        } else if (shard.getHolder().getLeaseId() == worker.leaseId) {
            // The response to a claim was lost, so the registry believes that the worker holds the shard.
            release(worker, leader, shard.getShardId(), shard.getHolder().getEpoch());
        }
    }

    // --- Steps ---

    /**
     * Performs one action of a worker.
     *
     * @param localNode the node whose state the worker sees
     * @param leader the node that handles its requests
     */
    final void step(int workerIndex, SimNode localNode, SimNode leader, Step.Duty duty) {
        Worker worker = workers.get(Math.floorMod(workerIndex, workers.size()));
        stopIfLeaseIsRunningOut(worker);
        if (!localNode.isUp()) {
            return;
        }
        switch (duty) {
            case BEGIN -> register(worker, leader);
            case KEEP_ALIVE -> keepAlive(worker, leader);
            case FOLLOW -> reconcile(worker, localNode, leader);
            case WRITE -> write(worker, leader);
            case MOVE -> move(worker, workers.get((workerIndex + 1) % workers.size()), leader);
        }
    }

    /** Stops all workers without notifying the registry. */
    final void stopAllWorkers() {
        for (Worker worker : workers) {
            stopIfLeaseIsRunningOut(worker);
            stopAll(worker);
        }
    }

    private void register(Worker worker, SimNode leader) {
        if (worker.leaseId != 0) {
            return;
        }
        long sentNanos = clock.nanos();
        propose(
                leader,
                SimRequests.registerWorker(worker.node, TTL_MS, nextRequestId()),
                WorkerMutationResponse.class,
                response -> {
                    worker.leaseId = response.getWorker().getLease().getId();
                    worker.workDeadlineNanos = workDeadlineNanos(sentNanos);
                });
    }

    private void keepAlive(Worker worker, SimNode leader) {
        long leaseId = worker.leaseId;
        long sentNanos = clock.nanos();
        if (leaseId == 0) {
            return;
        }
        var unused = leader.lessor
                .keepAlive(leaseId)
                .thenAccept(keepAliveResult -> invariants.guard(() -> {
                    if (worker.leaseId != leaseId) {
                        return;
                    }
                    stopIfLeaseIsRunningOut(worker);
                    if (keepAliveResult == SimLessor.KeepAliveResult.GONE) {
                        stopAll(worker);
                        worker.leaseId = 0;
                    } else if (keepAliveResult == SimLessor.KeepAliveResult.YES) {
                        worker.workDeadlineNanos = Math.max(worker.workDeadlineNanos, workDeadlineNanos(sentNanos));
                    }
                }));
    }

    /** Releases the shards that are assigned to others, and claims those that are assigned to this worker. */
    private void reconcile(Worker worker, SimNode localNode, SimNode leader) {
        if (worker.leaseId == 0 || clock.nanos() >= worker.workDeadlineNanos) {
            return;
        }
        for (Shard shard : shards(localNode)) {
            HeldShard hold = worker.heldShards.get(shard.getShardId());
            boolean isAssigned = shard.getOwnerNodeId().equals(worker.node);
            if (hold != null && !isAssigned) {
                stop(worker, shard.getShardId(), history.nanos());
                release(worker, leader, shard.getShardId(), hold.epoch());
            } else if (hold == null && isAssigned) {
                onAssigned(worker, leader, shard);
            }
        }
    }

    private static List<Shard> shards(SimNode node) {
        List<Shard> shards = new ArrayList<>();
        byte[] prefix = ShardKind.namespacePrefix(NAMESPACE);
        try (Cursor cursor = node.state.view().scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                shards.add(Bytes.parse(Shard.parser(), cursor.value()));
            }
        }
        return shards;
    }

    private void claim(Worker worker, SimNode leader, Shard shard) {
        long leaseId = worker.leaseId;
        Command claim =
                SimRequests.claim(worker.node, leaseId, shard.getShardId(), shard.getOwnerEpoch(), nextRequestId());
        propose(leader, claim, ShardClaimsResponse.class, response -> {
            ShardClaimOutcome outcome = response.getOutcomes(0);
            if (worker.leaseId == leaseId && outcome.getKind() == ShardClaimOutcome.Kind.HELD) {
                startWork(worker, shard.getShardId(), outcome.getEpoch());
            }
        });
    }

    private void release(Worker worker, SimNode leader, String shard, long epoch) {
        propose(
                leader,
                SimRequests.release(worker.node, worker.leaseId, shard, epoch, nextRequestId()),
                ShardClaimsResponse.class,
                response -> {});
    }

    /** Starts working on the shard, unless the lease is running out or the epoch is stale. */
    final void startWork(Worker worker, String shard, long epoch) {
        if (clock.nanos() < worker.workDeadlineNanos && epoch > worker.lastEpochs.getOrDefault(shard, -1L)) {
            worker.heldShards.putIfAbsent(shard, new HeldShard(epoch, history.nanos()));
        }
    }

    private void stopIfLeaseIsRunningOut(Worker worker) {
        if (clock.nanos() >= worker.workDeadlineNanos) {
            List.copyOf(worker.heldShards.keySet()).forEach(shard -> stop(worker, shard, worker.workDeadlineNanos));
        }
    }

    private void stopAll(Worker worker) {
        List.copyOf(worker.heldShards.keySet()).forEach(shard -> stop(worker, shard, history.nanos()));
    }

    private void stop(Worker worker, String shard, long toNanos) {
        HeldShard hold = worker.heldShards.remove(shard);
        if (hold == null) {
            return;
        }
        worker.lastEpochs.merge(shard, hold.epoch(), Math::max);
        if (toNanos > hold.fromNanos()) {
            JsonObject span = new JsonObject();
            span.addProperty("from", hold.fromNanos());
            span.addProperty("to", toNanos);
            JsonObject details = new JsonObject();
            details.addProperty("epoch", hold.epoch());
            history.add(worker.node, EventType.INFO, "own-work", shard, span, details);
        }
    }

    /** Writes under the epoch of a held shard or, as a paused thread would, of a formerly held one. */
    private void write(Worker worker, SimNode leader) {
        if (worker.heldShards.isEmpty() && worker.lastEpochs.isEmpty()) {
            return;
        }
        String shard = worker.heldShards.isEmpty() ? worker.lastEpochs.firstKey() : worker.heldShards.firstKey();
        HeldShard hold = worker.heldShards.get(shard);
        long epoch = hold == null ? worker.lastEpochs.getOrDefault(shard, 0L) : hold.epoch();
        String request = nextRequestId();
        JsonElement value = new JsonPrimitive(request);
        String process = Long.toString(FIRST_PROCESS + requestCount);
        JsonObject details = new JsonObject();
        details.addProperty("worker", worker.node);
        details.addProperty("epoch", epoch);
        details.addProperty("idem", request);
        history.add(process, EventType.INVOKE, "own-write", shard, value, details);
        propose(
                leader,
                SimRequests.fencedWrite(NAMESPACE + "/" + shard, epoch, shard, request),
                ConfigMutationResponse.class,
                response -> {
                    JsonObject completionDetails = new JsonObject();
                    completionDetails.addProperty("rev", response.getResult().getRevision());
                    history.add(process, EventType.OK, "own-write", shard, value, completionDetails);
                });
    }

    /** Acts as an operator who moves the worker's shards to another worker. */
    private void move(Worker from, Worker to, SimNode leader) {
        if (!from.heldShards.isEmpty()) {
            propose(
                    leader,
                    SimRequests.createPlan(from.heldShards.sequencedKeySet(), to.node, nextRequestId()),
                    RebalancePlanMutationResponse.class,
                    response -> propose(
                            leader,
                            SimRequests.approve(response.getRebalancePlan().getId(), nextRequestId()),
                            RebalancePlanMutationResponse.class,
                            approved -> {}));
        }
    }

    private String nextRequestId() {
        return "own-" + ++requestCount;
    }

    /** Proposes the command. Rejections and lost responses are ignored, because a later step tries again. */
    private <R extends Message> void propose(SimNode leader, Command command, Class<R> type, Consumer<R> onSuccess) {
        var unused = leader.propose(command, DEADLINE_MS)
                .thenAccept(outcome -> invariants.guard(() -> {
                    if (!outcome.hasRejection()) {
                        onSuccess.accept(type.cast(response(command, outcome)));
                    }
                }));
    }

    private static Message response(Command command, CommandOutcome outcome) {
        try {
            return Commands.responsePrototype(command).getParserForType().parseFrom(outcome.getResponse());
        } catch (InvalidProtocolBufferException e) {
            throw new BrokenInvariant("failed to parse a response", e);
        }
    }
}
