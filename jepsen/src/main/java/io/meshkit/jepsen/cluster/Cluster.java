package io.meshkit.jepsen.cluster;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.jepsen.net.Network;
import io.meshkit.process.NodeGroup;
import io.meshkit.process.Omnirelay;
import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The registry nodes that a fault test runs against, each a real process with its own network address. This class
 * creates their files, tracks which nodes are Raft members as the test adds and removes them, and queries their status
 * to find the leader or to wait until they are ready. Thread-safe.
 */
public final class Cluster implements AutoCloseable {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final long STATUS_POLL_MS = 100;

    private final Path directory;
    private final Network network;
    /** Prepended to a node's id to form its host name in the network. */
    private final String hostPrefix;

    private final Distribution initialVersion;
    /** All nodes, including those that have not joined yet and those that have been removed. */
    private final List<Node> allNodes = new ArrayList<>();

    private final List<Node> members = new ArrayList<>();
    private final List<Consumer<Node>> nodeInitializers = new ArrayList<>();
    /** Admin clients with outdated endpoints. They stay open because other threads may still use them. */
    private final List<MeshKitClient> replacedClients = new ArrayList<>();

    private ClientContext context;
    private MeshKitClient adminClient;

    private Cluster(
            Path directory, Network network, String hostPrefix, ClientContext context, Distribution initialVersion) {
        this.hostPrefix = hostPrefix;
        this.directory = directory;
        this.network = network;
        this.initialVersion = initialVersion;
        this.context = context;
        for (Endpoint endpoint : context.endpoints()) {
            // "new" is the initial state of a founding member; a node that is added later has "join".
            allNodes.add(new Node(
                    endpoint.node(),
                    directory.resolve(endpoint.node()),
                    network.commandPrefix(hostPrefix + endpoint.node()),
                    "new",
                    initialVersion));
        }
        members.addAll(allNodes);
        this.adminClient = MeshKitClient.open(context);
    }

    /**
     * Creates the files of a new cluster on the network, without starting it.
     *
     * @param directory an absolute path that does not exist yet
     * @param initialVersion the version that creates the files and that the nodes run initially
     */
    public static Cluster create(Path directory, Network network, Distribution initialVersion) throws IOException {
        return create(directory, network, "", initialVersion);
    }

    /** Creates one of several clusters, on the network's hosts whose names begin with the prefix. */
    public static Cluster create(Path directory, Network network, String hostPrefix, Distribution initialVersion)
            throws IOException {
        Map<String, String> hosts = network.addresses();
        hosts.keySet().removeIf(host -> !host.startsWith(hostPrefix));
        Omnirelay.onClassPath(initialVersion.classPath())
                .run("quorum", "init", "--data", directory.toString(), "--host", String.join(",", hosts.values()));
        return new Cluster(directory, network, hostPrefix, ClientContext.load(directory), initialVersion);
    }

    /** Returns node-1 to node-N, the names that {@code quorum init} assigns. */
    public static List<String> nodeIds(int nodes) {
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
            names.add("node-" + i);
        }
        return names;
    }

    public Distribution initialVersion() {
        return initialVersion;
    }

    /** Returns the client credentials and the endpoints of all nodes, whether or not they are members. */
    public synchronized ClientContext context() {
        return context;
    }

    public synchronized MeshKitClient adminClient() {
        return adminClient;
    }

    /** Calls one node as the administrator, without retries. */
    public <Q extends Message, R extends Message> R call(
            String node, Duration timeout, MethodDescriptor<Q, R> method, Q request) {
        return adminClient().call(method, request, new CallSettings(timeout, node, false));
    }

    /** Writes a client certificate from the cluster's CA into the directory, as NAME.pem and NAME.key. */
    public void issueClientCertificate(Path outputDirectory, String name, String spiffeId) throws IOException {
        JoiningNodeFiles.writeClientCertificate(directory, outputDirectory, name, spiffeId);
    }

    /** Returns the ids of the current members. */
    public List<String> ids() {
        return nodes().stream().map(Node::id).toList();
    }

    /** Returns the node with this id, whether or not it is a member. */
    public synchronized Node node(String id) {
        return allNodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown node " + id));
    }

    /** Returns the current members. */
    public synchronized List<Node> nodes() {
        return List.copyOf(members);
    }

    public List<Node> nodesExcept(String id) {
        return nodes().stream().filter(node -> !node.id().equals(id)).toList();
    }

    /** Returns all nodes, including those that have not joined yet and those that have been removed. */
    public synchronized List<Node> allNodes() {
        return List.copyOf(allNodes);
    }

    /** Applies the action to every existing node, and to each node that is created later. */
    public synchronized void addNodeInitializer(Consumer<Node> initializer) {
        nodeInitializers.add(initializer);
        allNodes.forEach(initializer);
    }

    // --- Membership changes ---

    /** Creates the network host and the files of a new node, without starting it or adding it as a member. */
    public synchronized Node createJoiningNode() throws IOException, InterruptedException {
        String id = nodeIds(allNodes.size() + 1).getLast();
        network.addHost(hostPrefix + id);
        Endpoint firstEndpoint = context.endpoints().getFirst();
        Endpoint endpoint = new Endpoint(
                id,
                Objects.requireNonNull(network.addresses().get(hostPrefix + id)),
                firstEndpoint.httpsPort(),
                firstEndpoint.grpcPort());
        List<Endpoint> memberEndpoints = members.stream().map(this::endpoint).toList();
        JoiningNodeFiles.write(directory, context, endpoint, memberEndpoints);
        List<Endpoint> endpoints = new ArrayList<>(context.endpoints());
        endpoints.add(endpoint);
        context = context.withEndpoints(endpoints);
        replacedClients.add(adminClient);
        adminClient = MeshKitClient.open(context);
        Node node = new Node(id, directory.resolve(id), network.commandPrefix(hostPrefix + id), "join", initialVersion);
        allNodes.add(node);
        nodeInitializers.forEach(initializer -> initializer.accept(node));
        return node;
    }

    private Endpoint endpoint(Node node) {
        return context.endpoints().stream()
                .filter(endpoint -> endpoint.node().equals(node.id()))
                .findFirst()
                .orElseThrow();
    }

    public synchronized AddQuorumMemberRequest addMemberRequest(Node node) {
        Endpoint endpoint = endpoint(node);
        String host = endpoint.host() + ":";
        return AddQuorumMemberRequest.newBuilder()
                .setNode(node.id())
                .setHttpsAddress(host + endpoint.httpsPort())
                .setGrpcAddress(host + endpoint.grpcPort())
                .setRaftAddress(host + JoiningNodeFiles.raftPort(endpoint))
                .setNodeAddress(host + JoiningNodeFiles.nodePort(endpoint))
                .build();
    }

    /** Records that the node has become a member. */
    public synchronized void markJoined(Node node) {
        if (!members.contains(node)) {
            members.add(node);
        }
    }

    /** Records that the node has been removed, and prevents it from starting again. */
    public synchronized void markRemoved(Node node) {
        node.disableRestarts();
        members.remove(node);
    }

    /** Queries all members in parallel, and returns the status of those that respond. */
    public SequencedMap<String, GetQuorumStatusResponse> queryStatuses() {
        SequencedMap<String, CompletableFuture<GetQuorumStatusResponse>> statusFutures = new LinkedHashMap<>();
        MeshKitClient client = adminClient();
        for (String id : ids()) {
            // The settings make a single attempt at this node only.
            statusFutures.put(
                    id,
                    client.callAsync(
                            QuorumServiceGrpc.getGetQuorumStatusMethod(),
                            GetQuorumStatusRequest.getDefaultInstance(),
                            new CallSettings(STATUS_TIMEOUT, id, false)));
        }
        SequencedMap<String, GetQuorumStatusResponse> statuses = new LinkedHashMap<>();
        statusFutures.forEach((id, future) -> {
            GetQuorumStatusResponse status =
                    future.exceptionally(failure -> null).join();
            if (status != null) {
                statuses.put(id, status);
            }
        });
        return statuses;
    }

    /** Returns the leader of the highest term that any node reports, or an empty string. */
    public String leader() {
        return leader(queryStatuses());
    }

    /** Returns the leader of the highest term, preferring a node that reports itself as the leader. */
    public static String leader(Map<String, GetQuorumStatusResponse> statuses) {
        String leader = "";
        long highestTerm = -1;
        for (GetQuorumStatusResponse status : statuses.values()) {
            boolean reportsItselfAsLeader = status.getLeader().equals(status.getNode());
            if (!status.getLeader().isEmpty()
                    && (status.getTerm() > highestTerm || (status.getTerm() == highestTerm && reportsItselfAsLeader))) {
                highestTerm = status.getTerm();
                leader = status.getLeader();
            }
        }
        return leader;
    }

    /** Waits until all nodes are ready or the time is up, and returns their last statuses. */
    public SequencedMap<String, GetQuorumStatusResponse> awaitReady(Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        SequencedMap<String, GetQuorumStatusResponse> statuses = queryStatuses();
        while (!isReady(statuses) && System.nanoTime() - start < timeout.toNanos()) {
            Thread.sleep(STATUS_POLL_MS);
            statuses = queryStatuses();
        }
        return statuses;
    }

    /**
     * Waits until all nodes are ready.
     *
     * @throws IOException with the tail of the log, if a node exits or the time is up
     */
    public void requireReady(Duration timeout) throws IOException, InterruptedException {
        NodeGroup.awaitReady(nodes(), () -> isReady(queryStatuses()), timeout);
    }

    /** Returns true if every member is ready and all agree on the leader. */
    public boolean isReady(Map<String, GetQuorumStatusResponse> statuses) {
        return statuses.keySet().containsAll(ids())
                && statuses.values().stream().allMatch(GetQuorumStatusResponse::getReady)
                && statuses.values().stream()
                                .map(GetQuorumStatusResponse::getLeader)
                                .distinct()
                                .count()
                        == 1;
    }

    /** Describes each unexpected exit of a node's process. */
    public List<String> unexpectedExits() {
        List<String> exits = new ArrayList<>();
        allNodes().forEach(node -> exits.addAll(node.unexpectedExits()));
        return Collections.unmodifiableList(exits);
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            replacedClients.forEach(MeshKitClient::close);
            adminClient.close();
        }
        try {
            for (Node node : allNodes()) {
                node.resume();
                node.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while stopping the nodes", e);
        }
    }
}
