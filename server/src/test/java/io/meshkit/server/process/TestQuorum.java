package io.meshkit.server.process;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.server.InJvmNode;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.TransferLeadershipRequest;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A quorum, and gRPC channels to its nodes. Each node runs either in this JVM or as a process. A process costs seconds
 * of CPU time, so use one only for a node that is killed or paused, or whose exit code or console output matters.
 *
 * <p>One thread starts and stops nodes; any thread may call them.
 */
public final class TestQuorum implements AutoCloseable {
    private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(180);
    private static final long READ_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final QuorumFiles files;
    private final Map<String, TestNode> running = new ConcurrentHashMap<>();
    private final Map<String, AdjustableClock> clocks = new ConcurrentHashMap<>();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private TestQuorum(QuorumFiles files) {
        this.files = files;
        for (QuorumFiles.Member member : files.members()) {
            channels.put(member.node(), connect(files, member.grpc()));
        }
    }

    /** Starts all nodes as processes and waits until they are ready. */
    public static TestQuorum ofProcesses(Path directory, int nodes, Map<String, String> settings)
            throws IOException, InterruptedException {
        QuorumFiles files = QuorumFiles.create(directory, nodes, settings);
        return start(
                files, files.members().stream().map(QuorumFiles.Member::node).toList());
    }

    /** Starts all nodes in this JVM and waits until they are ready. */
    public static TestQuorum inJvm(Path directory, int nodes, Map<String, String> settings)
            throws IOException, InterruptedException {
        return start(QuorumFiles.create(directory, nodes, settings), List.of());
    }

    /** Starts the named nodes as processes and the others in this JVM, and waits until all are ready. */
    public static TestQuorum start(QuorumFiles files, List<String> processes) throws IOException, InterruptedException {
        TestQuorum quorum = new TestQuorum(files);
        try {
            for (String node : processes) {
                quorum.startProcess(node);
            }
            for (String node : quorum.nodes()) {
                if (!processes.contains(node)) {
                    quorum.startInJvm(node);
                }
            }
            quorum.awaitAllReady();
        } catch (IOException | InterruptedException | AssertionError e) {
            // Nobody else would stop what has been started.
            try (quorum) {
                throw e;
            }
        }
        return quorum;
    }

    private static ManagedChannel connect(QuorumFiles files, int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .sslContext(TlsContexts.client(TlsMaterial.trusting(files.clientCaPem())))
                .build();
    }

    public QuorumFiles files() {
        return files;
    }

    /** Those that can be called. */
    public List<String> nodes() {
        return files.members().stream()
                .map(QuorumFiles.Member::node)
                .filter(channels::containsKey)
                .toList();
    }

    public QuorumFiles.Member member(String node) {
        return files.members().stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    public ManagedChannel channel(String node) {
        return channels.get(node);
    }

    /** Returns a builder of an SDK client for all nodes. */
    public MeshKitClientBuilder clientBuilder(String token) {
        return clientBuilder(token, nodes());
    }

    /** Returns a builder of an SDK client whose deadline outlasts an election or a slow disk on a busy machine. */
    public MeshKitClientBuilder clientBuilder(String token, List<String> nodes) {
        return MeshKitClient.builder()
                .endpoints(nodes.stream()
                        .map(this::member)
                        .map(member -> new Endpoint(member.node(), "127.0.0.1", member.https(), member.grpc()))
                        .toList())
                .ca(member(nodes.getFirst()).directory().resolve("tls/server-ca.pem"))
                .settings(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1)))
                .bearerToken(() -> token);
    }

    /** Returns the stub with the token, and with a deadline for each call that has none. */
    public static <S extends AbstractStub<S>> S as(String token, S stub) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers), new DeadlinePerCall());
    }

    /** A stub's own deadline is a point in time, which would limit all of its calls together. */
    private static final class DeadlinePerCall implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(
                    method, options.getDeadline() == null ? options.withDeadlineAfter(20, TimeUnit.SECONDS) : options);
        }
    }

    /** A read, again while a busy machine elects another leader. */
    public static <T> T eventually(Supplier<T> read) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return read.get();
            } catch (StatusRuntimeException e) {
                if (!GrpcErrors.of(e).code().retryable() || System.nanoTime() - start > READ_LIMIT_NANOS) {
                    throw e;
                }
                Thread.sleep(50);
            }
        }
    }

    /** Starts all nodes again, in this JVM, and waits until they are ready. */
    public void startAllInJvm() throws InterruptedException {
        nodes().forEach(this::startInJvm);
        awaitAllReady();
    }

    private void awaitAllReady() throws InterruptedException {
        for (String node : nodes()) {
            awaitReady(node);
        }
    }

    /** The node's PEM trust and its HTTPS port: gRPC over HTTP/3. The caller shuts it down. */
    public ManagedChannel http3(String node) {
        return Http3Channel.builder("127.0.0.1", member(node).https())
                .tls(TlsMaterial.trusting(files.clientCaPem()))
                .build();
    }

    /** Starts a node in this JVM that waits until it is added. */
    public QuorumFiles.Member startJoiner(String node, String known, Map<String, String> settings) throws IOException {
        Path directory = member(known).directory().getParent();
        QuorumFiles.Member joiner = files.join(directory, node, member(known), settings);
        channels.put(node, connect(files, joiner.grpc()));
        startInJvm(node);
        return joiner;
    }

    public boolean isRunning(String node) {
        return running.containsKey(node) && running.get(node).isAlive();
    }

    /** @param arguments of the server's command line */
    public void startProcess(String node, String... arguments) throws IOException {
        started(node, ServerProcess.start(member(node).config(), arguments));
    }

    public void startProcess(Map<String, String> environment, String node) throws IOException {
        started(node, ServerProcess.start(environment, member(node).config()));
    }

    /** @param settings as key=value */
    public void startInJvm(String node, String... settings) {
        AdjustableClock clock = clocks.computeIfAbsent(node, unused -> new AdjustableClock());
        started(node, InJvmNode.start(member(node).config(), clock, List.of(settings)));
    }

    private void started(String node, TestNode started) {
        running.put(node, started);
        channels.get(node).resetConnectBackoff();
    }

    public ServerProcess process(String node) {
        if (running.get(node) instanceof ServerProcess process) {
            return process;
        }
        throw new IllegalStateException(node + " is not a process");
    }

    private InJvmNode inJvmNode(String node) {
        if (running.get(node) instanceof InJvmNode inJvm) {
            return inJvm;
        }
        throw new IllegalStateException(node + " does not run in this JVM");
    }

    /** Returns the clock of a node in this JVM. The node keeps it when it is started again. */
    public AdjustableClock clock(String node) {
        inJvmNode(node);
        return clocks.get(node);
    }

    /** Lets time pass on all nodes, which must run in this JVM. They react within a second. */
    public void advance(Duration time) {
        nodes().forEach(node -> clock(node).advance(time));
    }

    /** Stops a node in this JVM in an orderly way. */
    public void stop(String node) throws InterruptedException {
        inJvmNode(node).close();
    }

    /** Kills the node if it is a process, and stops it otherwise. For tests that only need it to be away. */
    public void takeDown(String node) throws InterruptedException {
        running.get(node).close();
    }

    /** Starts the node again as a process unless it is one, and waits until it is ready. */
    public void makeProcess(String node) throws IOException, InterruptedException {
        if (running.get(node) instanceof InJvmNode) {
            stop(node);
            startProcess(node);
            awaitReady(node);
        }
    }

    /** Sends kill -9 to a process. */
    public void kill(String node) throws InterruptedException {
        process(node).kill();
    }

    public void killAll() throws InterruptedException {
        for (String node : nodes()) {
            kill(node);
        }
    }

    /** Waits until the node serves linearizable reads. */
    public void awaitReady(String node) throws InterruptedException {
        long start = System.nanoTime();
        while (!status(node).map(GetQuorumStatusResponse::getReady).orElse(false)) {
            if (!running.get(node).isAlive() || System.nanoTime() - start > START_LIMIT_NANOS) {
                throw new AssertionError(
                        node + " did not become ready:\n" + running.get(node).output());
            }
            channels.get(node).resetConnectBackoff();
            Thread.sleep(50);
        }
    }

    /** Empty while the node does not answer. */
    public Optional<GetQuorumStatusResponse> status(String node) {
        try {
            return Optional.of(as(QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(channel(node)))
                    .withDeadlineAfter(3, TimeUnit.SECONDS)
                    .getQuorumStatus(GetQuorumStatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /** Waits until the node answers: one that is busy, or counts its callers' calls, may refuse one. */
    public GetQuorumStatusResponse statusOf(String node) throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < START_LIMIT_NANOS) {
            Optional<GetQuorumStatusResponse> status = status(node);
            if (status.isPresent()) {
                return status.get();
            }
            Thread.sleep(50);
        }
        throw new AssertionError(node + " does not answer");
    }

    /** The node that the others, or itself, take for the leader. */
    public String leader() throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < START_LIMIT_NANOS) {
            for (String node : nodes()) {
                Optional<GetQuorumStatusResponse> status = status(node);
                if (status.isPresent()
                        && status.get().getRole().equals("leader")
                        && status.get().getReady()) {
                    return node;
                }
            }
            Thread.sleep(50);
        }
        throw new AssertionError("no leader");
    }

    /** Transfers the leadership to the node, unless it leads already. */
    public void makeLeader(String node) throws InterruptedException {
        long start = System.nanoTime();
        while (!leader().equals(node)) {
            if (System.nanoTime() - start > START_LIMIT_NANOS) {
                throw new AssertionError(node + " did not become the leader");
            }
            try {
                as(QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(channel(node)))
                        .transferLeadership(TransferLeadershipRequest.newBuilder()
                                .setNode(node)
                                .build());
            } catch (StatusRuntimeException e) {
                // A node that is still catching up cannot take over yet.
                ErrorCode code = GrpcErrors.of(e).code();
                if (code != ErrorCode.PRECONDITION_FAILED && !code.retryable()) {
                    throw e;
                }
                Thread.sleep(50);
            }
        }
    }

    /** Kills the processes and stops the other nodes, the leader last so that it has nobody to hand over to. */
    public void stopAll() throws InterruptedException {
        List<String> order = new ArrayList<>();
        for (String node : running.keySet()) {
            boolean leads = running.get(node) instanceof InJvmNode inJvm
                    && inJvm.isAlive()
                    && status(node)
                            .filter(status -> status.getRole().equals("leader"))
                            .isPresent();
            order.add(leads ? order.size() : 0, node);
        }
        close(order);
    }

    /** Closes the later nodes even if an earlier one reports a failure. */
    private void close(List<String> nodes) throws InterruptedException {
        if (!nodes.isEmpty()) {
            try (TestNode last = running.get(nodes.getLast())) {
                close(nodes.subList(0, nodes.size() - 1));
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        try {
            stopAll();
        } finally {
            channels.values().forEach(ManagedChannel::shutdownNow);
        }
    }
}
