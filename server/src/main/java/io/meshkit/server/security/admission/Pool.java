package io.meshkit.server.security.admission;

/**
 * The parts into which admission control divides the node's budget for each {@link Resource}, such as calls or memory.
 * A call tries the pools in this order. The reserves keep the node usable when one client identity overloads it.
 */
enum Pool {
    /** Any identity may use all of it, because a whole fleet may share one identity. */
    SHARED,
    /** Keeps other identities working while one has filled the shared pool. */
    RESERVE,
    /** For keep-alives and administrators only. */
    PRIORITY;

    /** The number of combinations of a resource and a pool. */
    static final int SLOTS = Resource.values().length * values().length;

    private static final int COUNT = values().length;

    /** Returns the index of this pool and resource in an array of {@link #SLOTS} amounts. */
    int slot(Resource resource) {
        return resource.ordinal() * COUNT + ordinal();
    }

    /**
     * Returns true if an identity may take more from this pool. In the two reserves (RESERVE and PRIORITY), twice the
     * amount that the identity holds must stay free. One identity thus gets about a third, and the next a third of the
     * rest.
     *
     * @param free what would be left of the pool afterwards; negative if the amount does not fit
     * @param held the amount that the identity already holds in the pool
     */
    boolean allows(long free, long held) {
        return free >= (this == SHARED ? 0 : 2 * held);
    }
}
