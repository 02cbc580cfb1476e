package io.meshkit.jepsen.sim;

/** The environment of the members, which is also notified of their changes. */
interface SimWorld {
    void send(SimMessage message);

    SimClock clock();

    /** The node has applied the entry. */
    void applied(SimNode node, long index, SimEntry entry, SimState.Change change);

    /** The node has taken over a whole state. */
    void installed(SimNode node);

    /** The node is about to drop its log from this index on. */
    void truncates(SimNode node, long index);

    void crashed(SimNode node);
}
