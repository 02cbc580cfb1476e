package io.meshkit.client.internal.calls;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.NodeAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the regions that a client knows, and selects the region to which each call is sent first. A region is one Raft
 * cluster (quorum) of a replicated registry, and is represented by its {@link NodeRouter}. The home region is the one
 * of the configured endpoints. The primary region accepts writes, and each failover to another primary increases the
 * epoch.
 *
 * <p>If the whole registry is replicated, writes go to the primary with the highest epoch that any node has reported.
 * Reads move there only after the primary has responded, so a client that cannot reach it keeps reading from its
 * current region. Thread-safe.
 */
public final class RegionSelector {
    private static final Logger LOG = LoggerFactory.getLogger("io.meshkit.client.MeshKitClient");

    private final NodeRouter home;
    private final @Nullable Function<Endpoint, NodeChannel> channelFactory;
    private final Runnable onChange;
    private final Map<String, List<NodeAddress>> addressesByRegion = new TreeMap<>();
    /** The routers of the other regions. They are created lazily, because most clients never need them. */
    private final Map<String, NodeRouter> remoteRouters = new HashMap<>();
    /** The home region's endpoints before changes of its members, by node id. */
    private final Map<String, Endpoint> earlierEndpoints = new HashMap<>();
    /** The channels that pinned calls have opened to nodes that are no longer members. */
    private final Map<String, NodeChannel> formerMembers = new HashMap<>();

    private String homeName = "";
    /** Identifies the group of regions that replicate with each other; empty until it is known. */
    private String replicationId = "";
    /**
     * True if the home endpoints are kept equal to the quorum's members. It stays false if the user has configured a
     * load balancer or a deliberate subset.
     */
    private boolean tracksMembership;

    private boolean homeInvalidated;
    private boolean closed;
    private volatile ErrorDetail.Primary knownPrimary = ErrorDetail.Primary.getDefaultInstance();
    private volatile NodeRouter primary;
    private volatile NodeRouter readRegion;
    /** True once the region that serves reads has accepted a call, and so recognizes the credential. */
    private volatile boolean readRegionAccepted = true;
    /** True after a failover, until reads have moved to the new primary. */
    private volatile boolean readsMustMove;

    private final AtomicLong failovers = new AtomicLong();

    /**
     * Creates a view that initially knows only the home region.
     *
     * @param channelFactory opens the channel to a discovered node, or null to disable discovery
     * @param onChange called, without holding a lock, when the nodes or region for new calls change
     */
    public RegionSelector(
            NodeRouter home, @Nullable Function<Endpoint, NodeChannel> channelFactory, Runnable onChange) {
        this.home = home;
        this.channelFactory = channelFactory;
        this.onChange = onChange;
        this.primary = home;
        this.readRegion = home;
    }

    public NodeRouter home() {
        return home;
    }

    /**
     * Returns the channel to a node of the home region, or null if the client has never known it. Former members are
     * included, because a member that has lost its data leaves the quorum and then joins again.
     */
    @Nullable
    NodeChannel homeNode(String id) {
        NodeChannel member = home.find(id);
        return member != null ? member : formerMember(id);
    }

    private synchronized @Nullable NodeChannel formerMember(String id) {
        Endpoint endpoint = earlierEndpoints.get(id);
        if (endpoint != null && channelFactory != null && !closed && !formerMembers.containsKey(id)) {
            formerMembers.put(id, channelFactory.apply(endpoint));
        }
        return formerMembers.get(id);
    }

    /** Returns the region in which a call with this target currently starts. */
    public NodeRouter routerFor(RegionTarget regionTarget) {
        return switch (regionTarget) {
            case HOME -> home;
            case ANY -> readRegion;
            case PRIMARY -> knownPrimary.getWholeRegistry() ? primary : home;
        };
    }

    NodeRouter primary() {
        return primary;
    }

    boolean isDiscoveryEnabled() {
        return channelFactory != null;
    }

    boolean isPrimaryKnown() {
        return knownPrimary.getEpoch() > 0;
    }

    boolean readsMustMove() {
        return readsMustMove;
    }

    /** Returns the number of failovers that the client has observed. */
    public long failovers() {
        return failovers.get();
    }

    /**
     * Records the primary that an error response names. Returns false if it is newer than the known one and cannot be
     * adopted because none of its nodes is usable, or if no primary is known.
     */
    boolean update(ErrorDetail.Primary reportedPrimary) {
        boolean primaryChanged;
        boolean usable;
        synchronized (this) {
            primaryChanged = adoptPrimary(reportedPrimary);
            usable = isPrimaryKnown() && knownPrimary.getEpoch() >= reportedPrimary.getEpoch();
        }
        if (primaryChanged) {
            onChange.run();
        }
        return usable;
    }

    /** Records the members and regions from a {@code ListRegions} response. */
    void update(NodeRouter sourceRegion, ListRegionsResponse response) {
        boolean membersChanged = sourceRegion == home && updateMembers(response.getMembersList());
        if ((!response.getRegion().isEmpty() && updateRegions(sourceRegion, response)) || membersChanged) {
            onChange.run();
        }
    }

    /** Updates the home endpoints from the member list. Returns true if they changed. */
    private synchronized boolean updateMembers(List<NodeAddress> members) {
        List<NodeChannel> oldNodes = home.nodes();
        tracksMembership |= MemberDiscovery.shouldFollowMembers(
                oldNodes.stream().map(NodeChannel::endpoint).toList(), members);
        if (!tracksMembership) {
            return false;
        }
        List<NodeChannel> newNodes = new ArrayList<>();
        for (NodeAddress member : members) {
            oldNodes.stream()
                    .filter(node -> MemberDiscovery.hasSameAddress(node.endpoint(), member))
                    .findFirst()
                    .or(() -> Optional.ofNullable(findOrOpenChannel(member, List.of())))
                    .ifPresent(newNodes::add);
        }
        if (newNodes.isEmpty() || Set.copyOf(newNodes).equals(Set.copyOf(oldNodes))) {
            return false;
        }
        oldNodes.forEach(node -> earlierEndpoints.put(node.node(), node.endpoint()));
        replaceNodes(home, newNodes);
        for (NodeChannel node : newNodes) {
            Optional.ofNullable(formerMembers.remove(node.node())).ifPresent(NodeChannel::close);
        }
        LOG.info(
                "The members of the quorum are now {}",
                newNodes.stream().map(NodeChannel::endpoint).toList());
        return true;
    }

    private static void replaceNodes(NodeRouter router, List<NodeChannel> newNodes) {
        List<NodeChannel> oldNodes = router.nodes();
        router.replace(newNodes);
        oldNodes.stream().filter(node -> !newNodes.contains(node)).forEach(NodeChannel::close);
    }

    private synchronized boolean updateRegions(NodeRouter sourceRegion, ListRegionsResponse response) {
        if (!replicationId.isEmpty() && !replicationId.equals(response.getReplicationId())) {
            if (sourceRegion != readRegion) {
                return false;
            }
            // The quorum has joined another group of replicating regions, whose failover epochs are unrelated.
            knownPrimary = ErrorDetail.Primary.getDefaultInstance();
        }
        replicationId = response.getReplicationId();
        if (sourceRegion == home) {
            homeName = response.getRegion();
        }
        if (response.getPrimary().getEpoch() < knownPrimary.getEpoch()) {
            return false;
        }
        addressesByRegion.clear();
        response.getRegionsList().forEach(region -> addressesByRegion.put(region.getName(), region.getNodesList()));
        boolean primaryChanged = adoptPrimary(response.getPrimary());
        // A client that started after the failover sees no new epoch. Its reads move only once, because they come back
        // if the primary rejects the credential.
        if (sourceRegion == home && homeInvalidated != response.getInvalidated()) {
            homeInvalidated = response.getInvalidated();
            readsMustMove |= homeInvalidated && knownPrimary.getWholeRegistry() && readRegion != primary;
        }
        return primaryChanged;
    }

    /** Adopts the primary unless it is outdated. Returns true if the primary region changed. */
    private boolean adoptPrimary(ErrorDetail.Primary reportedPrimary) {
        boolean isNewerEpoch = reportedPrimary.getEpoch() > knownPrimary.getEpoch();
        boolean isSamePrimary = reportedPrimary.getEpoch() == knownPrimary.getEpoch()
                && reportedPrimary.getRegion().equals(knownPrimary.getRegion());
        NodeRouter target = isNewerEpoch || isSamePrimary
                ? getOrCreateRouter(reportedPrimary.getRegion(), reportedPrimary.getNodesList())
                : null;
        if (target == null) {
            return false;
        }
        boolean failover = isNewerEpoch && isPrimaryKnown();
        boolean primaryChanged = target != primary;
        addressesByRegion.put(reportedPrimary.getRegion(), reportedPrimary.getNodesList());
        primary = target;
        knownPrimary = reportedPrimary;
        if (failover) {
            readsMustMove = reportedPrimary.getWholeRegistry() && readRegion != target;
            failovers.incrementAndGet();
            LOG.info(
                    "Region {} is now the primary, at epoch {}",
                    reportedPrimary.getRegion(),
                    reportedPrimary.getEpoch());
        }
        return primaryChanged;
    }

    /** Returns the region's router, updated to these nodes, or null if it has no usable node. */
    private @Nullable NodeRouter getOrCreateRouter(String region, List<NodeAddress> nodes) {
        if (region.equals(homeName)) {
            return home;
        }
        NodeRouter router = remoteRouters.get(region);
        List<NodeChannel> oldNodes = router == null ? List.of() : router.nodes();
        List<NodeChannel> newNodes = new ArrayList<>();
        for (NodeAddress node : nodes) {
            NodeChannel channel = findOrOpenChannel(node, oldNodes);
            if (channel != null) {
                newNodes.add(channel);
            }
        }
        if (newNodes.isEmpty()) {
            return router;
        }
        if (router == null) {
            router = new NodeRouter(region, newNodes);
            remoteRouters.put(region, router);
        } else if (!newNodes.equals(oldNodes)) {
            replaceNodes(router, newNodes);
        }
        return router;
    }

    private @Nullable NodeChannel findOrOpenChannel(NodeAddress node, List<NodeChannel> existing) {
        if (channelFactory == null || closed) {
            return null;
        }
        try {
            // The HTTPS port serves gRPC, too.
            int grpcPort = node.getGrpcPort() == 0 ? node.getHttpsPort() : node.getGrpcPort();
            Endpoint endpoint = new Endpoint(node.getNode(), node.getHost(), node.getHttpsPort(), grpcPort);
            for (NodeChannel channel : existing) {
                if (channel.endpoint().equals(endpoint)) {
                    return channel;
                }
            }
            return channelFactory.apply(endpoint);
        } catch (IllegalArgumentException | UnsupportedOperationException | RegistryException e) {
            LOG.debug("node {} at {} cannot be used", node.getNode(), node.getHost(), e);
            return null;
        }
    }

    /** Returns all regions that can be polled for the current primary. */
    synchronized Set<NodeRouter> allRouters() {
        Set<NodeRouter> result = new LinkedHashSet<>(List.of(readRegion));
        addressesByRegion.forEach((region, nodes) -> {
            NodeRouter router = getOrCreateRouter(region, nodes);
            if (router != null) {
                result.add(router);
            }
        });
        return result;
    }

    /** Moves reads and watches to the region, if it is the primary of the whole registry. */
    void moveReadsTo(NodeRouter region) {
        if (region == readRegion || region != primary) {
            return;
        }
        synchronized (this) {
            if (region == readRegion || region != primary || !knownPrimary.getWholeRegistry()) {
                return;
            }
            readRegion = region;
            readRegionAccepted = region == home;
            readsMustMove = false;
        }
        onChange.run();
    }

    /** Records that the region accepted a call. */
    void recordAccepted(NodeRouter region) {
        moveReadsTo(region);
        if (!readRegionAccepted && region == readRegion) {
            readRegionAccepted = true;
        }
    }

    /** Records that the region rejected a read's credential. Returns true if reads now go elsewhere. */
    synchronized boolean recordCredentialRejected(NodeRouter region) {
        if (region == readRegion && !readRegionAccepted) {
            // This region has never accepted the credential, perhaps because the role binding that authorizes the
            // client exists only in its home region. Read from there again.
            readRegion = home;
            readRegionAccepted = true;
        }
        return region != readRegion;
    }

    /** Returns the open channels to the nodes of all regions. */
    public synchronized List<NodeChannel> nodes() {
        List<NodeChannel> result = new ArrayList<>(home.nodes());
        result.addAll(formerMembers.values());
        remoteRouters.values().forEach(region -> result.addAll(region.nodes()));
        return result;
    }

    /** Closes all channels, which cancels all calls immediately. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        nodes().forEach(NodeChannel::close);
    }
}
