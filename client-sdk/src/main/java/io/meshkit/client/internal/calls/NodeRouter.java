package io.meshkit.client.internal.calls;

import io.meshkit.client.internal.calls.NodeHealth.Status;
import io.meshkit.v1.ReadLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final CallWindow mutations = new CallWindow(CallWindow.MUTATIONS_MAX);
    private final Map<ReadLevel, CallWindow> lists = new ConcurrentHashMap<>();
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

    CallWindow mutations() {
        return mutations;
    }

    /** Each level has its own window, so that local lists do not wait behind those that need a leader. */
    CallWindow lists(ReadLevel level) {
        return lists.computeIfAbsent(level, first -> new CallWindow(CallWindow.LISTS_MAX));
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
        NodeChannel leading = prefersLeader ? leader() : null;
        if (leading != null && !tried.contains(leading)) {
            AttemptPermit permit = leading.enter();
            if (permit != null) {
                return permit;
            }
        }
        List<Candidate> left = candidates(tried);
        Collections.rotate(left, next.getAndIncrement());
        // First attempts open the connections to all nodes. A later attempt is late already, and avoids a handshake.
        left.sort(Comparator.comparing(Candidate::status).thenComparing(each -> !tried.isEmpty() && !each.reached()));
        for (Candidate candidate : left) {
            AttemptPermit permit = candidate.node().enter();
            if (permit != null) {
                return permit;
            }
        }
        return null;
    }

    private record Candidate(NodeChannel node, Status status, boolean reached) {}

    /** The nodes that are left to try. Silent ones count only if no other node can be asked. */
    private List<Candidate> candidates(Set<NodeChannel> tried) {
        List<Candidate> left = new ArrayList<>();
        boolean anyAnswers = false;
        for (NodeChannel node : nodes) {
            Status status = node.health().status();
            anyAnswers |= status != Status.SILENT && node.isOpen();
            if (!tried.contains(node)) {
                left.add(new Candidate(node, status, node.health().wasReached()));
            }
        }
        if (anyAnswers) {
            left.removeIf(candidate -> candidate.status() == Status.SILENT);
        }
        return left;
    }

    private static boolean isServing(NodeChannel node) {
        return node.health().status() == Status.SERVING;
    }

    /** Whether a node other than these is in rotation. */
    boolean hasServingBesides(Set<NodeChannel> excluded) {
        return nodes.stream().anyMatch(node -> !excluded.contains(node) && isServing(node));
    }

    /** Whether another node has just shown that it serves. If none has, they are probed, and the caller can ask again. */
    public boolean hasConfirmedBesides(NodeChannel excluded) {
        return nodes.stream().anyMatch(node -> node != excluded && node.health().isConfirmed());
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

    /** Whether no node is left to try before a pause: tried, or away. */
    public boolean isRoundOver(Set<NodeChannel> tried) {
        return candidates(tried).stream()
                .noneMatch(candidate -> candidate.node().isOpen());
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

    /** The node that is believed to lead; null if none is, or if that one is out of rotation. */
    public @Nullable NodeChannel leader() {
        NodeChannel leading = leader;
        return leading != null && isServing(leading) ? leading : null;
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
