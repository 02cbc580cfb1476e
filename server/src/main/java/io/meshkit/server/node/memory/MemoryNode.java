package io.meshkit.server.node.memory;

import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateReset;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.memory.MemoryReplica;
import io.meshkit.server.node.AppliedEntries;
import io.meshkit.server.node.ClientApiWiring;
import io.meshkit.server.node.ClientState;
import io.meshkit.server.node.NodeContext;
import io.meshkit.server.node.NodeServices;
import io.meshkit.server.node.RegistryState;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.observe.EntryMetrics;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.ShutdownStack;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreView;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The single-node, in-memory registry that application tests run against. It serves the same client API
 * ({@link ClientApiWiring}) as a real node, on a replica without Raft or disk, and lets tests reset its state and advance
 * its clock. Clients may call it concurrently, but its own methods are not thread-safe.
 */
public final class MemoryNode implements AutoCloseable {

    private static final MemberCalls NO_MEMBERS = new MemberCalls() {
        @Override
        public <Q, R> CompletableFuture<R> call(
                NodeId member, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
            return CompletableFuture.failedFuture(RegistryException.of(
                    ErrorCode.NO_LEADER,
                    member + " cannot be reached, because an in-memory registry has only one node",
                    "Use a quorum of several nodes for this operation. To start one locally, run: omnirelay"
                            + " quorum up"));
        }
    };
    private static final long READY_TIMEOUT_NANOS = Duration.ofSeconds(100).toNanos();

    private final ShutdownStack shutdownStack;
    private final AdjustableClock clock;
    private final MemoryReplica replica;
    private final ClientState clientState;
    private final NodeServices nodeServices;

    private MemoryNode(
            ShutdownStack shutdownStack,
            AdjustableClock clock,
            MemoryReplica replica,
            ClientState clientState,
            NodeServices nodeServices) {
        this.shutdownStack = shutdownStack;
        this.clock = clock;
        this.replica = replica;
        this.clientState = clientState;
        this.nodeServices = nodeServices;
    }

    /**
     * Starts the node, and waits until it is ready.
     *
     * @param store may hold the state of an earlier node; the caller closes it
     * @param clock the registry's clock, which {@link #advance} moves
     * @throws StartupException if a port is taken, or the node does not become ready
     */
    public static MemoryNode start(ServerConfig config, String version, OrderedStore store, AdjustableClock clock)
            throws ConfigException, StartupException {
        ShutdownStack shutdownStack = new ShutdownStack();
        try {
            MemoryNode node = start(config, version, store, clock, shutdownStack);
            node.awaitReady();
            return node;
        } catch (IOException | IllegalArgumentException e) {
            shutdownStack.close();
            throw new StartupException(
                    "the in-memory registry cannot start: " + FileErrors.describe(e),
                    e instanceof IllegalArgumentException
                            ? "Correct the registry's settings."
                            : "Check that its ports are free, and that it can access its files.",
                    e);
        } catch (ConfigException | StartupException | RuntimeException e) {
            shutdownStack.close();
            throw e;
        }
    }

    private static MemoryNode start(
            ServerConfig config, String version, OrderedStore store, AdjustableClock clock, ShutdownStack shutdownStack)
            throws ConfigException, IOException {
        NodeContext node =
                NodeContext.open(new ReloadableConfig(config), version, CheckedClock.trusting(clock), shutdownStack);
        SecretFiles.createDirectories(config.dataDirectory());
        AppliedEntries entries = new AppliedEntries(
                new EntryMetrics(node.metrics()), node.tracing().applyListener());
        MemoryReplica replica = shutdownStack.add(
                "replica",
                new MemoryReplica(
                        QuorumMembers.toMember(config.self()),
                        RaftLimits.defaults(),
                        store,
                        () -> node.tracing().wrap(RegistryState.replicated()),
                        entries,
                        FatalHandler.HALT,
                        clock::millis));
        MemberDirectory directory = new MemberDirectory(config);
        directory.attach(replica);
        ClientState clientState = ClientState.create(node, replica, entries);
        // There are no other members to call, and Optional::empty reports no replica problem.
        NodeServices nodeServices = NodeServices.create(
                replica, node, clientState, directory, NO_MEMBERS, node.diskGate(), Optional::empty);
        ClientApiWiring.start(
                node,
                clientState,
                nodeServices,
                NO_MEMBERS,
                Reloader.none(node.liveConfig(), clock),
                FatalHandler.HALT,
                Map::of);
        return new MemoryNode(shutdownStack, clock, replica, clientState, nodeServices);
    }

    private void awaitReady() throws StartupException {
        long start = System.nanoTime();
        while (!nodeServices.readiness().isReady()) {
            if (System.nanoTime() - start > READY_TIMEOUT_NANOS) {
                throw new StartupException(
                        "the in-memory registry did not become ready in time", "See its log for the cause.");
            }
            try {
                Thread.sleep(1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartupException(
                        "interrupted while waiting for the in-memory registry to start", "Start it again.", e);
            }
        }
    }

    /** Restores a saved state. Clients' watches have to start again. */
    public void reset(StoreView savedState) {
        replica.replace(currentState -> StateReset.resetTo(savedState, currentState));
    }

    /** Advances the clock, and returns once the leases that became due have been expired. */
    public void advance(Duration time) {
        // Make the lease manager (lessor) load its leases before the clock moves. A lease loaded afterwards would get
        // its whole TTL again.
        clientState.lessor().tick();
        clock.advance(time);
        clientState.lessor().tickAndAwait();
    }

    @Override
    public void close() {
        shutdownStack.close();
    }
}
