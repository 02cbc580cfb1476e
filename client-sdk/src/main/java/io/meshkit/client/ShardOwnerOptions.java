package io.meshkit.client;

import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/** How a process owns shards. Immutable; each {@code with} method returns a changed copy. */
public final class ShardOwnerOptions {
    /** The label that names the namespace on a peer that a shard owner registers. Credentials are limited by it. */
    public static final String NAMESPACE_LABEL = "meshkit.io/namespace";

    /** A node id of its own, a lease of 10 s, 30 s to hand over. */
    public static final ShardOwnerOptions DEFAULT = new ShardOwnerOptions(
            Worker.getDefaultInstance(),
            Peer.newBuilder().setRole("worker").build(),
            Duration.ofSeconds(10),
            Duration.ofSeconds(30),
            state -> {});

    private final Worker worker;
    private final Peer peer;
    private final Duration leaseTtl;
    private final Duration closeWithin;
    private final Consumer<ShardOwner.State> stateListener;

    private ShardOwnerOptions(
            Worker worker,
            Peer peer,
            Duration leaseTtl,
            Duration closeWithin,
            Consumer<ShardOwner.State> stateListener) {
        this.worker = worker;
        this.peer = peer;
        this.leaseTtl = leaseTtl;
        this.closeWithin = closeWithin;
        this.stateListener = stateListener;
    }

    private ShardOwnerOptions with(Worker.Builder changed) {
        return new ShardOwnerOptions(changed.build(), peer, leaseTtl, closeWithin, stateListener);
    }

    private ShardOwnerOptions with(Peer.Builder changed) {
        return new ShardOwnerOptions(worker, changed.build(), leaseTtl, closeWithin, stateListener);
    }

    /**
     * The peer id under which the process owns shards. A process that is started again under the same id goes on with the same
     * shards, if it is back in time. Default: that of the client's one {@link ServiceRegistration}; else the host's name and
     * something random.
     */
    public ShardOwnerOptions withNodeId(String nodeId) {
        return with(worker.toBuilder().setNodeId(nodeId));
    }

    /**
     * Sets how long after the last keep-alive the shards go to other workers, 1 s – 1 day. The process stops working on
     * them when two thirds of that time have passed.
     */
    public ShardOwnerOptions withLeaseTtl(Duration leaseTtl) {
        return new ShardOwnerOptions(worker, peer, leaseTtl, closeWithin, stateListener);
    }

    /** Its share in relation to the others', 0.001 – 1000. Default: 1. */
    public ShardOwnerOptions withWeight(double weight) {
        return with(worker.toBuilder().setWeight(weight));
    }

    /** The sum of the capacity hints that it can take, a shard without one counting 1. Default: 0, no limit. */
    public ShardOwnerOptions withCapacity(double capacity) {
        return with(worker.toBuilder().setCapacity(capacity));
    }

    /** Adds a label to the worker, and to the peer that it registers. */
    public ShardOwnerOptions withLabel(String key, String value) {
        return new ShardOwnerOptions(
                worker.toBuilder()
                        .setMeta(RecordMeta.newBuilder(worker.getMeta()).putLabels(key, value))
                        .build(),
                peer.toBuilder()
                        .setMeta(RecordMeta.newBuilder(peer.getMeta()).putLabels(key, value))
                        .build(),
                leaseTtl,
                closeWithin,
                stateListener);
    }

    /**
     * Sets the region of the peer that the worker registers. It registers none if the application has a
     * {@link ServiceRegistration}.
     */
    public ShardOwnerOptions withRegion(String region) {
        return with(peer.toBuilder().setRegion(region));
    }

    /** As {@link #withRegion}: shards are spread over zones. */
    public ShardOwnerOptions withZone(String zone) {
        return with(peer.toBuilder().setZone(zone));
    }

    /**
     * As {@link #withRegion}: where {@link MeshKitClient#route} sends those who look for a shard's owner.
     *
     * @param transport grpc, http2, http3, http, https or tcp
     * @param address   host:port
     */
    public ShardOwnerOptions withEndpoint(String transport, String address) {
        return with(peer.toBuilder()
                .addEndpoints(PeerEndpoint.newBuilder().setTransport(transport).setAddress(address)));
    }

    /**
     * How long {@link ShardOwner#close} takes at most, > 0. For half of it the worker serves on, until others have taken over;
     * then it stops.
     */
    public ShardOwnerOptions withCloseWithin(Duration closeWithin) {
        if (closeWithin.isZero() || closeWithin.isNegative()) {
            throw new IllegalArgumentException("closeWithin must be positive: " + closeWithin);
        }
        return new ShardOwnerOptions(worker, peer, leaseTtl, closeWithin, stateListener);
    }

    /** The listener gets each new {@link ShardOwner#state}, in order, on a thread where it may block. */
    public ShardOwnerOptions withStateListener(Consumer<ShardOwner.State> listener) {
        return new ShardOwnerOptions(worker, peer, leaseTtl, closeWithin, Objects.requireNonNull(listener));
    }

    Consumer<ShardOwner.State> stateListener() {
        return stateListener;
    }

    /** Without a namespace. */
    Worker worker() {
        return worker;
    }

    /** Without an id. */
    Peer peer() {
        return peer;
    }

    Duration leaseTtl() {
        return leaseTtl;
    }

    Duration closeWithin() {
        return closeWithin;
    }
}
