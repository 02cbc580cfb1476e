package io.meshkit.raft.health;

import io.meshkit.raft.DiskReport;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The policies of several members over simulated disks, ticking together. A client always has an entry waiting. In an
 * election, the first member wins that the others do not refuse, so member 0 leads whenever it may.
 */
final class SimulatedQuorum {
    static final long HANGS = Long.MAX_VALUE;

    private static final long TICK_MS = HandoverPolicy.TICK_MS;
    private static final long ELECTION_MS = 2_000;

    /** One member and its faults. */
    static final class Node {
        final NodeId id;
        final HandoverPolicy policy;
        LongSupplier syncMs = () -> 2;
        long lateMs;
        boolean down;
        boolean receivesNoReports;
        boolean largePacketsDropped;

        private long waitedMs;
        private long neededMs;
        private long lastSyncMs;

        Node(int number) {
            id = new NodeId("node-" + number);
            policy = new HandoverPolicy(id, "/data", ELECTION_MS);
        }

        DiskReport report() {
            return policy.status().ownReport();
        }

        private void advanceDisk() {
            if (waitedMs == 0 || neededMs == HANGS) {
                neededMs = syncMs.getAsLong();
            }
            waitedMs += TICK_MS;
            if (waitedMs >= neededMs) {
                lastSyncMs = Math.max(neededMs, waitedMs - TICK_MS);
                waitedMs = 0;
            }
        }
    }

    /** Every member that has led, in order. */
    final List<Integer> leaders = new ArrayList<>(List.of(0));

    boolean transfersFail;

    private final List<Node> nodes = new ArrayList<>();
    private @Nullable Node leader;
    private long nowMs;
    private long electionAtMs;
    private long committed;

    SimulatedQuorum(int voters) {
        for (int i = 0; i < voters; i++) {
            nodes.add(new Node(i));
        }
        leader = nodes.getFirst();
    }

    Node node(int number) {
        return nodes.get(number);
    }

    List<Node> nodes() {
        return nodes;
    }

    /** The leader steps down, as after a lost connection. */
    void forceElection() {
        leader = null;
        electionAtMs = nowMs + ELECTION_MS;
    }

    void run(long ms) {
        for (long end = nowMs + ms; nowMs < end; nowMs += TICK_MS) {
            if (leader == null && nowMs >= electionAtMs) {
                nodes.stream().filter(this::canWin).findFirst().ifPresent(this::lead);
            }
            if (leader != null && !leader.largePacketsDropped && leader.waitedMs == 0 && isMajority(writable())) {
                committed++;
            }
            nodes.stream().filter(node -> !node.down).forEach(this::tick);
        }
    }

    private long writable() {
        return nodes.stream().filter(node -> !node.down && node.waitedMs == 0).count();
    }

    private boolean isMajority(long count) {
        return count > nodes.size() / 2;
    }

    private boolean canWin(Node candidate) {
        return !candidate.down
                && isMajority(nodes.stream()
                        .filter(voter -> !voter.down)
                        .filter(voter -> !voter.policy.prefersOtherCandidates()
                                || !voter.policy.status().avoidsLeading(candidate.id))
                        .count());
    }

    private void lead(Node node) {
        leader = node;
        leaders.add(nodes.indexOf(node));
    }

    private void tick(Node node) {
        node.advanceDisk();
        node.policy
                .tick(view(node), node.waitedMs, Math.max(node.waitedMs, node.lastSyncMs), node.lateMs)
                .ifPresent(this::act);
        if (nowMs % 500 == 0 && node.policy.needsExchange()) {
            for (Node other : others(node)) {
                if (!other.down) {
                    send(node, other);
                    send(other, node);
                }
            }
        }
    }

    private static void send(Node from, Node to) {
        if (!to.receivesNoReports) {
            to.policy.recordReport(from.id, from.report());
        }
    }

    private void act(HandoverPolicy.Action action) {
        if (action instanceof HandoverPolicy.Transfer transfer) {
            nodes.stream()
                    .filter(node -> node.id.equals(transfer.target()) && !transfersFail)
                    .forEach(this::lead);
        } else {
            forceElection();
        }
    }

    private RaftView view(Node node) {
        boolean leads = node.equals(leader);
        return new RaftView(
                leaders.size(),
                leads,
                leader != null,
                node.waitedMs == 0 ? committed + 1 : committed,
                committed,
                List.<Set<NodeId>>of(nodes.stream().map(each -> each.id).collect(Collectors.toSet())),
                others(node).stream()
                        .filter(other -> leads)
                        .map(other -> new FollowerProgress(other.id, committed, other.down ? 60_000 : 0))
                        .toList());
    }

    private List<Node> others(Node node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }
}
