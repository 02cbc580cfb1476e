package io.meshkit.client.internal.calls;

import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import java.util.function.Consumer;

/**
 * The permission for one attempt at a node. Whoever holds it says how the attempt went, and ends it in any case.
 *
 * @param attempt its number at the node
 */
public record AttemptPermit(NodeChannel node, long attempt) {

    /** Finds the route of the attempt and counts it: see {@link NodeTransport#choose}. */
    public void choose(Consumer<Route> then) {
        node.choose(then);
    }

    /** There is a connection. */
    public void connected() {
        node.connected(attempt);
    }

    /** The node itself has answered. */
    public void answered(Route route) {
        node.answered(route);
    }

    /** The node could not be reached, or fell silent. */
    public void failed(Route route, Failure failure) {
        node.failed(attempt, route, failure);
    }

    /** The attempt is over. May be said again. */
    public void end() {
        node.ended(attempt);
    }
}
