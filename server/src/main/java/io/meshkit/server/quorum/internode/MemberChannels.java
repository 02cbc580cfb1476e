package io.meshkit.server.quorum.internode;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.runtime.calls.MemberCalls;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains one gRPC channel to each other member, and replaces connections that have silently died.
 *
 * <p>A connection that was cut without a reset looks open for many minutes while the kernel retransmits. So a member
 * from which nothing has arrived for 0.5 s is pinged, and after 2.5 s its channel is replaced, which fails the calls in
 * progress. gRPC's own keep-alive is too slow for that, because its minimum interval is 10 s. Thread-safe.
 */
public final class MemberChannels implements MemberCalls, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChannels.class);

    /** The check interval. Each check also resets gRPC's reconnect backoff, which would grow to minutes. */
    private static final long CHECK_INTERVAL_MS = 100;

    private static final int CHECKS_BEFORE_PING = 5;
    private static final int CHECKS_BEFORE_CLOSING = 25;

    /** A new connection gets longer, because a busy member would otherwise never finish its handshake. */
    private static final int CHECKS_FOR_HANDSHAKE = 40;

    /** Each outcome in a batch may be as large as in a call of its own. */
    private static final CallOptions BATCH_OPTIONS =
            CallOptions.DEFAULT.withMaxInboundMessageSize(ForwardBatches.COMMANDS_MAX * NodeService.MESSAGE_BYTES_MAX);

    private final MemberDirectory directory;
    private final MemberTls tls;
    private final Executor executor;
    private final Map<NodeId, Link> links = new ConcurrentHashMap<>();
    private final ScheduledExecutorService checker = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("node-reconnect").factory());
    private volatile Consumer<NodeId> onSilence = member -> {};

    private record Link(String address, ManagedChannel channel, SilenceDetector silenceDetector) {}

    private MemberChannels(MemberDirectory directory, MemberTls tls, Executor executor) {
        this.directory = directory;
        this.tls = tls;
        this.executor = executor;
        var unused = checker.scheduleWithFixedDelay(
                this::check, CHECK_INTERVAL_MS, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * @param directory provides the members' addresses
     * @param executor runs callbacks
     */
    public static MemberChannels open(MemberDirectory directory, MemberTls tls, Executor executor) {
        return new MemberChannels(directory, tls, executor);
    }

    /** Sets a listener that is called whenever the channel to a silent member is replaced. It must not block. */
    public void onSilence(Consumer<NodeId> listener) {
        onSilence = listener;
    }

    private Link connect(NodeId node, String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        SilenceDetector silenceDetector = new SilenceDetector();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                        Integer.parseInt(address.substring(colon + 1)))
                .sslContext(tls.clientContext(node.value()))
                // Members call each other directly, as Raft does, whatever proxy the JVM is given for other traffic.
                .proxyDetector(target -> null)
                .executor(executor)
                .intercept(silenceDetector)
                .idleTimeout(30, TimeUnit.DAYS)
                .flowControlWindow(NodeService.WINDOW_BYTES)
                .maxInboundMessageSize(NodeService.MESSAGE_BYTES_MAX)
                .disableRetry()
                .build();
        return new Link(address, channel, silenceDetector);
    }

    /**
     * Returns the channel to a member, and opens it if necessary.
     *
     * @throws RegistryException NO_LEADER if the member's address is not known; nothing was sent
     */
    ManagedChannel channelTo(NodeId member) {
        String address = directory
                .nodeAddress(member)
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.NO_LEADER,
                        "the address of member " + member + " is not known to this node",
                        "Retry in a moment."));
        Link link = links.compute(member, (node, existingLink) -> {
            if (existingLink != null && existingLink.address().equals(address)) {
                return existingLink;
            }
            if (existingLink != null) {
                existingLink.channel().shutdown();
            }
            return connect(node, address);
        });
        return link.channel();
    }

    @Override
    public <Q, R> CompletableFuture<R> call(NodeId member, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        CallOptions options = request instanceof ForwardBatchRequest ? BATCH_OPTIONS : CallOptions.DEFAULT;
        try {
            return UnaryCalls.call(
                    member,
                    channelTo(member),
                    method,
                    request,
                    options.withDeadlineAfter(Math.max(1, timeoutMs), TimeUnit.MILLISECONDS));
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Closes the connection to the node; a new one is opened when needed. Calls in progress fail. */
    public void disconnect(NodeId member) {
        Link link = links.remove(member);
        if (link != null) {
            link.channel().shutdownNow();
        }
    }

    /** Makes later calls use new connections, which present this node's current certificate. Calls in progress go on. */
    public void renewConnections() {
        links.values().forEach(link -> link.channel().enterIdle());
    }

    private void check() {
        try {
            checkAll();
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to check the connections to the other members; will retry. A dead connection"
                            + " may be replaced late meanwhile. If this repeats, report it as a bug",
                    e);
        }
    }

    private void checkAll() {
        for (Map.Entry<NodeId, Link> entry : links.entrySet()) {
            NodeId member = entry.getKey();
            Link link = entry.getValue();
            if (directory.find(member).isEmpty()) {
                links.remove(member, link);
                link.channel().shutdown();
                continue;
            }
            boolean connectIfIdle = true;
            ConnectivityState state = link.channel().getState(connectIfIdle);
            if (state == ConnectivityState.TRANSIENT_FAILURE) {
                link.channel().resetConnectBackoff();
            }
            // The number of consecutive checks, including this one, during which nothing has arrived from the member.
            int silentChecks = link.silenceDetector().countCheck();
            if (silentChecks >= (link.silenceDetector().hasReceived() ? CHECKS_BEFORE_CLOSING : CHECKS_FOR_HANDSHAKE)) {
                // Also replace a connection that is still being opened: the kernel backs off between its retries, so a
                // fresh attempt succeeds sooner once the member is reachable.
                links.computeIfPresent(
                        member,
                        (key, existingLink) -> existingLink == link ? connect(member, link.address()) : existingLink);
                link.channel().shutdownNow();
                onSilence.accept(member);
            } else if (silentChecks % CHECKS_BEFORE_PING == 0 && state == ConnectivityState.READY) {
                ping(member, link.channel());
            }
        }
    }

    /** Sends a cheap request. Any response counts as a sign of life. */
    private static void ping(NodeId member, ManagedChannel channel) {
        var unused = UnaryCalls.call(
                member,
                channel,
                NodeServiceGrpc.getCurrentTermMethod(),
                CurrentTermRequest.getDefaultInstance(),
                CallOptions.DEFAULT.withDeadlineAfter(
                        CHECKS_BEFORE_CLOSING * CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        checker.close();
        links.values().forEach(link -> link.channel().shutdownNow());
    }
}
