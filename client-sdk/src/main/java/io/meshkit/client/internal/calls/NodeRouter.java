package io.meshkit.client.internal.calls;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node of an attempt within one quorum. Any node answers everything; the leader, when it is known, saves a
 * hop. Thread-safe.
 */
public final class NodeRouter {
    private final String region;
    private volatile List<NodeChannel> nodes;
    private final AtomicInteger next;
    private volatile @Nullable NodeChannel leader;

    /** Of the client's own endpoints. */
    public NodeRouter(List<NodeChannel> nodes) {
        this("", nodes);
    }

    NodeRouter(String region, List<NodeChannel> nodes) {
        this.region = region;
        this.nodes = List.copyOf(nodes);
        this.next = new AtomicInteger(ThreadLocalRandom.current().nextInt());
    }

    /** Empty for the client's own endpoints. */
    String region() {
        return region;
    }

    /** The region has other nodes now. */
    void replace(List<NodeChannel> others) {
        nodes = List.copyOf(others);
        leader = null;
    }

    public List<NodeChannel> nodes() {
        return nodes;
    }

    public @Nullable NodeChannel find(String node) {
        for (NodeChannel candidate : nodes) {
            if (candidate.node().equals(node)) {
                return candidate;
            }
        }
        return null;
    }

    /**
     * Begins an attempt at the best node that this round has not tried yet; null if all of those are away and none may
     * be tried now, or if all have been tried.
     *
     * @param tried nodes that failed since the last pause
     */
    private @Nullable AttemptPermit pick(boolean prefersLeader, Set<NodeChannel> tried) {
        NodeChannel leading = leader;
        if (prefersLeader && leading != null && !tried.contains(leading) && !leading.isAvoided()) {
            AttemptPermit permit = leading.enter();
            if (permit != null) {
                return permit;
            }
        }
        List<NodeChannel> left = new ArrayList<>(nodes);
        left.removeAll(tried);
        if (left.isEmpty()) {
            return null;
        }
        int first = Math.floorMod(next.getAndIncrement(), left.size());
        AttemptPermit permit = enter(left, first, false);
        return permit == null ? enter(left, first, true) : permit;
    }

    /** As {@link #pick}; when none is left, the next round begins. */
    public @Nullable AttemptPermit pickAnew(boolean prefersLeader, Set<NodeChannel> tried) {
        AttemptPermit permit = pick(prefersLeader, tried);
        if (permit == null) {
            tried.clear();
            permit = pick(prefersLeader, tried);
        }
        return permit;
    }

    private static @Nullable AttemptPermit enter(List<NodeChannel> candidates, int first, boolean avoided) {
        for (int i = 0; i < candidates.size(); i++) {
            NodeChannel candidate = candidates.get((first + i) % candidates.size());
            if (candidate.isAvoided() == avoided) {
                AttemptPermit permit = candidate.enter();
                if (permit != null) {
                    return permit;
                }
            }
        }
        return null;
    }

    /** Whether no node is left to try before a pause: tried, or away. */
    public boolean isRoundOver(Set<NodeChannel> tried) {
        return nodes.stream().allMatch(node -> tried.contains(node) || !node.isOpen());
    }

    /** Whether nobody may be tried at this moment. @param only the one node that counts; null: all */
    public boolean isClosed(@Nullable NodeChannel only) {
        return only == null ? nodes.stream().noneMatch(NodeChannel::isOpen) : !only.isOpen();
    }

    /** Of the nodes that count, the one that may be tried first. @param only as in {@link #isClosed} */
    NodeChannel nextOpen(@Nullable NodeChannel only) {
        return only == null
                ? nodes.stream()
                        .min(Comparator.comparingLong(NodeChannel::heldNanos))
                        .orElseThrow()
                : only;
    }

    public @Nullable NodeChannel leader() {
        return leader;
    }

    /** Takes a hint; a node outside the endpoints tells nothing that could be used. */
    public void learnLeader(String node) {
        if (!node.isEmpty()) {
            leader = find(node);
        }
    }

    /** The node said, or showed, that it does not lead. */
    public void notLeader(NodeChannel node) {
        if (leader == node) {
            leader = null;
        }
    }
}
