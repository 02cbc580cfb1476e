package io.meshkit.jepsen.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.OwnedShard;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.jepsen.shards.SimWorker.Callback;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.UpsertShardRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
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

    /** The callbacks that throw while the database is down. */
    Set<Callback> databaseUsers = EnumSet.of(Callback.ACQUIRED);

    /** The shards that no worker can start. */
    final Set<String> corruptShards = new HashSet<>();

    /** The shards that crash every worker, with the time from the start to the crash. */
    final Map<String, Long> crashDelayMsByShard = new HashMap<>();

    /** False if a crashed worker comes back under a new id, as the pod of a Deployment does. */
    boolean keepsIds = true;

    int crashCount;

    /** How often a worker has acquired a shard that a worker with another id had before. */
    int moveCount;

    private long unservedMs;

    /** Until then the registry may not know what a process does, because of a pause, a partition or an election. */
    private long uninformedUntilMs;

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
        String lastHolderId;
        long unservedFromMs;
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
                services.get(namespace + "/" + id).unservedFromMs = time.ms();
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

    /** Kills the process for good. */
    void kill(SimWorker worker) {
        worker.process.kill();
        services.values().stream().filter(service -> service.holder == worker).forEach(this::endService);
    }

    /** Kills the process. Its supervisor starts another one. */
    void crash(SimWorker worker) {
        crashCount++;
        kill(worker);
        String nextId = keepsIds ? worker.id : newId(worker);
        time.afterMs(RESTART_DELAY_MS, () -> {
            if (!worker.isStopping) {
                worker.restarted = worker.successor(nextId).start();
            }
        });
    }

    String newId(SimWorker predecessor) {
        return predecessor.id.split("\\.", -1)[0] + "." + time.ms();
    }

    private void endService(Service service) {
        if (service.isServing) {
            service.isServing = false;
            service.unservedFromMs = time.ms();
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
        endService(service);
        moveCount += service.lastHolderId == null || service.lastHolderId.equals(worker.id) ? 0 : 1;
        service.lastHolderId = worker.id;
        service.holder = worker;
        service.handle = shard;
    }

    void onServing(SimWorker worker, OwnedShard shard) {
        Service service = service(shard);
        if (service.holder == worker && service.handle == shard && worker.process.isAlive()) {
            service.isServing = true;
            unservedMs += time.ms() - service.unservedFromMs;
        }
    }

    void onStopped(SimWorker worker, OwnedShard shard) {
        Service service = service(shard);
        if (service.holder == worker && service.handle == shard) {
            endService(service);
        }
    }

    void violation(String description) {
        violations.add("at " + time.ms() + " ms, " + description);
    }

    private void sample() {
        if (workers.stream().anyMatch(worker -> worker.process.isAlive() && !worker.process.canReport())) {
            uninformedUntilMs = time.ms() + LEASE_TTL_MS + REPORT_MS;
        }
        if (registry.electionEndMs > 0) {
            uninformedUntilMs = Math.max(uninformedUntilMs, registry.electionEndMs + LEASE_TTL_MS + REPORT_MS);
        }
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
            if (looksFine && time.ms() > Math.max(service.knownIdleFromMs, uninformedUntilMs)) {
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
            service.unservedFromMs = time.ms();
            service.idleSinceMs = service.idleSinceMs < 0 ? -1 : time.ms();
        }
        registry.moveCount = 0;
        moveCount = 0;
        unservedMs = 0;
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

    /** Returns the sum of the times for which each shard has not been served. */
    double unservedSeconds() {
        long ongoingMs = services.values().stream()
                .filter(service -> !service.isServing)
                .mapToLong(service -> time.ms() - service.unservedFromMs)
                .sum();
        return (unservedMs + ongoingMs) / 1000.0;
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
