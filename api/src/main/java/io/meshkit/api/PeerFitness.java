package io.meshkit.api;

import io.meshkit.v1.Peer;

/**
 * Decides from the self-reported health metrics of a peer (a registered service instance) whether it should receive
 * calls. The SDK and the xDS and DNS servers share this rule, so that they all route alike.
 */
public final class PeerFitness {
    private static final double BACKPRESSURE_MAX = 1;
    private static final double ERROR_RATE_MAX = 0.5;

    private PeerFitness() {}

    /** Returns false if the peer is overloaded or failing, and should be called only as a last resort. */
    public static boolean isFit(Peer peer) {
        return peer.getHealth().getBackpressure() < BACKPRESSURE_MAX && !isFailing(peer);
    }

    /** Returns true if at least half of the peer's requests fail. */
    public static boolean isFailing(Peer peer) {
        return peer.getHealth().getErrorRate() >= ERROR_RATE_MAX;
    }
}
