package io.meshkit.client.internal.calls;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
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
 * What a client knows of the regions, and where its calls start. Home is the quorum of its endpoints, which follow
 * its members (see {@link MemberDiscovery}).
 *
 * <p>If the whole registry is replicated, writes start at the primary of the greatest epoch that anybody has named. Reads move
 * there only once it has answered: a client that cannot reach the primary still reads where it did. Thread-safe.
 */
public final class Regions {
    private static final Logger LOG = LoggerFactory.getLogger(MeshKitClient.class);

    private final NodeRouter home;
    private final @Nullable Function<Endpoint, NodeChannel> open;
    private final Runnable changed;
    private final Map<String, List<NodeAddress>> addresses = new TreeMap<>();
    /** Made when first needed: most clients never talk to another region. */
    private final Map<String, NodeRouter> abroad = new HashMap<>();

    private String homeName = "";
    private String replicationId = "";
    private boolean followsMembers;
    private boolean closed;
    private volatile ErrorDetail.Primary known = ErrorDetail.Primary.getDefaultInstance();
    private volatile NodeRouter primary;
    private volatile NodeRouter reading;
    /** The region that is read has accepted a call, so it knows the client's rights. */
    private volatile boolean welcome = true;
    /** There was a failover, and the reads have yet to follow. */
    private volatile boolean leaving;

    private final AtomicLong failovers = new AtomicLong();

    /**
     * @param open    makes the channel to a node that the client has learned of; null: the client keeps to its endpoints
     * @param changed is run, outside of any lock, when calls start elsewhere than before
     */
    public Regions(NodeRouter home, @Nullable Function<Endpoint, NodeChannel> open, Runnable changed) {
        this.home = home;
        this.open = open;
        this.changed = changed;
        this.primary = home;
        this.reading = home;
    }

    public NodeRouter home() {
        return home;
    }

    /** Where such a call starts now. */
    public NodeRouter start(Reach reach) {
        return switch (reach) {
            case HOME -> home;
            case ANY -> reading;
            case PRIMARY -> known.getWholeRegistry() ? primary : home;
        };
    }

    NodeRouter primary() {
        return primary;
    }

    boolean areFollowed() {
        return open != null;
    }

    boolean areKnown() {
        return known.getEpoch() > 0;
    }

    boolean isLeaving() {
        return leaving;
    }

    /** How often the epoch has grown since the client learned the first. */
    public long failovers() {
        return failovers.get();
    }

    /** Takes what a refusal says. @return false if its nodes cannot be used */
    boolean learn(ErrorDetail.Primary named) {
        boolean moved;
        boolean usable;
        synchronized (this) {
            moved = adopt(named);
            usable = areKnown() && known.getEpoch() >= named.getEpoch();
        }
        if (moved) {
            changed.run();
        }
        return usable;
    }

    /** Takes what a region says of its members and of all regions. */
    void learn(NodeRouter from, ListRegionsResponse said) {
        boolean otherMembers = from == home && takeMembers(said.getMembersList());
        if ((!said.getRegion().isEmpty() && take(from, said)) || otherMembers) {
            changed.run();
        }
    }

    /** @return whether the client has other endpoints now */
    private synchronized boolean takeMembers(List<NodeAddress> members) {
        List<NodeChannel> before = home.nodes();
        followsMembers |= MemberDiscovery.applies(
                before.stream().map(NodeChannel::endpoint).toList(), members);
        if (!followsMembers) {
            return false;
        }
        List<NodeChannel> now = new ArrayList<>();
        for (NodeAddress member : members) {
            before.stream()
                    .filter(node -> MemberDiscovery.isAt(node.endpoint(), member))
                    .findFirst()
                    .or(() -> Optional.ofNullable(channel(member, List.of())))
                    .ifPresent(now::add);
        }
        if (now.isEmpty() || Set.copyOf(now).equals(Set.copyOf(before))) {
            return false;
        }
        replace(home, now);
        LOG.info(
                "the members of the quorum are {} now",
                now.stream().map(NodeChannel::endpoint).toList());
        return true;
    }

    private static void replace(NodeRouter router, List<NodeChannel> now) {
        List<NodeChannel> before = router.nodes();
        router.replace(now);
        before.stream().filter(node -> !now.contains(node)).forEach(NodeChannel::close);
    }

    private synchronized boolean take(NodeRouter from, ListRegionsResponse said) {
        if (!replicationId.isEmpty() && !replicationId.equals(said.getReplicationId())) {
            if (from != reading) {
                return false;
            }
            // The quorum is part of another replication now, whose epochs are its own.
            known = ErrorDetail.Primary.getDefaultInstance();
        }
        replicationId = said.getReplicationId();
        if (from == home) {
            homeName = said.getRegion();
        }
        if (said.getPrimary().getEpoch() < known.getEpoch()) {
            return false;
        }
        addresses.clear();
        said.getRegionsList().forEach(region -> addresses.put(region.getName(), region.getNodesList()));
        return adopt(said.getPrimary());
    }

    /** @return whether the primary is another */
    private boolean adopt(ErrorDetail.Primary named) {
        boolean newer = named.getEpoch() > known.getEpoch();
        boolean same = named.getEpoch() == known.getEpoch() && named.getRegion().equals(known.getRegion());
        NodeRouter there = newer || same ? router(named.getRegion(), named.getNodesList()) : null;
        if (there == null) {
            return false;
        }
        boolean failover = newer && areKnown();
        boolean moved = there != primary;
        addresses.put(named.getRegion(), named.getNodesList());
        primary = there;
        known = named;
        if (failover) {
            leaving = named.getWholeRegistry() && reading != there;
            failovers.incrementAndGet();
            LOG.info("region {} is the primary now, under epoch {}", named.getRegion(), named.getEpoch());
        }
        return moved;
    }

    /** Null if none of the nodes can be used. */
    private @Nullable NodeRouter router(String region, List<NodeAddress> nodes) {
        if (region.equals(homeName)) {
            return home;
        }
        NodeRouter router = abroad.get(region);
        List<NodeChannel> before = router == null ? List.of() : router.nodes();
        List<NodeChannel> now = new ArrayList<>();
        for (NodeAddress node : nodes) {
            NodeChannel channel = channel(node, before);
            if (channel != null) {
                now.add(channel);
            }
        }
        if (now.isEmpty()) {
            return router;
        }
        if (router == null) {
            router = new NodeRouter(region, now);
            abroad.put(region, router);
        } else if (!now.equals(before)) {
            replace(router, now);
        }
        return router;
    }

    private @Nullable NodeChannel channel(NodeAddress node, List<NodeChannel> existing) {
        if (open == null || closed) {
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
            return open.apply(endpoint);
        } catch (IllegalArgumentException | UnsupportedOperationException | RegistryException e) {
            LOG.debug("node {} at {} cannot be used", node.getNode(), node.getHost(), e);
            return null;
        }
    }

    /** Those that can be asked who the primary is. */
    synchronized Set<NodeRouter> all() {
        Set<NodeRouter> all = new LinkedHashSet<>(List.of(reading));
        addresses.forEach((region, nodes) -> {
            NodeRouter router = router(region, nodes);
            if (router != null) {
                all.add(router);
            }
        });
        return all;
    }

    /** Reads and watches go there from now on, if it is the primary of the whole registry. */
    void readAt(NodeRouter region) {
        if (region == reading || region != primary) {
            return;
        }
        synchronized (this) {
            if (region == reading || region != primary || !known.getWholeRegistry()) {
                return;
            }
            reading = region;
            welcome = region == home;
            leaving = false;
        }
        changed.run();
    }

    /** The region has let a call in. */
    void acceptedBy(NodeRouter region) {
        readAt(region);
        if (!welcome && region == reading) {
            welcome = true;
        }
    }

    /** The region has refused the credential of a read. @return whether reads go elsewhere now */
    synchronized boolean refusedBy(NodeRouter region) {
        if (region == reading && !welcome) {
            // Its rights may be those of a binding that only its home has.
            reading = home;
            welcome = true;
        }
        return region != reading;
    }

    /** Of all regions, those that have a channel. */
    public synchronized List<NodeChannel> nodes() {
        List<NodeChannel> all = new ArrayList<>(home.nodes());
        abroad.values().forEach(region -> all.addAll(region.nodes()));
        return all;
    }

    /** Ends all calls at once. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        nodes().forEach(NodeChannel::close);
    }
}
