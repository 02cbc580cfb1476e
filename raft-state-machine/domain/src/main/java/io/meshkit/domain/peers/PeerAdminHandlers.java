package io.meshkit.domain.peers;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.ResumePeerRequest;
import io.meshkit.v1.UncordonPeerRequest;
import io.meshkit.v1.UnquarantinePeerRequest;
import java.util.List;
import java.util.function.Function;

/**
 * Handles the RPCs with which operators take a peer (a service instance) out of service and back. A cordoned peer gets
 * no new shards (units of work) but keeps those that it has. A draining peer is DRAINED once it has no shards left. A
 * quarantine is a drain that only UnquarantinePeer can lift.
 *
 * <p>Moving a peer to its current state is a no-op. The {@code action} and {@code hint} arguments are parts of the
 * error message for a transition that is not allowed.
 */
public final class PeerAdminHandlers {
    private PeerAdminHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                handler(CordonPeerRequest.getDefaultInstance(), CordonPeerRequest::getId, PeerAdminHandlers::cordon),
                handler(
                        UncordonPeerRequest.getDefaultInstance(),
                        UncordonPeerRequest::getId,
                        PeerAdminHandlers::uncordon),
                handler(DrainPeerRequest.getDefaultInstance(), DrainPeerRequest::getId, PeerAdminHandlers::drain),
                handler(ResumePeerRequest.getDefaultInstance(), ResumePeerRequest::getId, PeerAdminHandlers::resume),
                handler(
                        QuarantinePeerRequest.getDefaultInstance(),
                        QuarantinePeerRequest::getId,
                        PeerAdminHandlers::quarantine),
                handler(
                        UnquarantinePeerRequest.getDefaultInstance(),
                        UnquarantinePeerRequest::getId,
                        PeerAdminHandlers::unquarantine));
    }

    private static <Q extends Message> CommandHandler<Q> handler(
            Q request, Function<Q, String> id, RecordHandler.Rule<Q, Peer> rule) {
        return PeerHandlers.existingPeerHandler(
                request, id, (message, check) -> check.id("id", id.apply(message)), rule);
    }

    private static Decision<Peer> cordon(CommandContext context, CordonPeerRequest request, Peer peer) {
        return transitionTo(peer, PeerTransition.CORDON, "cordoned", "Resume it first.");
    }

    private static Decision<Peer> uncordon(CommandContext context, UncordonPeerRequest request, Peer peer) {
        return transitionTo(peer, PeerTransition.UNCORDON, "uncordoned", "To reactivate it, resume it instead.");
    }

    private static Decision<Peer> drain(CommandContext context, DrainPeerRequest request, Peer peer) {
        return request.getComplete() ? completeDrain(context, peer) : beginDrain(peer, request.getHandOver());
    }

    /**
     * Starts a drain.
     *
     * @param handOver true if the registry should move the peer's shards to other peers; once that is set, a repeated
     *     request cannot clear it
     */
    private static Decision<Peer> beginDrain(Peer peer, boolean handOver) {
        if (!PeerTransition.BEGIN_DRAIN.isAllowedFrom(peer.getAdminState())) {
            return rejectTransition(peer, "drained again", "Resume it first.");
        }
        return Decision.put(peer.toBuilder()
                .setAdminState(PeerTransition.BEGIN_DRAIN.target())
                .setHandsOver(peer.getHandsOver() || handOver)
                .build());
    }

    static Decision<Peer> completeDrain(CommandContext context, Peer peer) {
        if (!PeerTransition.COMPLETE_DRAIN.isAllowedFrom(peer.getAdminState())) {
            return rejectTransition(peer, "reported as drained", "Start the drain first.");
        }
        if (peer.getAdminState() == PeerTransition.COMPLETE_DRAIN.target()) {
            return Decision.put(peer);
        }
        ErrorDetail shardError = PeerShardCheck.checkNoShards(context.view(), peer.getId());
        return shardError == null
                ? transitionTo(peer, PeerTransition.COMPLETE_DRAIN.target())
                : Decision.refuse(shardError);
    }

    private static Decision<Peer> resume(CommandContext context, ResumePeerRequest request, Peer peer) {
        if (peer.getQuarantined()) {
            return rejectQuarantined(peer, "resumed");
        }
        return transitionTo(peer, PeerTransition.RESUME, "resumed", "Uncordon it instead.");
    }

    /** A quarantine is stored as a drain plus a flag, so all code that avoids draining peers avoids this peer too. */
    private static Decision<Peer> quarantine(CommandContext context, QuarantinePeerRequest request, Peer peer) {
        boolean hasShards = PeerShardCheck.checkNoShards(context.view(), peer.getId()) != null;
        return Decision.put(peer.toBuilder()
                .setQuarantined(true)
                .setAdminState(
                        hasShards ? PeerAdminState.PEER_ADMIN_STATE_DRAINING : PeerAdminState.PEER_ADMIN_STATE_DRAINED)
                .setHandsOver(hasShards)
                .build());
    }

    private static Decision<Peer> unquarantine(CommandContext context, UnquarantinePeerRequest request, Peer peer) {
        return peer.getQuarantined()
                ? transitionTo(peer.toBuilder().clearQuarantined().build(), PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                : Decision.put(peer);
    }

    static Decision<Peer> rejectQuarantined(Peer peer, String action) {
        return Decision.refuse(PeerErrors.quarantined(peer, action));
    }

    private static Decision<Peer> transitionTo(Peer peer, PeerTransition transition, String action, String hint) {
        return transition.isAllowedFrom(peer.getAdminState())
                ? transitionTo(peer, transition.target())
                : rejectTransition(peer, action, hint);
    }

    private static Decision<Peer> transitionTo(Peer peer, PeerAdminState state) {
        return Decision.put(
                peer.toBuilder().setAdminState(state).clearHandsOver().build());
    }

    private static Decision<Peer> rejectTransition(Peer peer, String action, String hint) {
        if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_UNSPECIFIED
                || peer.getAdminState() == PeerAdminState.UNRECOGNIZED) {
            throw unknownAdminState(peer);
        }
        if (peer.getQuarantined()) {
            return rejectQuarantined(peer, action);
        }
        String state = peer.getAdminState().name().substring("PEER_ADMIN_STATE_".length());
        return Decision.refuse(PeerErrors.illegalTransition(peer, state, action, hint));
    }

    private static IllegalStateException unknownAdminState(Peer peer) {
        return new IllegalStateException("stored peer " + peer.getId() + " has admin state " + peer.getAdminState());
    }
}
