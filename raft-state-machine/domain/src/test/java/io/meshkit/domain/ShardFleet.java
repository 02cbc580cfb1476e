package io.meshkit.domain;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.domain.rebalance.DepartingPeers;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.storage.Keys;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.FinishDrainRequest;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.MoveShardsRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A registry with one namespace, its leader's rebalancer, and workers that do what the registry tells them. */
public final class ShardFleet implements AutoCloseable {
    public static final String NS = "orders";
    static final long TTL_MS = 5_000;

    final Registry registry = new Registry().atNewestLevel();
    /** By node: its lease, and the epoch of each shard that it works on. */
    final TreeMap<String, Process> processes = new TreeMap<>();

    private List<Shard> shards = List.of();
    private long readAt = -1;
    private long unevenMs;
    RebalanceStatus status = RebalanceStatus.getDefaultInstance();

    static final class Process {
        final String node;
        final long lease;
        final TreeMap<String, Long> works = new TreeMap<>();
        /** It neither claims nor releases, but still works on what it has. */
        boolean stuck;

        Process(String node, long lease) {
            this.node = node;
            this.lease = lease;
        }
    }

    ShardFleet shards(int count) {
        IntStream.range(0, count).forEach(i -> registry.mutate(Make.shard(NS, String.format("s%04d", i), "")));
        return this;
    }

    ShardFleet start(String... nodes) {
        for (String node : nodes) {
            start(Peer.newBuilder().setId(node).build());
        }
        return this;
    }

    Process start(Peer peer) {
        registry.mutate(Make.register(peer));
        Registry.Answer answer = registry.mutate(register(peer.getId()));
        if (answer.isRejected()) {
            throw new AssertionError(answer.error());
        }
        Worker worker = answer.record("worker");
        Process process = new Process(peer.getId(), worker.getLease().getId());
        processes.put(peer.getId(), process);
        return process;
    }

    public static RegisterWorkerRequest register(String node) {
        return RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace(NS).setNodeId(node))
                .setLeaseTtl(Durations.fromMillis(TTL_MS))
                .build();
    }

    /** The process is gone, and its lease with it. */
    void die(String node) {
        Process process = processes.remove(node);
        registry.mutate(Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, process.lease, 1)));
    }

    void leave(String node) {
        Process process = processes.remove(node);
        registry.mutate(RemoveWorkerRequest.newBuilder()
                .setNamespace(NS)
                .setNodeId(node)
                .setLeaseId(process.lease)
                .build());
    }

    /** One look of the leader. @return whether it proposed anything */
    boolean lead() {
        Rebalancing.NextAction next = Rebalancing.next(registry.store, NS, registry.nowMs, unevenMs);
        unevenMs = next.unevenSinceMs();
        status = next.status();
        List<Message> proposals = new ArrayList<>(next.proposals());
        DepartingPeers.all(registry.store).stream()
                .filter(peer -> DepartingPeers.isHandingOver(registry.store, peer)
                        && DepartingPeers.hasNoShards(registry.store, peer))
                .forEach(peer -> proposals.add(
                        FinishDrainRequest.newBuilder().setId(peer).build()));
        proposals.forEach(proposal -> {
            Message request = proposal instanceof MoveShardsRequest move
                    ? move.toBuilder().setTerm(1).build()
                    : proposal;
            Registry.Answer answer = registry.apply(Commands.wrapAsSystem(request, "meshkit:rebalancer"));
            if (answer.isRejected()) {
                throw new AssertionError(answer.error());
            }
        });
        return !proposals.isEmpty();
    }

    /**
     * Each process releases the shards it should not have, and claims those it should. @return whether anything changed
     */
    boolean work() {
        boolean changed = false;
        for (Process process : processes.values()) {
            changed |= !process.stuck && work(process);
        }
        return changed;
    }

    private boolean work(Process process) {
        List<ShardClaim> release = new ArrayList<>();
        List<ShardClaim> claim = new ArrayList<>();
        for (Shard shard : all()) {
            boolean wanted = shard.getOwnerNodeId().equals(process.node);
            Long epoch = process.works.get(shard.getShardId());
            if (!wanted && epoch != null) {
                release.add(claim(shard.getShardId(), epoch));
            } else if (wanted && epoch == null) {
                claim.add(claim(shard.getShardId(), shard.getOwnerEpoch()));
            }
        }
        boolean changed = false;
        for (int from = 0; from < release.size(); from += 256) {
            List<ShardClaim> some = release.subList(from, Math.min(release.size(), from + 256));
            some.forEach(each -> process.works.remove(each.getShardId()));
            changed |= registry.mutate(ReleaseShardsRequest.newBuilder()
                            .setNamespace(NS)
                            .setNodeId(process.node)
                            .setLeaseId(process.lease)
                            .addAllShards(some)
                            .build())
                    .result()
                    .getChanged();
        }
        for (int from = 0; from < claim.size(); from += 256) {
            List<ShardClaim> some = claim.subList(from, Math.min(claim.size(), from + 256));
            Registry.Answer answer = registry.mutate(ClaimShardsRequest.newBuilder()
                    .setNamespace(NS)
                    .setNodeId(process.node)
                    .setLeaseId(process.lease)
                    .addAllShards(some)
                    .build());
            for (ShardClaimOutcome outcome : ((ShardClaimsResponse) answer.response()).getOutcomesList()) {
                if (outcome.getKind() == ShardClaimOutcome.Kind.HELD) {
                    process.works.put(outcome.getShardId(), outcome.getEpoch());
                }
            }
            changed |= answer.result().getChanged();
        }
        return changed;
    }

    public static ShardClaim claim(String shard, long epoch) {
        return ShardClaim.newBuilder().setShardId(shard).setEpoch(epoch).build();
    }

    /** Lets leader and workers go on until nothing changes any more. */
    ShardFleet settle() {
        for (int i = 0; i < 1_000; i++) {
            boolean led = lead();
            if (!work() && !led) {
                return this;
            }
        }
        throw new AssertionError("shards move without end: " + status);
    }

    /** As {@link #settle()}, again and again while time passes. */
    ShardFleet settleFor(long ms) {
        for (long until = registry.nowMs + ms; registry.nowMs < until; registry.nowMs += 1_000) {
            settle();
        }
        return settle();
    }

    /** The shards are read again only after a command was applied, because every process looks at all of them in each round. */
    List<Shard> all() {
        if (readAt != registry.index) {
            shards = read();
            readAt = registry.index;
        }
        return shards;
    }

    private List<Shard> read() {
        List<Shard> found = new ArrayList<>();
        try (var cursor = registry.store.scan(
                Tables.RECORDS, ShardKind.namespacePrefix(NS), Keys.prefixEnd(ShardKind.namespacePrefix(NS)))) {
            while (cursor.next()) {
                found.add(Bytes.parse(Shard.parser(), cursor.value()));
            }
        }
        return List.copyOf(found);
    }

    Shard shard(String id) {
        return ShardKind.SHARD.get(registry.store, ShardKind.SHARD.ref(NS, id));
    }

    boolean isHeld(Shard shard) {
        return ShardHolders.isHeld(registry.store, shard);
    }

    /** How many shards each node owns. */
    TreeMap<String, Integer> owned() {
        TreeMap<String, Integer> owned = new TreeMap<>();
        all().forEach(shard -> owned.merge(shard.getOwnerNodeId(), 1, Integer::sum));
        return owned;
    }

    @Override
    public void close() {
        registry.close();
    }
}
