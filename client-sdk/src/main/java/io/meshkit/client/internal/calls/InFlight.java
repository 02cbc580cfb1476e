package io.meshkit.client.internal.calls;

/** An attempt of a call, or the stream of a watch, that waits for a node. */
public interface InFlight {
    /**
     * Called about ten times a second on the client's timer thread, and must not block.
     *
     * @param unhealthy whether the node does not answer, or says that it cannot serve
     */
    void check(boolean unhealthy);

    /** Whether it stays open, so that a long wait is normal. */
    boolean isStream();
}
