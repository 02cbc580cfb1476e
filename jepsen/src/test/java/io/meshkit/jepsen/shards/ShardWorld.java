package io.meshkit.jepsen.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.OwnedShard;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.UpsertShardRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A registry and its workers, and a checker that knows what each worker really does. At all times, no shard has two
 * holders, and the status does not call a namespace steady while one of its shards is idle.
 */
final class ShardWorld implements AutoCloseable {
    static final String NAMESPACE = "orders";

    private static final long SAMPLE_MS = 500;

    /** The time that a report may take to reach the status. */
    private static final long REPORT_MS = 2_000;

    /** The registry cannot know that a process has died before its lease expires. */
    private static final long LEASE_TTL_MS = 10_000;

    private static final long RESTART_DELAY_MS = 2_000;

    final VirtualTime time;
    final SimRegistry registry;
    final List<SimWorker> workers = new ArrayList<>();

    boolean isDatabaseDown;

    /** The shards that no worker can start. */
    final Set<String> corruptShards = new HashSet<>();

    /** The shards that crash every worker, with the time from the start to the crash. */
    final Map<String, Long> crashDelayMsByShard = new HashMap<>();

    /** False if a crashed worker comes back under a new id, as the pod of a Deployment does. */
    boolean keepsIds = true;

    int crashCount;

    /** The different causes for which workers have died. */
    final Set<String> crashCauses = new HashSet<>();

    private final Map<String, Service> services = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    /** What really happens to one shard. */
    private static final class Service {
        final String namespace;
        final String shardId;
        SimWorker holder;
        OwnedShard handle;
        boolean isServing;
        long idleSinceMs = -1;
        long knownIdleFromMs;
        long idleMsMax;

        Service(String namespace, String shardId) {
            this.namespace = namespace;
            this.shardId = shardId;
        }

        boolean isHeld() {
            return holder != null && holder.process.isAlive() && handle.isOwned();
        }

        boolean isServed() {
            return isServing && isHeld();
        }
    }

    ShardWorld(long seed) {
        this(seed, FeatureLevel.NEWEST);
    }

    ShardWorld(long seed, int featureLevel) {
        time = new VirtualTime(seed);
        registry = new SimRegistry(time, featureLevel);
        sample();
    }

    SimWorker worker(String id) {
        return new SimWorker(this, id);
    }

    List<SimWorker> liveWorkers() {
        return workers.stream()
                .filter(worker -> worker.process.isAlive() && !worker.isStopping)
                .toList();
    }

    void createShards(String namespace, int count) {
        for (int i = 0; i < count; i++) {
            String id = "s" + i;
            if (services.putIfAbsent(namespace + "/" + id, new Service(namespace, id)) == null) {
                registry.call(UpsertShardRequest.newBuilder()
                        .setShard(Shard.newBuilder().setNamespace(namespace).setShardId(id))
                        .build());
            }
        }
    }

    /** Does what {@code omnirelay mesh shards release} does. */
    void releaseFromQuarantine(String shardId) {
        registry.call(SetShardStatusRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setShardId(shardId)
                .setStatus(ShardStatus.SHARD_STATUS_ACTIVE)
                .build());
    }

    /** Kills the process. Its supervisor starts another one. */
    void crash(SimWorker worker) {
        crashCount++;
        worker.process.kill();
        String nextId = keepsIds ? worker.id : worker.id.split("\\.", -1)[0] + "." + time.ms();
        if (!worker.isStopping) {
            time.afterMs(RESTART_DELAY_MS, () -> worker.successor(nextId).start());
        }
    }

    private Service service(OwnedShard shard) {
        return services.get(shard.namespace() + "/" + shard.id());
    }

    void onAcquired(SimWorker worker, OwnedShard shard) {
        Service service = service(shard);
        if (service.isHeld() || (service.handle != null && service.handle.epoch() >= shard.epoch())) {
            violation(worker.id + " has acquired " + shard + ", although another worker had " + service.handle);
        }
        service.holder = worker;
        service.handle = shard;
        service.isServing = false;
    }

    void onServing(SimWorker worker, OwnedShard shard) {
        Service service = service(shard);
        service.isServing |= service.holder == worker && service.handle == shard;
    }

    /** Returns false if the worker had already stopped serving the shard. */
    boolean onStopped(SimWorker worker, OwnedShard shard) {
        Service service = service(shard);
        boolean wasServing = service.isServing && service.holder == worker && service.handle == shard;
        service.isServing &= !wasServing;
        return wasServing;
    }

    void violation(String description) {
        violations.add("at " + time.ms() + " ms, " + description);
    }

    private void sample() {
        for (Service service : services.values()) {
            if (service.isServed()) {
                service.idleSinceMs = -1;
                continue;
            }
            if (service.idleSinceMs < 0) {
                service.idleSinceMs = time.ms();
                service.knownIdleFromMs = time.ms() + REPORT_MS;
            }
            if (service.holder != null && !service.holder.process.isAlive()) {
                service.knownIdleFromMs = time.ms() + LEASE_TTL_MS + REPORT_MS;
                service.holder = null;
            }
            if (isServable(service)) {
                service.idleMsMax = Math.max(service.idleMsMax, time.ms() + SAMPLE_MS - service.idleSinceMs);
            }
            RebalanceStatus status = registry.status(service.namespace);
            boolean looksFine = status.getState() == RebalanceState.REBALANCE_STATE_STEADY
                    || status.getState() == RebalanceState.REBALANCE_STATE_COMPLETED;
            if (looksFine && time.ms() > service.knownIdleFromMs) {
                violation(service.shardId + " is idle, but the status is " + status.getState() + ": "
                        + status.getDetail());
            }
        }
        time.afterMs(SAMPLE_MS, this::sample);
    }

    private boolean isServable(Service service) {
        return !corruptShards.contains(service.shardId) && !crashDelayMsByShard.containsKey(service.shardId);
    }

    /** Lets time pass, and fails if a promise was broken. */
    void passSeconds(long seconds) {
        time.pass(Duration.ofSeconds(seconds));
        assertThat(violations.stream().limit(3)).isEmpty();
    }

    /** Begins to measure anew. A shard that is idle now counts as idle from now. */
    void resetCounts() {
        for (Service service : services.values()) {
            service.idleMsMax = 0;
            service.idleSinceMs = service.idleSinceMs < 0 ? -1 : time.ms();
        }
        registry.moveCount = 0;
        crashCount = 0;
    }

    /** Returns the longest time for which a shard has been idle without a break, unless no worker can serve it. */
    double idleSecondsMax() {
        return services.values().stream()
                        .mapToLong(service -> service.idleMsMax)
                        .max()
                        .orElse(0)
                / 1000.0;
    }

    /** Returns the id of the worker that serves each shard, by namespace and shard id. */
    Map<String, String> servers() {
        Map<String, String> servers = new TreeMap<>();
        services.forEach((name, service) -> {
            if (service.isServed()) {
                servers.put(name, service.holder.id);
            }
        });
        return servers;
    }

    Map<String, Long> servedCounts() {
        return servers().values().stream()
                .collect(Collectors.groupingBy(id -> id, TreeMap::new, Collectors.counting()));
    }

    RebalanceStatus status() {
        return registry.status(NAMESPACE);
    }

    @Override
    public void close() {
        time.close();
        registry.close();
    }
}
