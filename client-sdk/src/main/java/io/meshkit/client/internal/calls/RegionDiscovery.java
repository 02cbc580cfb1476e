package io.meshkit.client.internal.calls;

import io.meshkit.v1.ListRegionsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Discovers the registry's current nodes and its primary region (the one that accepts writes) by polling
 * {@code ListRegions} in the background, and passes the results to {@link RegionSelector}. The "home" region is the one that
 * the client was configured with.
 *
 * <p>While the client is in use, it occasionally polls the region that serves the client's reads. While calls fail or
 * hang, it polls all regions frequently, because a failed region cannot name its successor. Thread-safe; all decisions
 * run on the client's timer thread.
 */
public final class RegionDiscovery {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** The delay before the first poll, so that a program that makes only one call never polls. */
    private static final long INITIAL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The interval for a quorum without replication, and for a node that rejects the credential. */
    private static final long SLOW_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long POLL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long reads wait for their unresponsive region before moving to the primary. Longer than an election. */
    private static final long REGION_DOWN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A call or a watch that is in progress. */
    public interface ActiveCall {
        /**
         * Makes the call leave its current region if it should use another one. Returns true if a response is overdue.
         */
        boolean checkRegion(long nowNanos);
    }

    /** The polling state of one region. */
    private static final class PollState {
        /** The round-robin index of the next node to poll. */
        int nextNodeIndex;

        boolean unresponsive;
        long unresponsiveSinceNanos;

        /** Nodes that recently rejected the credential. */
        final Set<NodeChannel> rejectingNodes = new HashSet<>();
    }

    private final CallContext context;
    private final Set<ActiveCall> activeCalls = ConcurrentHashMap.newKeySet();
    private final Map<NodeRouter, PollState> pollStates = new HashMap<>();
    private final AtomicBoolean answeredOnce = new AtomicBoolean();
    private final AtomicBoolean pollingStarted = new AtomicBoolean();
    private final AtomicBoolean usedSinceLastPoll = new AtomicBoolean();
    private final AtomicBoolean failureReported = new AtomicBoolean();
    /** The node that responded last, which is polled first because a connection to it exists. */
    private volatile @Nullable NodeChannel lastRespondingNode;

    private boolean ticking;
    private long lastPollNanos;

    public RegionDiscovery(CallContext context) {
        this.context = context;
    }

    public void add(ActiveCall call) {
        if (context.regions().isDiscoveryEnabled()) {
            activeCalls.add(call);
        }
    }

    public void remove(ActiveCall call) {
        activeCalls.remove(call);
    }

    /** Records a response. Polling starts at once after a second response, or if a long-lived watch opened. */
    void recordResponse(NodeChannel node, boolean longLived) {
        lastRespondingNode = node;
        usedSinceLastPoll.set(true);
        if (pollingStarted.get() || !context.regions().isDiscoveryEnabled()) {
            return;
        }
        boolean isFirstResponse = !answeredOnce.getAndSet(true);
        context.schedule(this::begin, isFirstResponse && !longLived ? INITIAL_DELAY_NANOS : 0);
    }

    /** Records that a region did not respond or cannot serve, which triggers polling of all regions. */
    void reportFailure() {
        failureReported.set(true);
    }

    private void begin() {
        if (!pollingStarted.getAndSet(true)) {
            awaitReplication(POLL_TIMEOUT_NANOS);
            startTicking();
        }
    }

    /** Polls the home region at growing intervals until it reports that replication is set up. */
    private void awaitReplication(long pauseNanos) {
        if (ticking) {
            return;
        }
        NodeRouter home = context.regions().home();
        if (isInUse() || pollState(home).unresponsive) {
            poll(home);
        }
        context.schedule(() -> awaitReplication(Math.min(4 * pauseNanos, SLOW_INTERVAL_NANOS)), pauseNanos);
    }

    /**
     * Records that a region has rejected a call and named the primary region, which shows that replication is set up.
     */
    void recordRedirect() {
        if (pollingStarted.get()) {
            context.schedule(this::startTicking, 0);
        }
    }

    /** Starts the periodic checks of {@link #tick}, once a primary region is known. */
    private void startTicking() {
        if (!ticking && context.regions().isPrimaryKnown()) {
            ticking = true;
            context.schedule(this::tick, TICK_NANOS);
        }
    }

    private boolean isInUse() {
        return usedSinceLastPoll.getAndSet(false) || !activeCalls.isEmpty();
    }

    private void tick() {
        context.schedule(this::tick, TICK_NANOS);
        RegionSelector regions = context.regions();
        NodeRouter readRegion = regions.routerFor(RegionTarget.ANY);
        long now = context.nanoTime();
        boolean callsStalled =
                failureReported.getAndSet(false) || (pollState(readRegion).unresponsive && !activeCalls.isEmpty());
        for (ActiveCall call : activeCalls) {
            callsStalled |= call.checkRegion(now);
        }
        if (callsStalled) {
            regions.allRouters().forEach(this::poll);
        } else if (now - lastPollNanos >= INTERVAL_NANOS && isInUse()) {
            poll(readRegion);
        }
    }

    private PollState pollState(NodeRouter region) {
        return pollStates.computeIfAbsent(region, unusedKey -> new PollState());
    }

    private void poll(NodeRouter region) {
        PollState pollState = pollState(region);
        long now = context.nanoTime();
        List<NodeChannel> nodes = new ArrayList<>(region.nodes());
        nodes.removeAll(pollState.rejectingNodes);
        if (nodes.isEmpty()) {
            return;
        }
        lastPollNanos = now;
        NodeChannel connectedNode = lastRespondingNode;
        // Unless a node has just responded, rotate through them, because one may hang or have outdated information.
        NodeChannel node = connectedNode != null && nodes.contains(connectedNode)
                ? connectedNode
                : nodes.get(Math.floorMod(pollState.nextNodeIndex++, nodes.size()));
        lastRespondingNode = null;
        ListRegionsCall.send(
                context,
                node,
                POLL_TIMEOUT_NANOS,
                response -> onResponse(region, response),
                failure -> onFailure(region, node, failure, now));
    }

    private void onResponse(NodeRouter region, ListRegionsResponse response) {
        RegionSelector regions = context.regions();
        pollState(region).unresponsive = false;
        regions.update(region, response);
        startTicking();
        PollState readRegionState = pollState(regions.routerFor(RegionTarget.ANY));
        boolean readRegionDown = readRegionState.unresponsive
                && context.nanoTime() - readRegionState.unresponsiveSinceNanos >= REGION_DOWN_TIMEOUT_NANOS;
        // Reads move to the primary only once it has responded itself, so poll it if they have to move.
        if (region != regions.primary()) {
            if (regions.readsMustMove()) {
                poll(regions.primary());
            }
        } else if (regions.readsMustMove() || readRegionDown) {
            regions.moveReadsTo(region);
        }
    }

    private void onFailure(NodeRouter region, NodeChannel node, Failures.Failure failure, long sentNanos) {
        PollState pollState = pollState(region);
        if (failure.isCredentialError()) {
            pollState.rejectingNodes.add(node);
            context.schedule(() -> pollState.rejectingNodes.remove(node), SLOW_INTERVAL_NANOS);
            pollState.unresponsive = false;
        } else if (!pollState.unresponsive) {
            pollState.unresponsive = true;
            pollState.unresponsiveSinceNanos = sentNanos;
        }
    }
}
