package io.meshkit.client.internal.calls;

import java.time.Duration;
import java.util.List;

/**
 * Decides when a client connects to the nodes of one quorum, and how long a handshake may take (docs/adr/clients.md).
 *
 * <p>When all nodes restart, a whole fleet reconnects at once, and every handshake that is repeated makes the others
 * slower. So a client that is cut off from all nodes tries one at a time, paced only by {@link NodeBackoff}, and sends no
 * probes beside that. A new client also begins with one node. Both connect to the others once they have reached one. Thread-safe.
 */
record Connecting(List<NodeChannel> nodes) {
    /** A node that has sent nothing for so long is passed over, and so is its QUIC port. */
    static final Duration FIRST_PACKET_WAIT = Duration.ofMillis(400);

    /** How long a handshake that the node has answered holds up other nodes, or a transport that has never worked. */
    static final Duration ANSWERED_WAIT = Duration.ofSeconds(5);

    /** A QUIC handshake fails if the node has not answered within this time. */
    static final Duration QUIC_ANSWER_TIMEOUT = Duration.ofSeconds(2);

    /** The kernel of a busy node still accepts a TCP connection at once. */
    static final Duration TCP_ACCEPT_TIMEOUT = Duration.ofSeconds(1);

    /** Returns true if no node can be reached. Calls then try the nodes in turn, so probes would only add handshakes. */
    boolean isCutOff() {
        for (NodeChannel node : nodes) {
            if (node.unreachableCause() == null) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if no node has responded since it was last unreachable. */
    boolean lacksWorkingNode() {
        for (NodeChannel node : nodes) {
            if (node.unreachableCause() == null && node.health().hasEverResponded()) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if calls should keep waiting for the node, because another one would need a handshake too. */
    boolean isWorthWaitingFor(NodeChannel node) {
        Duration answeredFor = node.answeredQuicHandshakeAge();
        return answeredFor != null && answeredFor.compareTo(ANSWERED_WAIT) < 0 && lacksWorkingNode();
    }

    /** Returns true if an unreachable node may be tried now. */
    boolean mayReconnect(NodeChannel candidate) {
        return !isCutOff() || nodes.stream().noneMatch(node -> node != candidate && isReconnecting(node));
    }

    private static boolean isReconnecting(NodeChannel node) {
        return node.trialNanos() < (node.isHandshakeProgressing() ? ANSWERED_WAIT : FIRST_PACKET_WAIT).toNanos();
    }

    /** Makes sure that waiting calls try another node if the trial that has just begun takes too long. */
    void onTrialStarted(CallContext context) {
        for (Duration wait : List.of(FIRST_PACKET_WAIT, ANSWERED_WAIT)) {
            context.schedule(() -> releaseWaiting(context), wait.toNanos());
        }
    }

    void releaseWaiting(CallContext context) {
        nodes.forEach(context.permits()::releaseFor);
    }
}
