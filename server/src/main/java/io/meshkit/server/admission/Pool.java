package io.meshkit.server.admission;

/** The parts into which a node divides each {@link Resource}, in the order in which a call tries them. */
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

    /** The index of this pool of the resource in an array of {@link #SLOTS} amounts. */
    int slot(Resource resource) {
        return resource.ordinal() * COUNT + ordinal();
    }

    /**
     * Whether an identity may take more. It gets about a third of a reserve, and the next identity a third of the rest,
     * so a reserve outlasts several greedy identities.
     *
     * @param free what would be left of the pool afterwards; negative if the amount does not fit
     * @param held what the identity holds of the pool already
     */
    boolean allows(long free, long held) {
        return free >= (this == SHARED ? 0 : 2 * held);
    }
}
