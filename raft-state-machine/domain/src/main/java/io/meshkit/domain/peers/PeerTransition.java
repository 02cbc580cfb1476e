package io.meshkit.domain.peers;

import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_ACTIVE;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_CORDONED;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_DRAINED;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_DRAINING;

import io.meshkit.v1.PeerAdminState;
import java.util.List;

/**
 * The allowed changes of the admin state of a peer (a service instance), which operators use to take it out of service
 * and back. Each constant lists its target state, then its source states. A transition is also allowed for a peer that
 * is already in the target state.
 */
public enum PeerTransition {
    CORDON(PEER_ADMIN_STATE_CORDONED, PEER_ADMIN_STATE_ACTIVE),
    UNCORDON(PEER_ADMIN_STATE_ACTIVE, PEER_ADMIN_STATE_CORDONED),
    BEGIN_DRAIN(PEER_ADMIN_STATE_DRAINING, PEER_ADMIN_STATE_ACTIVE, PEER_ADMIN_STATE_CORDONED),
    COMPLETE_DRAIN(PEER_ADMIN_STATE_DRAINED, PEER_ADMIN_STATE_DRAINING),
    RESUME(PEER_ADMIN_STATE_ACTIVE, PEER_ADMIN_STATE_DRAINING, PEER_ADMIN_STATE_DRAINED);

    /** The admin state of a new peer. */
    public static final PeerAdminState INITIAL = PEER_ADMIN_STATE_ACTIVE;

    private final PeerAdminState target;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<PeerAdminState> sources;

    PeerTransition(PeerAdminState target, PeerAdminState... sources) {
        this.target = target;
        this.sources = List.of(sources);
    }

    public PeerAdminState target() {
        return target;
    }

    boolean isAllowedFrom(PeerAdminState state) {
        return state == target || sources.contains(state);
    }

    /** Returns the shortest sequence between two states. It is empty if they are equal or one of them is not set. */
    public static List<PeerTransition> path(PeerAdminState from, PeerAdminState to) {
        if (from == to) {
            return List.of();
        }
        List<PeerTransition> path = List.of();
        for (PeerTransition first : values()) {
            if (!first.sources.contains(from)) {
                continue;
            }
            if (first.target == to) {
                return List.of(first);
            }
            for (PeerTransition second : values()) {
                if (second.target == to && second.sources.contains(first.target)) {
                    path = List.of(first, second);
                }
            }
        }
        return path;
    }
}
