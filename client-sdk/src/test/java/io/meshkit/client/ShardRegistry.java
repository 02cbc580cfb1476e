package io.meshkit.client;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.ListWorkersResponse;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimOutcome.Kind;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Workers, their leases and the shards of one namespace, as ownership.proto says. Who shall own what, the test says. */
final class ShardRegistry {
    static final String NAMESPACE = "orders";

    private static final long CLEANED_NANOS = 50_000_000;

    private final OwnershipWorld world;
    private final Map<String, Worker> workers = new TreeMap<>();
    private final Map<Long, Long> leasesUntilNanos = new HashMap<>();
    private final Map<String, Shard> shards = new TreeMap<>();
    private final Map<String, Message> answers = new HashMap<>();
    private final List<ShardWatch> watches = new ArrayList<>();
    private long leases;
    private long revision;

    /** False for a quorum below feature level 6. */
    boolean acceptsReports = true;

    ShardRegistry(OwnershipWorld world) {
        this.world = world;
    }

    List<Shard> shards() {
        return List.copyOf(shards.values());
    }

    Shard shard(String id) {
        return shards.get(id);
    }

    Worker worker(String nodeId) {
        return workers.get(nodeId);
    }

    void watch(ShardWatch watch) {
        watches.add(watch);
    }

    /** Creates the shard, or gives it to another. */
    void assign(String id, String nodeId) {
        change(
                id,
                shard -> shard.getOwnerNodeId().equals(nodeId)
                        ? shard
                        : awaitingClaim(
                                        shard,
                                        workers.containsKey(nodeId)
                                                && !shard.getHolder()
                                                        .getNodeId()
                                                        .equals(nodeId))
                                .toBuilder()
                                .setOwnerNodeId(nodeId)
                                .setOwnerEpoch(shard.getOwnerEpoch() + 1)
                                .build());
    }

    private Shard awaitingClaim(Shard shard, boolean awaits) {
        return shard.hasHolder()
                ? shard.toBuilder()
                        .setHolder(shard.getHolder().toBuilder().setAwaitsClaim(awaits))
                        .build()
                : shard;
    }

    void change(String id, UnaryOperator<Shard> how) {
        Shard before = shards.getOrDefault(
                id,
                Shard.newBuilder()
                        .setNamespace(NAMESPACE)
                        .setShardId(id)
                        .setStatus(ShardStatus.SHARD_STATUS_ACTIVE)
                        .build());
        Shard after = how.apply(before);
        if (!after.equals(before)) {
            after = after.toBuilder()
                    .setMeta(after.getMeta().toBuilder().setModRevision(++revision))
                    .build();
            shards.put(id, after);
            for (ShardWatch watch : watches) {
                watch.changed(after);
            }
        }
    }

    /** The worker's record goes, and it holds nothing any more; the records of its shards follow a little later. */
    void endLease(long lease) {
        leasesUntilNanos.remove(lease);
        workers.values().removeIf(worker -> worker.getLease().getId() == lease);
        world.later(
                CLEANED_NANOS,
                () -> List.copyOf(shards.keySet())
                        .forEach(
                                id -> change(id, shard -> shard.hasHolder() && !isHeld(shard) ? freed(shard) : shard)));
    }

    void expireLeases() {
        List.copyOf(leasesUntilNanos.keySet()).stream()
                .filter(lease -> world.nanoTime() - leasesUntilNanos.get(lease) >= 0)
                .forEach(this::endLease);
    }

    boolean isHeld(Shard shard) {
        return shard.hasHolder()
                && leasesUntilNanos.containsKey(shard.getHolder().getLeaseId());
    }

    private static long freeEpoch(Shard shard) {
        return Math.max(
                shard.getOwnerEpoch(), shard.hasHolder() ? shard.getHolder().getEpoch() + 1 : 0);
    }

    private static Shard freed(Shard shard) {
        return shard.toBuilder().clearHolder().setOwnerEpoch(freeEpoch(shard)).build();
    }

    /** @throws RegistryException as the registry refuses it */
    Message answer(Message request) {
        expireLeases();
        if (request instanceof RegisterWorkerRequest register) {
            return once(register.getOptions().getRequestId(), () -> register(register));
        } else if (request instanceof ClaimShardsRequest claim) {
            return once(claim.getOptions().getRequestId(), () -> {
                requireLease(claim.getNodeId(), claim.getLeaseId());
                return outcomes(claim.getShardsList(), each -> claim(claim.getNodeId(), claim.getLeaseId(), each));
            });
        } else if (request instanceof ReleaseShardsRequest release) {
            return once(release.getOptions().getRequestId(), () -> {
                requireLease(release.getNodeId(), release.getLeaseId());
                return outcomes(release.getShardsList(), each -> release(release.getLeaseId(), each));
            });
        } else if (request instanceof RetireWorkerRequest retire) {
            requireLease(retire.getNodeId(), retire.getLeaseId());
            Worker retiring =
                    worker(retire.getNodeId()).toBuilder().setRetiring(true).build();
            workers.put(retire.getNodeId(), retiring);
            return WorkerMutationResponse.newBuilder().setWorker(retiring).build();
        } else if (request instanceof RemoveWorkerRequest remove) {
            requireLease(remove.getNodeId(), remove.getLeaseId());
            endLease(remove.getLeaseId());
            return WorkerMutationResponse.getDefaultInstance();
        } else if (request instanceof ListWorkersRequest) {
            return ListWorkersResponse.newBuilder()
                    .addAllWorkers(workers.values())
                    .build();
        } else if (request instanceof KeepAliveRequest keepAlive) {
            KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
            keepAlive.getIdsList().forEach(id -> response.addLeases(keepAlive(id)));
            return response.build();
        }
        throw new IllegalArgumentException("not a request of workers: " + request);
    }

    private interface Mutation {
        Message apply();
    }

    private Message once(String requestId, Mutation mutation) {
        Message known = answers.get(requestId);
        if (known == null) {
            known = mutation.apply();
            answers.put(requestId, known);
        }
        return known;
    }

    private Message register(RegisterWorkerRequest request) {
        Worker asked = request.getWorker();
        if (asked.getWeight() < 0) {
            throw RegistryException.of(ErrorCode.INVALID_REQUEST, "worker.weight is negative", "");
        }
        if (workers.containsKey(asked.getNodeId())) {
            throw RegistryException.of(ErrorCode.ALREADY_EXISTS, "the worker has another process", "");
        }
        long lease = ++leases;
        Worker made = asked.toBuilder()
                .setAcceptsReports(acceptsReports)
                .setLease(PeerLease.newBuilder().setId(lease).setTtl(request.getLeaseTtl()))
                .build();
        workers.put(asked.getNodeId(), made);
        extend(made);
        return WorkerMutationResponse.newBuilder().setWorker(made).build();
    }

    private void extend(Worker worker) {
        long ttlNanos = worker.getLease().getTtl().getSeconds() * 1_000_000_000L
                + worker.getLease().getTtl().getNanos();
        leasesUntilNanos.put(worker.getLease().getId(), world.nanoTime() + ttlNanos);
    }

    private LeaseStatus keepAlive(long lease) {
        boolean alive = leasesUntilNanos.containsKey(lease);
        if (alive) {
            workers.values().stream()
                    .filter(worker -> worker.getLease().getId() == lease)
                    .forEach(this::extend);
        }
        return LeaseStatus.newBuilder()
                .setId(lease)
                .setState(alive ? LeaseState.LEASE_STATE_ALIVE : LeaseState.LEASE_STATE_ENDED)
                .build();
    }

    private void requireLease(String nodeId, long lease) {
        Worker worker = workers.get(nodeId);
        if (worker == null || worker.getLease().getId() != lease) {
            throw RegistryException.of(ErrorCode.LEASE_EXPIRED, "lease " + lease + " is not the worker's", "");
        }
    }

    private interface Claim {
        ShardClaimOutcome.Builder apply(ShardClaim claim);
    }

    private static Message outcomes(List<ShardClaim> claims, Claim how) {
        ShardClaimsResponse.Builder response = ShardClaimsResponse.newBuilder();
        claims.forEach(claim -> response.addOutcomes(how.apply(claim).setShardId(claim.getShardId())));
        return response.build();
    }

    private ShardClaimOutcome.Builder claim(String nodeId, long lease, ShardClaim claim) {
        Shard shard = shards.get(claim.getShardId());
        if (shard.getHolder().getLeaseId() == lease) {
            return ShardClaimOutcome.newBuilder()
                    .setKind(Kind.HELD)
                    .setEpoch(shard.getHolder().getEpoch());
        }
        boolean current = shard.getOwnerNodeId().equals(nodeId)
                && shard.getOwnerEpoch() == claim.getEpoch()
                && shard.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE;
        if (!current) {
            return ShardClaimOutcome.newBuilder().setKind(Kind.OUTDATED);
        }
        if (isHeld(shard)) {
            change(claim.getShardId(), held -> awaitingClaim(held, false));
            return ShardClaimOutcome.newBuilder()
                    .setKind(Kind.WAITING)
                    .setHolderNodeId(shard.getHolder().getNodeId());
        }
        long epoch = freeEpoch(shard);
        change(
                claim.getShardId(),
                free -> free.toBuilder()
                        .setOwnerEpoch(epoch)
                        .setHolder(ShardHolder.newBuilder()
                                .setNodeId(nodeId)
                                .setLeaseId(lease)
                                .setEpoch(epoch))
                        .build());
        return ShardClaimOutcome.newBuilder().setKind(Kind.HELD).setEpoch(epoch);
    }

    private ShardClaimOutcome.Builder release(long lease, ShardClaim claim) {
        Shard shard = shards.get(claim.getShardId());
        if (shard.getHolder().getLeaseId() == lease && shard.getHolder().getEpoch() == claim.getEpoch()) {
            change(claim.getShardId(), ShardRegistry::freed);
        }
        return ShardClaimOutcome.newBuilder().setKind(Kind.RELEASED);
    }
}
