package io.meshkit.server.leader.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.domain.Applied;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * This node's view of multi-region replication: its own region's role, the newest replication record (the regions, the
 * primary and the failover epoch) that any region has reported, and a {@link RegionLink} to each other region. It
 * blocks writes while the node cannot be sure that its region is still the primary.
 *
 * <p>Every node polls the other regions, so that a newly elected Raft leader already has their state and open
 * connections. The {@link Replicator}'s thread maintains the links. Thread-safe.
 */
public final class RegionView implements ApplyListener {

    private static final Duration REPORTS_TIMEOUT = Duration.ofSeconds(5);

    private final Replica replica;
    private final String quorumId;
    private final LinkIdentity identity;
    private final InstantSource clock;
    private final Map<String, RegionLink> links = new ConcurrentHashMap<>();
    private final Semaphore changeSignal = new Semaphore(0);
    /**
     * This region's state as of the last change of its role or replication record. Its replication position may be
     * stale.
     */
    private volatile RegionState ownState = RegionState.getDefaultInstance();

    private volatile Topology newestTopology = new Topology(Replication.getDefaultInstance());
    /** Whether this node has caught up with its Raft leader since start-up, so that it knows its region's role. */
    private volatile boolean caughtUp;

    private volatile String feedProblem = "";
    private volatile String credentialProblem = "";
    /** Whether links exist to all regions that were known at start-up. Used only by the replicator thread. */
    private boolean initialLinksOpened;

    public RegionView(Replica replica, String quorumId, LinkIdentity identity, InstantSource clock) {
        this.replica = replica;
        this.quorumId = quorumId;
        this.identity = identity;
        this.clock = clock;
        // A node without replication certificates is in no region, so it need not catch up.
        this.caughtUp = identity.files() == null;
    }

    /** Returns the wall time of this node, in Unix ms. */
    long nowMs() {
        return clock.millis();
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (applied.concernsRegions()) {
            onStateReplaced(index);
        }
    }

    @Override
    public synchronized void onStateReplaced(long index) {
        RegionState previousState = ownState;
        ownState = localState();
        if (!ownState.getReplication().getId().equals(newestTopology.record().getId())) {
            newestTopology = new Topology(ownState.getReplication());
        }
        observe(ownState.getReplication());
        if (previousState.getRole() != ownState.getRole()
                || !previousState.getReplication().equals(ownState.getReplication())) {
            links.values().forEach(RegionLink::pollNow);
        }
        wakeReplicator();
    }

    /**
     * Prevents a primary that was stopped or suspended from accepting writes before it has polled the other regions,
     * one of which may have become the primary.
     *
     * @throws RegistryException NO_QUORUM until it has polled them, or while a newer failover epoch has not yet been
     *     applied here
     */
    public void requireCurrent() {
        RegionState local = ownState;
        if (!caughtUp || (local.getRole() == RegionRole.REGION_ROLE_PRIMARY && !isConfirmedPrimary(local))) {
            throw roleUnknown();
        }
    }

    private boolean isConfirmedPrimary(RegionState local) {
        for (Region region : local.getReplication().getRegionsList()) {
            RegionLink link = links.get(region.getName());
            if (!region.getName().equals(local.getRegion()) && (link == null || !link.wasPolledRecently())) {
                return false;
            }
        }
        return newestTopology.epoch() <= new Topology(local.getReplication()).epoch();
    }

    /**
     * Checks that this region granted the leases.
     *
     * @throws RegistryException if one of the leases belongs, or may belong, to another region
     */
    public void requireLocalLeases(List<Long> leases) {
        requireCurrent();
        if (!ownState.getRegion().isEmpty()) {
            try (StoreSnapshot view = replica.snapshot()) {
                // A new role is visible in the store before the lease manager and this listener have been notified of
                // it.
                if (RegionStates.row(view).getRole() != ownState.getRole()) {
                    throw roleUnknown();
                }
                ErrorDetail refusal = RegionStates.redirectForLeases(view, leases);
                if (refusal != null) {
                    throw new RegistryException(refusal);
                }
            }
        }
    }

    RegionState localState() {
        return replica.read(this::localState);
    }

    RegionState localState(StoreView view) {
        RegionState.Builder local =
                RegionStates.storedStatus(view).setQuorumId(quorumId).setPrincipal(identity.principal());
        String problem = describeProblem(local.getRegion());
        return local.setTrouble(local.getRecovering() ? describeRecovery(local.getRegion(), problem) : problem)
                .build();
    }

    private String describeRecovery(String localRegion, String problem) {
        String waiting = localRegion + " was recovered, and serves no clients until ";
        if (newestTopology.primary().equals(localRegion)) {
            return waiting
                    + "it reaches a new primary. If none has been promoted yet, run in another region: omnirelay"
                    + " mesh clusters promote REGION --force --reason TEXT --ticket TICKET";
        }
        return waiting + "it has copied the primary's records and revocations"
                + (problem.isEmpty()
                        ? ""
                        : "; " + problem
                                + ". If all other regions are lost for good, run: omnirelay mesh replication leave");
    }

    private String describeProblem(String localRegion) {
        Topology topology = newestTopology;
        if (!localRegion.isEmpty()
                && topology.epoch() > 0
                && topology.region(localRegion).isEmpty()) {
            return localRegion + " was removed from the replication. Add it again, or run in that region:"
                    + " omnirelay mesh replication leave";
        }
        RegionLink primary = links.get(topology.primary());
        String problem = primary == null ? "" : primary.lastResult().status().getProblem();
        if (!problem.isEmpty()) {
            return localRegion + " cannot replicate from " + topology.primary() + ": " + problem;
        }
        return feedProblem.isEmpty() ? credentialProblem : feedProblem;
    }

    /** Returns the status with the given region's lag behind this region filled in. */
    RegionStatus withLag(RegionStatus status) {
        if (!RegionStates.hasConsistentCopy(status.getState().getRole())) {
            return status;
        }
        long sequence = status.getState().getPosition().getSequence();
        try (StoreSnapshot view = replica.snapshot()) {
            return status.toBuilder()
                    .setLagRecords(
                            Math.max(0, RegionStates.row(view).getPosition().getSequence() - sequence))
                    .setLag(Times.duration(RegionStates.lagMs(view, sequence, nowMs())))
                    .build();
        }
    }

    /** Adopts a replication record reported by any region, if it is the newest so far. */
    synchronized void observe(Replication record) {
        Topology reportedTopology = new Topology(record);
        boolean isNewer = reportedTopology.epoch() > newestTopology.epoch()
                || (reportedTopology.epoch() == newestTopology.epoch()
                        && record.getMeta().getVersion()
                                > newestTopology.record().getMeta().getVersion());
        if (isNewer && record.getId().equals(newestTopology.record().getId())) {
            newestTopology = reportedTopology;
            wakeReplicator();
        }
    }

    /** Opens and closes links until there is one to each other region. Called only by the replicator thread. */
    void syncLinks() {
        Topology topology = newestTopology;
        for (RegionLink link : links()) {
            if (!topology.record().getRegionsList().contains(link.region())) {
                links.remove(link.region().getName());
                link.close();
            }
        }

        for (Region region : topology.record().getRegionsList()) {
            if (!region.getQuorumId().equals(quorumId)) {
                // After start-up, a new link is to a region that was just added. That region cannot have become the
                // primary, so it counts as recently polled.
                links.computeIfAbsent(
                        region.getName(), name -> new RegionLink(this, region, initialLinksOpened).start());
            }
        }
        initialLinksOpened = caughtUp;
    }

    /** Returns true if a failover has paused writes until that region catches up. */
    boolean isFailoverWaitingFor(String region) {
        Failover failover = ownState.getReplication().getFailover();
        return failover.getStep() == FailoverStep.FAILOVER_STEP_WRITES_STOPPED
                && failover.getTo().equals(region)
                && replica.isLeader();
    }

    List<RegionLink> links() {
        return List.copyOf(new TreeMap<>(links).values());
    }

    Optional<RegionLink> link(String region) {
        return Optional.ofNullable(links.get(region));
    }

    /** Asks another region what its instances have reported about a release. It does not block. */
    public CompletableFuture<ListReleaseReportsResponse> readReleaseReports(
            String region, ListReleaseReportsRequest request) {
        return CompletableFuture.supplyAsync(
                () -> link(region)
                        .orElseThrow()
                        .client()
                        .exchange(
                                ConfigServiceGrpc.getListReleaseReportsMethod(),
                                request,
                                CallSettings.DEFAULT.withDeadline(REPORTS_TIMEOUT))
                        .response(),
                Thread.ofVirtual().name("release-reports")::start);
    }

    public boolean isNodeOfAnyRegion(Principal principal) {
        return newestTopology.record().getRegionsList().stream().anyMatch(region -> isNodeOfRegion(region, principal));
    }

    static boolean isNodeOfRegion(Region region, Principal principal) {
        return region.getPrincipal().equals(principal.name())
                && principal.method().equals(Caller.MTLS_METHOD);
    }

    /** Returns the newest replication record that any region has reported. */
    Topology newestTopology() {
        return newestTopology;
    }

    /** Returns this region's name, or an empty string if the quorum is not replicated. */
    String name() {
        return ownState.getRegion();
    }

    boolean isInvalidated() {
        return ownState.getRole() == RegionRole.REGION_ROLE_INVALIDATED;
    }

    LinkIdentity identity() {
        return identity;
    }

    /**
     * Runs the read barrier (waits for all committed Raft entries) once after start-up, because entries that are not
     * yet applied may change this region's role.
     */
    void catchUp(Runnable barrier) {
        if (!caughtUp) {
            barrier.run();
            caughtUp = true;
            syncLinks();
        }
    }

    /** Records why the leader receives no changes from the primary. An empty string clears the problem. */
    void setFeedProblem(String problem) {
        feedProblem = problem;
    }

    /** Records why the leader cannot copy shared credentials. An empty string clears the problem. */
    void setCredentialProblem(String problem) {
        credentialProblem = problem;
    }

    void wakeReplicator() {
        changeSignal.release();
    }

    void awaitSignal(long ms) throws InterruptedException {
        if (changeSignal.tryAcquire(ms, TimeUnit.MILLISECONDS)) {
            changeSignal.drainPermits();
        }
    }

    private static RegistryException roleUnknown() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "this node is still determining whether its region is the primary",
                "Retry in a moment.");
    }
}
