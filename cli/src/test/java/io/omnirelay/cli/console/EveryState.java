package io.omnirelay.cli.console;

import com.google.protobuf.FieldMask;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.testing.Await;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.UpdateClusterRequest;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/** A node in this JVM with records in every combination of states, and the states that people must see for them. */
final class EveryState implements AutoCloseable {
    static final List<String> CLUSTER_STATES = List.of("active", "passive", "draining", "maintenance");

    /** The state and detail of each service. */
    static final Map<String, String> SERVICES = Map.of(
            "every", "degraded, 2 of 60 healthy",
            "two-of-six", "degraded, 2 of 6 healthy",
            "overloaded", "degraded, 1 of 2 healthy",
            "late", "degraded, 0 of 1 healthy",
            "well", "healthy, 2 of 2 healthy",
            "closed", "unavailable, 0 of 1 healthy",
            "off", "stopped");

    /** What is shown for each liveness and administrative state. */
    private static final String PEER_STATES = """
            alive   active       alive
            alive   cordoned     cordoned
            alive   draining     draining
            alive   drained      drained
            alive   quarantined  quarantined
            suspect active       suspect
            suspect cordoned     cordoned, suspect
            suspect draining     draining, suspect
            suspect drained      drained, suspect
            suspect quarantined  quarantined, suspect
            failed  active       left
            failed  cordoned     left, cordoned
            failed  draining     left, draining
            failed  drained      left, drained
            failed  quarantined  left, quarantined
            stopped active       stopped
            stopped cordoned     stopped, cordoned
            stopped draining     stopped, draining
            stopped drained      stopped, drained
            stopped quarantined  stopped, quarantined
            """;

    /** A peer of the service "every". Its cluster is named after its state. */
    record Combination(String liveness, String adminState, String cluster, String shown) {
        String id() {
            return liveness + "." + adminState + "." + cluster;
        }
    }

    static final List<Combination> PEERS = PEER_STATES
            .lines()
            .map(line -> line.split(" +", 3))
            .flatMap(row -> CLUSTER_STATES.stream().map(cluster -> new Combination(row[0], row[1], cluster, row[2])))
            .toList();

    final Path context;
    final Cli cli;
    final MeshKitClient client;

    private final AdjustableClock clock = new AdjustableClock(NodeClock.system());
    private final EmbeddedNode node;
    /** The operations that each record still needs, in order. */
    private final Map<String, Queue<TransactionOperation>> pending = new TreeMap<>();

    private int port = 1000;
    private int suspects;

    EveryState(Path directory) throws Exception {
        context = directory.resolve("quorum");
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", context.toString());
        cli.ok("quorum", "init", "--data", "" + context, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(
                context.resolve("node-1/server.yaml"),
                List.of("leases.suspect-grace-ms=3600000", "leases.expiry-guard-percent=0"),
                clock);
        Await.until(node::isReady);
        client = MeshKitClient.open(ClientContext.load(context.resolve("client.yaml")));
        Await.until(
                "the feature level is raised", () -> client.leases().summary().hasGuardHoldMax());
    }

    /** Creates the clusters, peers, workers, bindings and tokens, and lets two minutes pass. */
    void fill() {
        for (String state : CLUSTER_STATES) {
            addCluster(state, state, true);
            addCluster(state + "-unready", state, false);
        }
        commit();
        PEERS.forEach(
                each -> addPeer(peer(each.id(), "every").setClusterId(each.cluster), each.liveness, each.adminState));
        for (int i = 0; i < 6; i++) {
            addPeer(peer("two-of-six-" + i, "two-of-six"), i < 2 ? "alive" : "failed", "active");
        }
        addPeer(peer("overloaded-0", "overloaded"), "alive", "active");
        addPeer(
                peer("overloaded-1", "overloaded")
                        .setHealth(PeerHealth.newBuilder().setErrorRate(0.5)),
                "alive",
                "active");
        addPeer(peer("late-0", "late"), "suspect", "active");
        addPeer(peer("well-0", "well"), "alive", "active");
        addPeer(peer("well-1", "well"), "alive", "active");
        addPeer(peer("well-2", "well"), "stopped", "active");
        addPeer(peer("closed-0", "closed"), "alive", "cordoned");
        addPeer(peer("off-0", "off"), "stopped", "active");
        commit();
        addWorker("well-0");
        client.call(
                OwnershipServiceGrpc.getRetireWorkerMethod(),
                RetireWorkerRequest.newBuilder()
                        .setNamespace("jobs")
                        .setNodeId("well-1")
                        .setLeaseId(addWorker("well-1"))
                        .build());
        grant("former", Duration.ofMinutes(1));
        grant("current", Duration.ofDays(30));
        clock.advance(Duration.ofMinutes(2));
        Await.until(() -> client.leases().summary().getSuspect() == suspects);
    }

    Peer.Builder peer(String id, String role) {
        return Peer.newBuilder()
                .setId(id)
                .setRole(role)
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress("127.0.0.1:" + port++));
    }

    /** The peer exists after the next {@link #commit}. */
    void addPeer(Peer.Builder peer, String liveness, String adminState) {
        String id = peer.getId();
        RegisterPeerRequest.Builder register = RegisterPeerRequest.newBuilder().setPeer(peer);
        if (liveness.equals("suspect")) {
            register.setLeaseTtl(Durations.fromMinutes(1));
            suspects++;
        }
        add(id, operation().setRegisterPeer(register));
        if (adminState.equals("cordoned")) {
            add(id, operation().setCordonPeer(CordonPeerRequest.newBuilder().setId(id)));
        }
        if (adminState.startsWith("drain")) {
            add(id, operation().setDrainPeer(DrainPeerRequest.newBuilder().setId(id)));
        }
        if (adminState.equals("drained")) {
            add(
                    id,
                    operation()
                            .setDrainPeer(
                                    DrainPeerRequest.newBuilder().setId(id).setComplete(true)));
        }
        if (adminState.equals("quarantined")) {
            add(
                    id,
                    operation()
                            .setQuarantinePeer(
                                    QuarantinePeerRequest.newBuilder().setId(id)));
        }
        if (liveness.equals("failed") || liveness.equals("stopped")) {
            PeerDown.Builder down = PeerDown.newBuilder()
                    .setReason(
                            liveness.equals("failed") ? DownReason.DOWN_REASON_EXITED : DownReason.DOWN_REASON_STOPPED);
            add(
                    id,
                    operation()
                            .setLeavePeer(
                                    LeavePeerRequest.newBuilder().setId(id).setDown(down)));
        }
    }

    private void addCluster(String id, String state, boolean ready) {
        Cluster.Builder cluster =
                Cluster.newBuilder().setId(id).setRegion("eu").addOwners("team").setReady(ready);
        cluster.setState(clusterState(state.equals("active") ? state : "passive"));
        add(id, operation().setCreateCluster(CreateClusterRequest.newBuilder().setCluster(cluster)));
        // A cluster reaches maintenance only by way of draining.
        for (int i = 2; i <= CLUSTER_STATES.indexOf(state); i++) {
            add(
                    id,
                    operation()
                            .setUpdateCluster(UpdateClusterRequest.newBuilder()
                                    .setCluster(cluster.setState(clusterState(CLUSTER_STATES.get(i))))
                                    .setUpdateMask(FieldMask.newBuilder().addPaths("state"))));
        }
    }

    private static ClusterState clusterState(String name) {
        return ClusterState.valueOf("CLUSTER_STATE_" + name.toUpperCase(Locale.ROOT));
    }

    /** Returns the id of the worker's lease. */
    private long addWorker(String peer) {
        RegisterWorkerRequest request = RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace("jobs").setNodeId(peer))
                .setLeaseTtl(Durations.fromHours(1))
                .build();
        return client.call(OwnershipServiceGrpc.getRegisterWorkerMethod(), request)
                .getWorker()
                .getLease()
                .getId();
    }

    /** Gives the principal a token, and a binding with the principal as its id that covers only the role "every". */
    private void grant(String principal, Duration lifetime) {
        Binding.Builder binding = Binding.newBuilder()
                .setId(principal)
                .setPrincipal(principal)
                .setRole("mesh.read")
                .addPeerRoles("every")
                .setExpiresAt(Timestamps.fromMillis(System.currentTimeMillis() + lifetime.toMillis()));
        client.call(
                AccessServiceGrpc.getGrantAccessMethod(),
                GrantAccessRequest.newBuilder().setBinding(binding).build());
        client.call(
                AccessServiceGrpc.getIssueTokenMethod(),
                IssueTokenRequest.newBuilder()
                        .setPrincipal(principal)
                        .setTtl(Durations.fromMillis(lifetime.toMillis()))
                        .build());
    }

    private static TransactionOperation.Builder operation() {
        return TransactionOperation.newBuilder();
    }

    private void add(String id, TransactionOperation.Builder operation) {
        pending.computeIfAbsent(id, unused -> new ArrayDeque<>()).add(operation.build());
    }

    /** Applies the pending operations in several transactions, because each may change a record only once. */
    void commit() {
        while (!pending.isEmpty()) {
            TransactRequest.Builder request = TransactRequest.newBuilder()
                    .setOptions(MutationOptions.newBuilder().setChangeTicket("T-1"));
            pending.values().forEach(operations -> request.addOperations(operations.remove()));
            pending.values().removeIf(Queue::isEmpty);
            client.call(TransactionServiceGrpc.getTransactMethod(), request.build());
        }
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }
}
