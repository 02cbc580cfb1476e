package io.meshkit.jepsen.shards;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.client.SimulatedOwnerContext;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A process with the SDK's real shard owner. Its connection, its peer registration and its threads are simulated. */
final class SimProcess extends SimulatedOwnerContext implements PeerReference {
    private static final Duration PEER_TTL = Duration.ofSeconds(10);
    private static final long NETWORK_DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final VirtualTime time;
    private final SimRegistry registry;
    private final Peer peer;
    private final BooleanSupplier mayBlock;
    private final List<ShardOwner> owners = new ArrayList<>();
    private final List<Consumer<Shard>> watchers = new ArrayList<>();
    private long peerLeaseId;
    private boolean isAlive = true;
    private long pausedUntilNanos;
    private long cutOffUntilNanos;
    private int openOwners;

    /** @param mayBlock false if the application's handler returns at once, and so needs no thread */
    SimProcess(VirtualTime time, SimRegistry registry, Peer peer, BooleanSupplier mayBlock) {
        this.time = time;
        this.registry = registry;
        this.peer = peer;
        this.mayBlock = mayBlock;
        registerPeer();
        renewPeer();
    }

    private void registerPeer() {
        RegisterPeerRequest.Builder request =
                RegisterPeerRequest.newBuilder().setPeer(peer).setLeaseTtl(Durations.fromMillis(PEER_TTL.toMillis()));
        Peer existing = registry.peer(peer.getId());
        if (existing != null) {
            request.getOptionsBuilder().setIfMatch("\"" + existing.getMeta().getModRevision() + "\"");
        }
        peerLeaseId = ((PeerMutationResponse) registry.call(request.build()))
                .getPeer()
                .getLease()
                .getId();
        registry.renew(peerLeaseId);
    }

    private void renewPeer() {
        if (isConnected()) {
            registry.renew(peerLeaseId);
            if (registry.peer(peer.getId()).getStatus() != PeerStatus.PEER_STATUS_ALIVE) {
                registerPeer();
            }
        }
        schedule(this::renewPeer, PEER_TTL.toNanos() / 3);
    }

    void own(String namespace, ShardHandler handler, ShardOwnerOptions options) {
        openOwners++;
        owners.add(own(this, namespace, handler, options.withNodeId(peer.getId())));
    }

    boolean isAlive() {
        return isAlive;
    }

    /** Begins an orderly shutdown, after which the process exits. */
    void stop() {
        owners.forEach(SimulatedOwnerContext::startClosing);
    }

    void kill() {
        isAlive = false;
        registry.watchers.removeAll(watchers);
    }

    /** Stops all threads for a while, as a long garbage collection does. */
    void pause(long ms) {
        pausedUntilNanos = time.nanos() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** Loses requests or their answers for a while. The watches resume afterwards. */
    void cutOff(long ms) {
        cutOffUntilNanos = time.nanos() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private boolean isConnected() {
        return time.nanos() >= cutOffUntilNanos && registry.hasLeader();
    }

    /** Returns true if the process can tell the registry what it does. */
    boolean canReport() {
        return isConnected() && time.nanos() >= pausedUntilNanos;
    }

    /** Blocks the handler that calls it. */
    void sleep(long ms) throws InterruptedException {
        if (ms > 0) {
            time.block(wakeUp -> schedule(wakeUp, TimeUnit.MILLISECONDS.toNanos(ms)));
        }
    }

    private long networkDelayNanos() {
        return time.random.nextLong(NETWORK_DELAY_NANOS_MAX);
    }

    @Override
    @SuppressWarnings("unchecked") // The registry answers each request with its method's response.
    public <Q extends Message, R extends Message> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        boolean isLost = !isConnected();
        if (isLost) {
            RegistryException error = RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "no answer", "Try again.");
            schedule(() -> answer.completeExceptionally(error), Math.min(timeout.toNanos(), ATTEMPT_NANOS));
        }
        // A lost call may still arrive, so that only its answer is lost.
        if (isAlive && (!isLost || (registry.hasLeader() && time.random.nextInt(4) == 0))) {
            CompletableFuture<R> target = isLost ? new CompletableFuture<>() : answer;
            time.afterNanos(networkDelayNanos(), () -> {
                try {
                    R response = (R) registry.call(request);
                    schedule(() -> target.complete(response), networkDelayNanos());
                } catch (RegistryException e) {
                    if (e.code() == ErrorCode.INVALID_REQUEST || e.code() == ErrorCode.PRECONDITION_FAILED) {
                        throw new AssertionError("the SDK has sent a request that the registry refuses: " + request, e);
                    }
                    schedule(() -> target.completeExceptionally(e), networkDelayNanos());
                }
            });
        }
        return answer;
    }

    @Override
    public Runnable watchShards(
            WatchShardsRequest request, InformerHandler<Shard> handler, Supervision supervision, Runnable onRefused) {
        Map<String, Shard> matching = new HashMap<>();
        Queue<Runnable> events = new ArrayDeque<>();
        Consumer<Runnable> deliver = event -> {
            events.add(event);
            schedule(() -> events.remove().run(), Math.max(0, cutOffUntilNanos - time.nanos()) + networkDelayNanos());
        };
        Consumer<Shard> watcher = shard -> {
            if (!shard.getNamespace().equals(request.getNamespace())) {
                return;
            }
            String id = shard.getShardId();
            if (shard.getOwnerNodeId().equals(peer.getId())
                    || (shard.getHolder().getAwaitsClaim()
                            && shard.getHolder().getNodeId().equals(peer.getId()))) {
                Shard before = matching.put(id, shard);
                deliver.accept(
                        before == null ? () -> handler.added(id, shard) : () -> handler.updated(id, before, shard));
            } else if (matching.remove(id) != null) {
                deliver.accept(() -> handler.deleted(id, shard));
            }
        };
        registry.shards(request.getNamespace()).forEach(watcher);
        deliver.accept(() -> handler.synced(0));
        watchers.add(watcher);
        registry.watchers.add(watcher);
        return () -> registry.watchers.remove(watcher);
    }

    @Override
    public boolean schedule(Runnable task, long delayNanos) {
        time.afterNanos(delayNanos, () -> {
            if (time.nanos() < pausedUntilNanos) {
                schedule(task, pausedUntilNanos - time.nanos());
            } else if (isAlive) {
                task.run();
            }
        });
        return true;
    }

    @Override
    public long nanoTime() {
        return time.nanos();
    }

    @Override
    public double random() {
        return time.random.nextDouble();
    }

    @Override
    public Executor callbacks() {
        return task -> schedule(() -> runHandlers(task), 0);
    }

    private void runHandlers(Runnable task) {
        if (mayBlock.getAsBoolean()) {
            time.runBlocking(task);
        } else {
            task.run();
        }
    }

    @Override
    public Executor background() {
        return task -> schedule(task, 0);
    }

    @Override
    public String peerId() {
        return peer.getId();
    }

    @Override
    public void onceRegistered(Runnable task) {
        task.run();
    }

    @Override
    public boolean isReplaced() {
        Peer current = registry.peer(peer.getId());
        return current.getStatus() == PeerStatus.PEER_STATUS_ALIVE
                && current.getLease().getId() != peerLeaseId;
    }

    @Override
    public boolean isRefused() {
        return false;
    }

    @Override
    public void close() {
        if (--openOwners > 0) {
            return;
        }
        if (registry.peer(peer.getId()).getLease().getId() == peerLeaseId) {
            registry.call(LeavePeerRequest.newBuilder()
                    .setId(peer.getId())
                    .setLeaseId(peerLeaseId)
                    .build());
        }
        kill();
    }
}
