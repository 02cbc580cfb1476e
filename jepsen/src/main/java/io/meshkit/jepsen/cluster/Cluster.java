package io.meshkit.jepsen.cluster;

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
 * The nodes of a run and the status that they report. Members may change; {@link #nodes()} returns the current ones.
 * Thread-safe.
 */
public final class Cluster implements AutoCloseable {
    private static final Duration ASK_LIMIT = Duration.ofSeconds(1);
    private static final long ASK_PAUSE_MS = 100;

    private final Path directory;
    private final Network network;
    /** What stands before a node's id in the network. */
    private final String prefix;

    private final Distribution first;
    /** Includes nodes that are not members yet, or no longer. */
    private final List<Node> everyone = new ArrayList<>();

    private final List<Node> members = new ArrayList<>();
    private final List<Consumer<Node>> preparations = new ArrayList<>();
    private final List<MeshKitClient> former = new ArrayList<>();
    private ClientContext context;
    private MeshKitClient observer;

    private Cluster(Path directory, Network network, String prefix, ClientContext context, Distribution first) {
        this.prefix = prefix;
        this.directory = directory;
        this.network = network;
        this.first = first;
        this.context = context;
        for (Endpoint endpoint : context.endpoints()) {
            everyone.add(new Node(
                    endpoint.node(),
                    directory.resolve(endpoint.node()),
                    network.enter(prefix + endpoint.node()),
                    "new",
                    first));
        }
        members.addAll(everyone);
        this.observer = MeshKitClient.open(context);
    }

    /**
     * Creates the files of a quorum on that network; starts nothing.
     *
     * @param directory new; absolute
     * @param first     the version that creates the files, and that every node runs at first
     */
    public static Cluster create(Path directory, Network network, Distribution first) throws IOException {
        return create(directory, network, "", first);
    }

    /** One of several quorums, on the hosts of the network whose names are the prefix and a node's id. */
    public static Cluster create(Path directory, Network network, String prefix, Distribution first)
            throws IOException {
        Map<String, String> hosts = network.addresses();
        hosts.keySet().removeIf(host -> !host.startsWith(prefix));
        Omnirelay.onClassPath(first.classPath())
                .run("quorum", "init", "--data", directory.toString(), "--host", String.join(",", hosts.values()));
        return new Cluster(directory, network, prefix, ClientContext.load(directory), first);
    }

    /** node-1 … node-N, as {@code quorum init} names them. */
    public static List<String> names(int nodes) {
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
            names.add("node-" + i);
        }
        return names;
    }

    /** The version that every node runs at first. */
    public Distribution first() {
        return first;
    }

    /** The addresses of all current, former and future members, for clients. */
    public synchronized ClientContext context() {
        return context;
    }

    /** An administrator's client. */
    public synchronized MeshKitClient operator() {
        return observer;
    }

    /** Writes NAME.pem and NAME.key, a client certificate of this quorum's CA, into the directory. */
    public void issue(Path into, String name, String spiffeId) throws IOException {
        NewcomerFiles.writeClient(directory, into, name, spiffeId);
    }

    /** The ids of the members. */
    public List<String> ids() {
        return nodes().stream().map(Node::id).toList();
    }

    /** A current or former member. */
    public synchronized Node node(String id) {
        return everyone.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    public synchronized List<Node> nodes() {
        return List.copyOf(members);
    }

    /** Includes former members. */
    public synchronized List<Node> everyone() {
        return List.copyOf(everyone);
    }

    /** Applies this to every node, including later ones before their start. */
    public synchronized void prepareEach(Consumer<Node> preparation) {
        preparations.add(preparation);
        everyone.forEach(preparation);
    }

    // --- Members come and go ---

    /** Creates a node that is to join: its network and its files. It is not started, and not a member yet. */
    public synchronized Node newcomer() throws IOException, InterruptedException {
        String id = names(everyone.size() + 1).getLast();
        network.join(prefix + id);
        Endpoint pattern = context.endpoints().getFirst();
        Endpoint endpoint = new Endpoint(
                id,
                Objects.requireNonNull(network.addresses().get(prefix + id)),
                pattern.httpsPort(),
                pattern.grpcPort());
        List<Endpoint> known = members.stream().map(this::endpoint).toList();
        NewcomerFiles.write(directory, context, endpoint, known);
        List<Endpoint> endpoints = new ArrayList<>(context.endpoints());
        endpoints.add(endpoint);
        context = new ClientContext(
                context.name(),
                context.clusterId(),
                endpoints,
                context.ca(),
                context.certificate(),
                context.key(),
                context.tokenFile(),
                context.transport());
        former.add(observer);
        observer = MeshKitClient.open(context);
        Node node = new Node(id, directory.resolve(id), network.enter(prefix + id), "join", first);
        everyone.add(node);
        preparations.forEach(preparation -> preparation.accept(node));
        return node;
    }

    private Endpoint endpoint(Node node) {
        return context.endpoints().stream()
                .filter(endpoint -> endpoint.node().equals(node.id()))
                .findFirst()
                .orElseThrow();
    }

    /** The request that makes this node a member. */
    public synchronized AddQuorumMemberRequest addressesOf(Node node) {
        Endpoint endpoint = endpoint(node);
        String host = endpoint.host() + ":";
        return AddQuorumMemberRequest.newBuilder()
                .setNode(node.id())
                .setHttpsAddress(host + endpoint.httpsPort())
                .setGrpcAddress(host + endpoint.grpcPort())
                .setRaftAddress(host + NewcomerFiles.raftPort(endpoint))
                .setNodeAddress(host + NewcomerFiles.nodePort(endpoint))
                .build();
    }

    /** Records that the node is a member now. */
    public synchronized void joined(Node node) {
        if (!members.contains(node)) {
            members.add(node);
        }
    }

    /** Records that the node is no longer a member; it does not start again. */
    public synchronized void left(Node node) {
        node.retire();
        members.remove(node);
    }

    /** The status of each node that answers; all are asked at the same time. */
    public SequencedMap<String, GetQuorumStatusResponse> ask() {
        SequencedMap<String, CompletableFuture<GetQuorumStatusResponse>> asked = new LinkedHashMap<>();
        MeshKitClient client = operator();
        for (String id : ids()) {
            asked.put(
                    id,
                    client.callAsync(
                            QuorumServiceGrpc.getGetQuorumStatusMethod(),
                            GetQuorumStatusRequest.getDefaultInstance(),
                            new CallSettings(ASK_LIMIT, id, false)));
        }
        SequencedMap<String, GetQuorumStatusResponse> answers = new LinkedHashMap<>();
        asked.forEach((id, future) -> {
            GetQuorumStatusResponse status =
                    future.exceptionally(failure -> null).join();
            if (status != null) {
                answers.put(id, status);
            }
        });
        return answers;
    }

    /** The leader in the newest term that any node knows; empty if there is none. */
    public String leader() {
        return leader(ask());
    }

    /** The node that reports itself as leader in the newest such term; else the one that others take for the leader. */
    public static String leader(Map<String, GetQuorumStatusResponse> answers) {
        String leader = "";
        long newest = -1;
        for (GetQuorumStatusResponse status : answers.values()) {
            boolean itself = status.getLeader().equals(status.getNode());
            if (!status.getLeader().isEmpty()
                    && (status.getTerm() > newest || (status.getTerm() == newest && itself))) {
                newest = status.getTerm();
                leader = status.getLeader();
            }
        }
        return leader;
    }

    /**
     * Waits until every node reports that it can serve.
     *
     * @return their last status; {@link #isReady} tells whether all are ready
     */
    public SequencedMap<String, GetQuorumStatusResponse> awaitReady(Duration limit) throws InterruptedException {
        long start = System.nanoTime();
        SequencedMap<String, GetQuorumStatusResponse> answers = ask();
        while (!isReady(answers) && System.nanoTime() - start < limit.toNanos()) {
            Thread.sleep(ASK_PAUSE_MS);
            answers = ask();
        }
        return answers;
    }

    /**
     * Waits until every node can serve.
     *
     * @throws IOException with the end of the log, if a node has ended or the time is up
     */
    public void requireReady(Duration limit) throws IOException, InterruptedException {
        NodeGroup.awaitReady(nodes(), () -> isReady(ask()), limit);
    }

    /** Whether every node can serve and all agree on the leader. */
    public boolean isReady(Map<String, GetQuorumStatusResponse> answers) {
        return answers.keySet().containsAll(ids())
                && answers.values().stream().allMatch(GetQuorumStatusResponse::getReady)
                && answers.values().stream()
                                .map(GetQuorumStatusResponse::getLeader)
                                .distinct()
                                .count()
                        == 1;
    }

    /** Processes that ended unexpectedly. */
    public List<String> unwantedEnds() {
        List<String> ends = new ArrayList<>();
        everyone().forEach(node -> ends.addAll(node.unwantedEnds()));
        return Collections.unmodifiableList(ends);
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            former.forEach(MeshKitClient::close);
            observer.close();
        }
        try {
            for (Node node : everyone()) {
                node.resume();
                node.kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while stopping the nodes", e);
        }
    }
}
