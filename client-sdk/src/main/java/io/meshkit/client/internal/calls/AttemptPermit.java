package io.meshkit.client.internal.calls;

import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The permission for one attempt at a node. Its holder reports how the attempt went, and ends it in any case. */
public final class AttemptPermit {
    private final NodeChannel node;
    private final long attempt;
    private volatile @Nullable InFlight waiting;

    /** @param attempt its number at the node */
    AttemptPermit(NodeChannel node, long attempt) {
        this.node = node;
        this.attempt = attempt;
    }

    public NodeChannel node() {
        return node;
    }

    /**
     * Finds the route of the attempt and counts it: see {@link NodeTransport#choose}.
     *
     * @param holder is kept informed of the node's health until {@link #end}
     */
    public void choose(InFlight holder, Consumer<Route> then) {
        waiting = holder;
        node.health().add(holder);
        node.choose(then);
    }

    /** There is a connection. */
    public void connected() {
        node.connected(attempt);
    }

    /** A message of a stream has arrived. */
    public void heard() {
        node.health().heard();
    }

    /** The node itself has answered. */
    public void answered(Route route) {
        node.answered(route);
    }

    /** The node has refused the attempt, could not be reached, or fell silent. */
    public void failed(Route route, Failure failure) {
        node.failed(attempt, route, failure);
    }

    /** Ends the attempt. Idempotent. */
    public void end() {
        InFlight holder = waiting;
        if (holder != null) {
            node.health().remove(holder);
        }
        node.ended(attempt);
    }
}
