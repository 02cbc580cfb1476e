package io.meshkit.server.leader.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.Reply;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ExchangeRegionStateRequest;
import io.meshkit.v1.ExchangeRegionStateResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's connection to one other region, which is a separate Raft cluster in cross-region replication. Its thread
 * exchanges replication state with that region every second, and caches the result, from which the node learns about
 * failovers and lag. A region's sequence number counts the replicated changes that it has applied. Any thread may read
 * the result.
 */
final class RegionLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegionLink.class);
    private static final long POLL_MS = 1_000;
    /** The polling interval while writes are paused for a failover. */
    private static final long FAILOVER_POLL_MS = 20;

    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(3);
    /** Longer, because the first exchange loads TLS and connects. */
    private static final Duration FIRST_EXCHANGE_TIMEOUT = Duration.ofSeconds(6);
    /**
     * How long a poll counts as recent. It is longer than two exchanges, so it lapses only if this process was
     * suspended.
     */
    private static final long FRESHNESS_MS = 10_000;

    private static final long REFRESH_TIMEOUT_MS = 1_500;
    private static final long UNREACHABLE_REFRESH_TIMEOUT_MS = 300;

    private final RegionView regions;
    private final Region region;
    private final Thread thread;
    private final Semaphore pollSignal = new Semaphore(0);
    /** Completes when the next poll that has not started yet has finished. */
    private final AtomicReference<CompletableFuture<Void>> nextRound = new AtomicReference<>(new CompletableFuture<>());

    private @Nullable MeshKitClient client;
    private volatile boolean closed;
    private volatile Deadline freshUntil;
    private volatile PollResult lastResult;

    /**
     * The result of the latest exchange.
     *
     * @param status the other region's state, and its lag behind this one
     * @param ownSequence this region's sequence number at the time of the exchange
     * @param ownLagMs this region's lag behind the other at that sequence number, as the other region reported it
     * @param atNanos the time of the last successful exchange
     */
    record PollResult(RegionStatus status, long ownSequence, long ownLagMs, long atNanos) {
        long ageMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
        }

        PollResult unreachable(String problem, boolean accessDenied) {
            return new PollResult(
                    status.toBuilder()
                            .setReachable(false)
                            .setProblem(problem)
                            .setRefuses(accessDenied)
                            .build(),
                    ownSequence,
                    ownLagMs,
                    atNanos);
        }
    }

    /**
     * Creates a link that is not started yet.
     *
     * @param isNew whether the region was just added; it cannot have been promoted, so it counts as recently polled
     */
    RegionLink(RegionView regions, Region region, boolean isNew) {
        this.regions = regions;
        this.region = region;
        this.freshUntil = Deadline.inMs(isNew ? FRESHNESS_MS : 0);
        this.lastResult = new PollResult(
                RegionStatus.newBuilder()
                        .setRegion(region.getName())
                        .setProblem("no answer yet")
                        .build(),
                0,
                0,
                System.nanoTime());
        this.thread =
                Thread.ofPlatform().name("link-" + region.getName()).daemon().unstarted(this::run);
    }

    RegionLink start() {
        thread.start();
        return this;
    }

    Region region() {
        return region;
    }

    PollResult lastResult() {
        return lastResult;
    }

    /**
     * Returns true if the region was polled recently, whether or not it responded. A primary must have polled all other
     * regions recently to be sure that none of them was promoted.
     */
    boolean wasPolledRecently() {
        return !freshUntil.passed();
    }

    /**
     * Records the state that the other region sent when it called this node. If this node cannot reach that region, the
     * state still shows how many changes a forced promotion would lose.
     */
    void onReported(RegionState state) {
        PollResult previousResult = lastResult;
        if (!previousResult.status().getReachable()
                && state.getPosition().getSequence()
                        > previousResult.status().getState().getPosition().getSequence()) {
            lastResult = new PollResult(
                    previousResult.status().toBuilder().setState(state).build(),
                    previousResult.ownSequence(),
                    previousResult.ownLagMs(),
                    previousResult.atNanos());
        }
    }

    void pollNow() {
        pollSignal.release();
    }

    /** Polls now, and returns the result. A region that takes too long counts as unreachable. */
    CompletableFuture<PollResult> refresh() {
        PollResult previousResult = lastResult;
        boolean reachable = previousResult.status().getReachable();
        CompletableFuture<PollResult> next =
                Objects.requireNonNull(nextRound.get()).thenApply(done -> lastResult);
        pollNow();
        return next.completeOnTimeout(
                reachable
                        ? previousResult.unreachable("no answer within " + REFRESH_TIMEOUT_MS + " ms", false)
                        : previousResult,
                reachable ? REFRESH_TIMEOUT_MS : UNREACHABLE_REFRESH_TIMEOUT_MS,
                TimeUnit.MILLISECONDS);
    }

    synchronized MeshKitClient client() {
        if (closed) {
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    "the connection to region " + region.getName() + " is closed",
                    "Retry in a moment.");
        }
        if (client == null) {
            client = regions.identity().connect(region);
        }
        return client;
    }

    ExchangeRegionStateResponse exchange(RegionState localState) {
        return exchange(localState, EXCHANGE_TIMEOUT).response();
    }

    private Reply<ExchangeRegionStateResponse> exchange(RegionState localState, Duration timeout) {
        Reply<ExchangeRegionStateResponse> reply = client().exchange(
                        ReplicationServiceGrpc.getExchangeRegionStateMethod(),
                        ExchangeRegionStateRequest.newBuilder()
                                .setOwn(localState)
                                .build(),
                        CallSettings.DEFAULT.withDeadline(timeout));
        RegionState state = reply.response().getState();
        if (!state.getQuorumId().equals(region.getQuorumId())) {
            throw RegistryException.precondition(
                    "expected quorum " + region.getQuorumId() + " at the address of region " + region.getName()
                            + ", but found quorum " + state.getQuorumId(),
                    "To correct the region's node addresses, run in the primary region: omnirelay mesh replication add"
                            + " REGION --from-context FILE");
        }
        if (!state.getReplication().getId().equals(localState.getReplication().getId())) {
            throw RegistryException.precondition(
                    "region " + region.getName() + " reports that it is not set up to replicate with this region",
                    "In the primary region, add it again with omnirelay mesh replication add REGION --from-context"
                            + " FILE, or remove it with omnirelay mesh replication remove REGION.");
        }
        return reply;
    }

    private void run() {
        Duration timeout = FIRST_EXCHANGE_TIMEOUT;
        while (!closed) {
            pollSignal.drainPermits();
            CompletableFuture<Void> round = nextRound.getAndSet(new CompletableFuture<>());
            Deadline freshnessDeadline = Deadline.inMs(FRESHNESS_MS);
            Deadline nextPollTime = Deadline.inMs(POLL_MS);
            poll(timeout);
            timeout = EXCHANGE_TIMEOUT;
            freshUntil = freshnessDeadline;
            round.complete(null);
            regions.wakeReplicator();
            try {
                boolean unused = pollSignal.tryAcquire(
                        regions.isFailoverWaitingFor(region.getName()) ? FAILOVER_POLL_MS : nextPollTime.remainingMs(),
                        TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void poll(Duration timeout) {
        try {
            RegionState localState = regions.localState();
            Reply<ExchangeRegionStateResponse> reply = exchange(localState, timeout);
            RegionState state = reply.response().getState();
            // Adopt the other region's record of the regions and the primary, if it is newer than any seen so far.
            regions.observe(state.getReplication());
            if (!lastResult.status().getReachable()) {
                LOG.info("Region {} answers", region.getName());
            }
            // withLag() below adds how far the other region is behind this one. The response has the lag in the other
            // direction.
            RegionStatus status = RegionStatus.newBuilder()
                    .setRegion(region.getName())
                    .setState(state)
                    .setReachable(true)
                    .setTransport(reply.negotiated().transport().label())
                    .build();
            lastResult = new PollResult(
                    regions.withLag(status),
                    localState.getPosition().getSequence(),
                    Times.ms(reply.response().getLag()),
                    System.nanoTime());
        } catch (RuntimeException e) {
            if (!closed) {
                recordFailure(e);
            }
        }
    }

    private void recordFailure(RuntimeException e) {
        if (lastResult.status().getReachable()) {
            LOG.warn(
                    "Failed to get the status of region {}: {}. Will retry; replication with it may be interrupted"
                            + " meanwhile. If this persists, run: omnirelay mesh replication status",
                    region.getName(),
                    describe(e));
        }
        ErrorCode code =
                e instanceof RegistryException registryException ? registryException.code() : ErrorCode.INTERNAL;
        lastResult = switch (code) {
            case UNAUTHENTICATED ->
                lastResult.unreachable(
                        "the remote region does not accept this node's replication.certificate,"
                                + " whose CA must be in tls.client.ca there;"
                                + " remote error: " + e.getMessage(),
                        true);
            case FORBIDDEN ->
                lastResult.unreachable(
                        "the remote region denies access:"
                                + " one of the two regions was removed from the replication,"
                                + " or has not been added yet; remote error: "
                                + e.getMessage(),
                        true);
            default -> lastResult.unreachable(describe(e), false);
        };
        if (code == ErrorCode.UNAUTHENTICATED) {
            // Reconnect, so that the next poll presents this node's certificate anew in case it has been renewed.
            client().reconnect();
        }
    }

    /** Formats the failure and its hint as one line, but omits advice on a change, which the reader has not made. */
    static String describe(Throwable failure) {
        if (failure instanceof RegistryException registryException) {
            ErrorDetail detail = registryException.detail();
            boolean hasHint = !detail.getHint().isEmpty() && detail.getApplied() != ErrorDetail.Applied.APPLIED_UNKNOWN;
            return detail.getMessage() + (hasHint ? " (" + detail.getHint() + ")" : "");
        }
        return failure.toString();
    }

    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
        if (client != null) {
            client.close();
        }
    }
}
