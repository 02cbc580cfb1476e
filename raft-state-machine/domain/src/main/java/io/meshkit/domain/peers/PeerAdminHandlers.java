package io.meshkit.domain.peers;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerDrainState;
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
                PeerHandlers.existingPeerHandler(
                        DrainPeerRequest.getDefaultInstance(),
                        DrainPeerRequest::getId,
                        (request, check) -> check.id("id", request.getId()).text("selectedBy", request.getSelectedBy()),
                        PeerAdminHandlers::drain),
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
        return request.getComplete() ? completeDrain(context, peer) : beginDrain(context, request, peer);
    }

    /**
     * Starts a drain. Once the registry moves the peer's shards, a repeated request cannot stop that. A drain of this
     * peer alone has its own reason, so it outlasts a drain of many.
     */
    private static Decision<Peer> beginDrain(CommandContext context, DrainPeerRequest request, Peer peer) {
        if (!PeerTransition.BEGIN_DRAIN.isAllowedFrom(peer.getAdminState())) {
            if (request.getSelectedBy().isEmpty()
                    && !peer.getDrain().getSelectedBy().isEmpty()) {
                return Decision.put(withDrain(context, peer, stateBefore(peer).clearSelectedBy())
                        .build());
            }
            return rejectTransition(peer, "drained again", "Resume it first.");
        }
        PeerDrainState.Builder drain = stateBefore(peer);

        if (!isDrained(peer) || request.getSelectedBy().isEmpty()) {
            drain.setSelectedBy(request.getSelectedBy());
        }
        return Decision.put(withDrain(context, peer, drain)
                .setAdminState(PeerTransition.BEGIN_DRAIN.target())
                .setHandsOver(peer.getHandsOver() || request.getHandOver())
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
        return isDrained(peer)
                ? undoDrain(peer)
                : transitionTo(peer, PeerTransition.RESUME, "resumed", "Uncordon it instead.");
    }

    /** A quarantine is stored as a drain plus a flag, so all code that avoids draining peers avoids this peer too. */
    private static Decision<Peer> quarantine(CommandContext context, QuarantinePeerRequest request, Peer peer) {
        boolean hasShards = PeerShardCheck.checkNoShards(context.view(), peer.getId()) != null;
        PeerDrainState.Builder drain = stateBefore(peer);
        if (!peer.getQuarantined()) {
            drain.setWasDrained(isDrained(peer));
        }
        return Decision.put(withDrain(context, peer, drain)
                .setQuarantined(true)
                .setAdminState(
                        hasShards ? PeerAdminState.PEER_ADMIN_STATE_DRAINING : PeerAdminState.PEER_ADMIN_STATE_DRAINED)
                .setHandsOver(hasShards)
                .build());
    }

    private static Decision<Peer> unquarantine(CommandContext context, UnquarantinePeerRequest request, Peer peer) {
        if (!peer.getQuarantined()) {
            return Decision.put(peer);
        }
        Peer released = peer.toBuilder().clearQuarantined().build();
        return peer.getDrain().getWasDrained()
                ? Decision.put(
                        withDrain(context, released, peer.getDrain().toBuilder().clearWasDrained())
                                .build())
                : undoDrain(released);
    }

    private static boolean isDrained(Peer peer) {
        return peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINING
                || peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINED;
    }

    private static PeerDrainState.Builder stateBefore(Peer peer) {
        return isDrained(peer)
                ? peer.getDrain().toBuilder()
                : PeerDrainState.newBuilder()
                        .setWasCordoned(peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_CORDONED);
    }

    private static Peer.Builder withDrain(CommandContext context, Peer peer, PeerDrainState.Builder drain) {
        return context.featureLevel() < FeatureLevel.UNDONE_DRAINS
                        || drain.build().equals(PeerDrainState.getDefaultInstance())
                ? peer.toBuilder().clearDrain()
                : peer.toBuilder().setDrain(drain);
    }

    private static Decision<Peer> undoDrain(Peer peer) {
        return transitionTo(
                peer.toBuilder().clearDrain().build(),
                peer.getDrain().getWasCordoned()
                        ? PeerAdminState.PEER_ADMIN_STATE_CORDONED
                        : PeerTransition.RESUME.target());
    }

    static Decision<Peer> rejectQuarantined(Peer peer, String action) {
        return Decision.refuse(Errors.precondition(
                "peer " + peer.getId() + " is quarantined and cannot be " + action, "Unquarantine it first."));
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
        return Decision.refuse(
                Errors.precondition("peer " + peer.getId() + " is " + state + " and cannot be " + action, hint));
    }

    private static IllegalStateException unknownAdminState(Peer peer) {
        return new IllegalStateException("stored peer " + peer.getId() + " has admin state " + peer.getAdminState());
    }
}
