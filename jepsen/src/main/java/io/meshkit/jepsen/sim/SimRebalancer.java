package io.meshkit.jepsen.sim;

import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.MoveShardsRequest;

/**
 * Proposes shard moves on the simulated leader. It stands in for the server's rebalancer, which has its own thread, but
 * the real planning code decides what to move. Not thread-safe.
 */
final class SimRebalancer {
    private static final long DEADLINE_MS = 5_000;

    private final SimNode node;
    private long term;
    /**
     * The time at which the shard distribution became uneven, or 0 if it is even. The planner waits before it
     * rebalances.
     */
    private long unevenSinceMs;

    private long requestCount;

    SimRebalancer(SimNode node) {
        this.node = node;
    }

    /** Proposes the next shard moves. Repeating a move that is already in the log is harmless. */
    void tick() {
        if (!node.isReady()) {
            return;
        }
        if (term != node.term()) {
            term = node.term();
            unevenSinceMs = 0;
        }
        // Read the state as the state machine sees it, including any bug that a test has planted.
        StoreView view = node.state.viewForApply(node.state.view());
        long nowMs = Math.max(node.world.clock().wallMs(node.id), StateMeta.lastAppliedTimeMs(view));
        Rebalancing.NextAction next = Rebalancing.next(view, SimWorkers.NAMESPACE, nowMs, unevenSinceMs);
        unevenSinceMs = next.unevenSinceMs();
        for (Message proposal : next.proposals()) {
            Message request = proposal instanceof MoveShardsRequest move
                    ? move.toBuilder().setTerm(term).build()
                    : proposal;
            var unused = node.propose(
                    Commands.withRequestId(
                            Commands.wrapAsSystem(request, Rebalancing.PRINCIPAL),
                            "rebalancer-" + node.id + "-" + term + "-" + ++requestCount),
                    DEADLINE_MS);
        }
    }
}
