package io.meshkit.raft.pacing;

/**
 * Decides when the next batch may start. A batch is a log entry, or a round of requests that several reads share. The
 * owner of a pacer calls it under one lock, except for {@link #limit}, which is thread-safe.
 */
public interface Pacer {
    /** Returns how many batches may be in flight at present, which is at least one. */
    int limit();

    /**
     * Returns true if a batch may start now, in which case the caller must start it. Otherwise the caller asks again
     * when a batch completes.
     *
     * @param retry called later, without the owner's lock, if the batch only has to wait for some time
     */
    default boolean tryStart(int inFlight, Runnable retry) {
        return inFlight < limit();
    }

    /** Records how long a successful batch took. */
    default void recordDuration(long nanos) {}

    static Pacer fixed(int limit) {
        return () -> limit;
    }
}
