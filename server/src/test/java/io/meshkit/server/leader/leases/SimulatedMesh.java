package io.meshkit.server.leader.leases;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;
import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.util.Durations;
import io.meshkit.domain.failover.FailoverMonitor;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Peers that renew their leases with the real lessor, failover monitor and state machine, in simulated time and with
 * the default settings. A peer's id is {@code ROLE.CLUSTER.NUMBER}, and methods select peers by a prefix of it.
 */
public final class SimulatedMesh implements AutoCloseable {
    static final LeaseSettings DEFAULTS = new LeaseSettings(30_000, 5_000, 30, 10, 30_000, 3_600_000);
    private static final MutationOptions OPTIONS =
            MutationOptions.newBuilder().setChangeTicket("T-1").build();

    final SimulatedLog log = new SimulatedLog();
    private final LeaseSettings settings;
    private final Map<String, Instance> instances = new TreeMap<>();
    private final FailoverMonitor monitor = new FailoverMonitor(peer -> lessor().renewals(peer));
    private SimulatedLog.Node leader;
    private SimulatedLog.Node follower;

    private static final class Instance {
        long leaseId;
        long intervalMs;
        long nextMs;
        boolean isSilent;
    }

    public SimulatedMesh() {
        this(DEFAULTS);
    }

    SimulatedMesh(LeaseSettings settings) {
        this.settings = settings;

        restart();
        pass(31);
    }

    Lessor lessor() {
        return leader.lessor;
    }

    GetLeaseSummaryResponse summary() {
        return new LeaderLeaseHandler(new NodeId("n"), lessor(), ids -> {}).summary();
    }

    /** Replaces all nodes with new processes. */
    void restart() {
        follower = log.new Node(settings);
        elect();
    }

    /** Makes a node that has been following the leader. */
    void elect() {
        log.listeners.retainAll(List.of(follower.lessor));
        leader = follower;
        leader.leads = true;
        leader.believedTerm = ++log.term;
        follower = log.new Node(settings);
        follower.leads = false;
        lessor().tick();
    }

    /** Starts a new term with the same leader, as a single node does after a long pause. */
    void reelect() {
        leader.believedTerm = ++log.term;
        lessor().tick();
    }

    void pause(int seconds) {
        log.nanos += TimeUnit.SECONDS.toNanos(seconds);
        monitor.reset();
    }

    /** Creates a passive cluster or, with targets, an active one that fails over after 5 s. */
    public void cluster(String id, String... targets) {
        Cluster.Builder cluster =
                Cluster.newBuilder().setId(id).setRegion("r").addOwners("o").setReady(true);
        if (targets.length > 0) {
            cluster.setState(ClusterState.CLUSTER_STATE_ACTIVE)
                    .getFailoverPolicyBuilder()
                    .setMode(FailoverMode.FAILOVER_MODE_AUTOMATIC)
                    .addAllTargets(List.of(targets))
                    .setUnhealthyFor(Durations.fromSeconds(5));
        }
        log.mutate(CreateClusterRequest.newBuilder()
                .setOptions(OPTIONS)
                .setCluster(cluster)
                .build());
    }

    /** Creates an active cluster that fails over only by hand. */
    public void manualCluster(String id, String target) {
        CreateClusterRequest.Builder request = CreateClusterRequest.newBuilder().setOptions(OPTIONS);
        request.getClusterBuilder()
                .setId(id)
                .setRegion("r")
                .addOwners("o")
                .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                .getFailoverPolicyBuilder()
                .setMode(FailoverMode.FAILOVER_MODE_MANUAL)
                .addTargets(target);
        log.mutate(request.build());
    }

    /** Registers peers, or registers them again. They renew every third of their TTL, at different moments. */
    public void start(String role, String cluster, int count, int ttlSeconds) {
        for (int i = 0; i < count; i++) {
            String id = role + "." + cluster + "." + i;
            PeerMutationResponse response = log.mutate(RegisterPeerRequest.newBuilder()
                    .setPeer(Peer.newBuilder()
                            .setId(id)
                            .setRole(role)
                            .setClusterId(cluster)
                            .addEndpoints(PeerEndpoint.newBuilder()
                                    .setTransport("http")
                                    .setAddress("host" + cluster + ":" + (i + 1))))
                    .setLeaseTtl(Durations.fromSeconds(ttlSeconds))
                    .build());
            keepAlive(id, response.getPeer().getLease(), (i + 1.0) / count);
        }
    }

    /** Registers the peer as a worker, which the prefix {@code orders/PEER} selects. */
    void startWorker(String peer) {
        WorkerMutationResponse response = log.mutate(RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace("orders").setNodeId(peer))
                .setLeaseTtl(Durations.fromSeconds(10))
                .build());
        keepAlive("orders/" + peer, response.getWorker().getLease(), 1);
    }

    boolean hasLease(String id) {
        return lessor().describe(List.of(instances.get(id).leaseId), Deadline.inMs(60_000))
                        .getFirst()
                        .getState()
                != LeaseState.LEASE_STATE_ENDED;
    }

    private void keepAlive(String id, PeerLease lease, double firstAfterIntervals) {
        Instance instance = new Instance();
        instance.leaseId = lease.getId();
        instance.intervalMs = Durations.toMillis(lease.getTtl()) / 3;
        instance.nextMs = nowMs() + (long) (instance.intervalMs * firstAfterIntervals);
        instances.put(id, instance);
    }

    /** Stops the keep-alives of the peers, as their death or a network cut does. */
    public void silence(String prefix) {
        ids(prefix).forEach(id -> instances.get(id).isSilent = true);
    }

    public void resume(String prefix) {
        ids(prefix).forEach(id -> instances.get(id).isSilent = false);
    }

    public void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            for (long ms = 0; ms < 1_000; ms += Lessor.TICK_MS) {
                log.nanos += TimeUnit.MILLISECONDS.toNanos(Lessor.TICK_MS);
                instances.values().forEach(this::renewIfDue);
                lessor().tick();
                follower.lessor.tick();
            }
            if (log.majority && lessor().allowsFailoverIn(log.term)) {
                monitor.check(log.store, log.term, nowMs(), nowMs()).failovers().forEach(log::mutateAsSystem);
            } else {
                monitor.reset();
            }
        }
    }

    private void renewIfDue(Instance instance) {
        if (!instance.isSilent && instance.nextMs <= nowMs()) {
            lessor().keepAlive(List.of(instance.leaseId), Deadline.inMs(60_000));
            instance.nextMs = nowMs() + instance.intervalMs;
        }
    }

    /** Returns the ids of the peers that get the service's calls. */
    public List<String> called(String service) {
        return log
                .read(ResolveServiceRequest.newBuilder().setName(service).build(), ResolveServiceResponse.class)
                .getEndpointsList()
                .stream()
                .filter(endpoint -> endpoint.getLeftOut().isEmpty() && endpoint.getPriority() == 0)
                .map(ServiceEndpoint::getPeerId)
                .toList();
    }

    public List<PeerStatus> statuses(String prefix) {
        return ids(prefix).stream()
                .map(id -> PEER.get(log.store, PEER.ref(id)).getStatus())
                .toList();
    }

    public boolean isActive(String cluster) {
        return CLUSTER.get(log.store, CLUSTER.ref(cluster)).getState() == ClusterState.CLUSTER_STATE_ACTIVE;
    }

    List<String> ids(String prefix) {
        return instances.keySet().stream().filter(id -> id.startsWith(prefix)).toList();
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(log.nanos);
    }

    @Override
    public void close() {
        log.close();
    }
}
