package io.meshkit.api;

import io.meshkit.v1.Peer;

/** What a peer's own report means for its callers: the same in the SDK, in xDS and in DNS. */
public final class PeerFitness {
    private static final double BACKPRESSURE_MAX = 1;
    private static final double ERROR_RATE_MAX = 0.5;

    private PeerFitness() {}

    /** False: it is overloaded or failing, and is called only if there is no other. */
    public static boolean isFit(Peer peer) {
        return peer.getHealth().getBackpressure() < BACKPRESSURE_MAX
                && peer.getHealth().getErrorRate() < ERROR_RATE_MAX;
    }
}
