package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.TaskArguments;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The options of a {@link ShardOwner}, the worker that processes the shards (units of work) that the registry assigns
 * to this process. {@link MeshKitClient#own} starts one. The options cover its identity, lease, share of the load and
 * time limits. A worker belongs to a peer, the registry's record of a service instance, and registers that peer
 * itself unless the application has a {@link ServiceRegistration}. Immutable; each {@code with} method returns a
 * modified copy.
 */
public final class ShardOwnerOptions {
    /**
     * The label that a worker puts on the peer that it registers, with its namespace as the value. Role bindings can
     * select peers by it.
     */
    public static final String NAMESPACE_LABEL = "meshkit.io/namespace";

    /** The default node id, a lease of 10 s, and 30 s for the handover on close. */
    public static final ShardOwnerOptions DEFAULT = new ShardOwnerOptions(
            Worker.getDefaultInstance(),
            Peer.newBuilder().setRole("worker").build(),
            new Times(
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(30),
                    Duration.ofMinutes(5),
                    Duration.ZERO),
            state -> {});

    private static final double WEIGHT_MIN = 0.001;
    private static final double WEIGHT_MAX = 1_000;
    private static final Duration RESTART_WINDOW_MAX = Duration.ofMinutes(10);

    /** A longer timeout never ends either, and would overflow in nanoseconds. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    private final Worker worker;
    private final Peer peer;
    private final Times times;
    private final Consumer<ShardOwner.State> stateListener;

    private record Times(
            Duration leaseTtl,
            Duration closeWithin,
            Duration startTimeout,
            Duration prepareTimeout,
            Duration restartWindow) {}

    private ShardOwnerOptions(Worker worker, Peer peer, Times times, Consumer<ShardOwner.State> stateListener) {
        this.worker = worker;
        this.peer = peer;
        this.times = times;
        this.stateListener = stateListener;
    }

    private ShardOwnerOptions copyWith(Worker.Builder builder) {
        return new ShardOwnerOptions(builder.build(), peer, times, stateListener);
    }

    private ShardOwnerOptions copyWith(Times newTimes) {
        return new ShardOwnerOptions(worker, peer, newTimes, stateListener);
    }

    private ShardOwnerOptions copyWith(Peer.Builder builder) {
        return new ShardOwnerOptions(worker, builder.build(), times, stateListener);
    }

    /**
     * Sets the peer id under which the process owns shards. If the process dies, one that starts with the same id
     * before the lease expires gets its shards back; for a planned restart, see {@link #withRestartWindow}. The default is the id of the client's only {@link ServiceRegistration}, or else the host name with a
     * random suffix.
     */
    public ShardOwnerOptions withNodeId(String nodeId) {
        return copyWith(worker.toBuilder().setNodeId(nodeId));
    }

    /**
     * Sets how long after the last keep-alive the shards go to other workers, 1 s – 1 day. The process stops working on
     * them when two thirds of that time have passed.
     */
    public ShardOwnerOptions withLeaseTtl(Duration leaseTtl) {
        return copyWith(new Times(leaseTtl, closeWithin(), startTimeout(), prepareTimeout(), restartWindow()));
    }

    /** Sets the worker's share of the load relative to other workers, from 0.001 to 1000. Default: 1. */
    public ShardOwnerOptions withWeight(double weight) {
        return copyWith(worker.toBuilder().setWeight(weight));
    }

    /** Sets the maximum sum of its shards' capacity hints, where a missing hint counts as 1. Default: 0, no limit. */
    public ShardOwnerOptions withCapacity(double capacity) {
        return copyWith(worker.toBuilder().setCapacity(capacity));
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
                times,
                stateListener);
    }

    /**
     * Sets the region of the peer that the worker registers. Has no effect if the application has a
     * {@link ServiceRegistration}, whose peer is used instead.
     */
    public ShardOwnerOptions withRegion(String region) {
        return copyWith(peer.toBuilder().setRegion(region));
    }

    /** Sets the zone of the peer that the worker registers; see {@link #withRegion}. A namespace with fewer shards than workers spreads them across the zones. */
    public ShardOwnerOptions withZone(String zone) {
        return copyWith(peer.toBuilder().setZone(zone));
    }

    /**
     * Adds an endpoint to the peer that the worker registers; see {@link #withRegion}. {@link MeshKitClient#route}
     * returns it for this worker's shards.
     *
     * @param transport grpc, http2, http3, http, https or tcp
     * @param address host:port
     */
    public ShardOwnerOptions withEndpoint(String transport, String address) {
        return copyWith(peer.toBuilder()
                .addEndpoints(PeerEndpoint.newBuilder().setTransport(transport).setAddress(address)));
    }

    /**
     * Sets the positive time limit of {@link ShardOwner#close}. For the first half, the worker keeps serving each shard
     * until another worker takes over; then it releases the rest. It waits for two thirds if a new owner is about to claim one.
     */
    public ShardOwnerOptions withCloseWithin(Duration closeWithin) {
        requirePositive("closeWithin", closeWithin);
        return copyWith(new Times(leaseTtl(), closeWithin, startTimeout(), prepareTimeout(), restartWindow()));
    }

    /**
     * Sets how long {@link ShardHandler#acquired} may take before the start counts as failed, and the shard can move to
     * another worker. The limit grows to twice the longest start that has succeeded in this process. Default: 30 s.
     */
    public ShardOwnerOptions withStartTimeout(Duration startTimeout) {
        requirePositive("startTimeout", startTimeout);
        return copyWith(new Times(leaseTtl(), closeWithin(), startTimeout, prepareTimeout(), restartWindow()));
    }

    /** Sets how long {@link ShardHandler#prepare} may take before the start counts as failed. Default: 5 minutes. */
    public ShardOwnerOptions withPrepareTimeout(Duration prepareTimeout) {
        requirePositive("prepareTimeout", prepareTimeout);
        return copyWith(new Times(leaseTtl(), closeWithin(), startTimeout(), prepareTimeout, restartWindow()));
    }

    /**
     * Sets how long the shards wait for the next process with the same {@linkplain #withNodeId node id} after this one
     * has closed, at most 10 minutes. Nobody serves them meanwhile, but a rolling restart moves none of them. Default:
     * zero, which hands them over to other workers.
     */
    public ShardOwnerOptions withRestartWindow(Duration restartWindow) {
        if (restartWindow.isNegative() || restartWindow.compareTo(RESTART_WINDOW_MAX) > 0) {
            throw new IllegalArgumentException("restartWindow must be between 0 and 10 minutes: " + restartWindow);
        }
        return copyWith(new Times(leaseTtl(), closeWithin(), startTimeout(), prepareTimeout(), restartWindow));
    }

    private static void requirePositive(String name, Duration duration) {
        if (duration.isZero() || duration.isNegative()) {
            throw new IllegalArgumentException(name + " must be positive: " + duration);
        }
    }

    /** Sets a listener that receives each new {@link ShardOwner#state}, in order. It may block. */
    public ShardOwnerOptions withStateListener(Consumer<ShardOwner.State> listener) {
        return new ShardOwnerOptions(worker, peer, times, Objects.requireNonNull(listener));
    }

    /** Throws INVALID_REQUEST if an option is outside the range that its method documents. */
    void validate() {
        if (!worker.getNodeId().isEmpty()) {
            TaskArguments.requireId("node id", worker.getNodeId());
        }
        TaskArguments.requireTtl(leaseTtl());
        if (!restartWindow().isZero() && worker.getNodeId().isEmpty()) {
            throw RegistryException.invalid(
                    "the worker has a restart window, but no node id",
                    "Call withNodeId() with an id that the next process will have too, such as the name of a"
                            + " StatefulSet's pod.");
        }
        double weight = worker.getWeight();
        boolean isWeightValid = weight == 0 || (weight >= WEIGHT_MIN && weight <= WEIGHT_MAX);
        if (!isWeightValid) {
            throw RegistryException.invalid(
                    "the worker weight " + weight + " is out of range", "Use a weight from 0.001 to 1000.");
        }
        if (!Double.isFinite(worker.getCapacity()) || worker.getCapacity() < 0) {
            throw RegistryException.invalid(
                    "the worker capacity " + worker.getCapacity() + " is out of range",
                    "Use a positive number, or 0 for no limit.");
        }
    }

    Consumer<ShardOwner.State> stateListener() {
        return stateListener;
    }

    /** Returns the worker record, without a namespace. */
    Worker worker() {
        return worker;
    }

    /** Returns the peer record, without an id. */
    Peer peer() {
        return peer;
    }

    Duration leaseTtl() {
        return times.leaseTtl();
    }

    Duration closeWithin() {
        return times.closeWithin();
    }

    Duration startTimeout() {
        return limited(times.startTimeout());
    }

    Duration prepareTimeout() {
        return limited(times.prepareTimeout());
    }

    private static Duration limited(Duration timeout) {
        return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout;
    }

    Duration restartWindow() {
        return times.restartWindow();
    }
}
