package io.omnirelay.cli.adapters;

import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.peers.PeerTransition;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResumePeerRequest;
import io.meshkit.v1.UncordonPeerRequest;
import io.meshkit.v1.UpdatePeerRequest;
import io.omnirelay.cli.common.Masks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports peers (instances of the user's services) for {@code mesh import} and {@code mesh apply}. Ordinary fields are
 * written by registering or updating the peer. Its admin state (active, cordoned, draining or drained), its quarantine
 * and its deregistration each need separate RPCs.
 */
final class PeerAdapter extends RecordAdapter {
    PeerAdapter() {
        super(
                PeerKind.PEER,
                "peers",
                "peer",
                RegisterPeerRequest.getDefaultInstance(),
                GetPeerRequest.getDefaultInstance(),
                ListPeersRequest.getDefaultInstance(),
                DeregisterPeerRequest.getDefaultInstance());
    }

    /**
     * Strips the server-managed fields. A deregistered peer (status LEFT) keeps its status and the reason for it. Any
     * other peer keeps only its lease's TTL, and gets a new lease when it is imported.
     */
    @Override
    public Message withoutServerFields(Message record) {
        Peer peer = (Peer) record;
        Peer.Builder importable = ((Peer) super.withoutServerFields(peer)).toBuilder();
        if (peer.getStatus() == PeerStatus.PEER_STATUS_LEFT) {
            importable.setStatus(peer.getStatus());
            if (peer.hasDown()) {
                importable.setDown(peer.getDown());
            }
        } else if (peer.getLease().hasTtl()) {
            importable.setLease(PeerLease.newBuilder().setTtl(peer.getLease().getTtl()));
        }
        return importable.build();
    }

    @Override
    public List<Reference> references(Message record) {
        return Reference.forNames(ClusterKind.CLUSTER, List.of(((Peer) record).getClusterId()));
    }

    /**
     * Makes the file's peer comparable with the stored one. It copies the stored status and lease, which a file cannot
     * change, and the stored health and admin state if the file omits them.
     */
    @Override
    public Message normalized(Message record, Message stored, Set<String> autoBalancedNamespaces) {
        Peer peer = (Peer) record;
        Peer existing = (Peer) stored;
        Peer.Builder builder =
                peer.toBuilder().setStatus(existing.getStatus()).clearLease().clearDown();
        if (existing.hasDown()) {
            // The "down" field describes why the peer was reported as down.
            builder.setDown(existing.getDown());
        }
        if (existing.hasLease()) {
            builder.setLease(existing.getLease());
        }
        if (!peer.hasHealth() && existing.hasHealth()) {
            builder.setHealth(existing.getHealth());
        }
        if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_UNSPECIFIED) {
            builder.setAdminState(existing.getAdminState());
        }
        if (existing.getQuarantined()) {
            // A file that is applied regularly must not lift a quarantine that an operator imposed during an incident.
            builder.setQuarantined(true).setAdminState(existing.getAdminState());
        }
        return builder.build();
    }

    @Override
    public Message createRequest(Message record) {
        Peer peer = (Peer) record;
        RegisterPeerRequest.Builder request = RegisterPeerRequest.newBuilder().setPeer(withoutStateFields(peer));
        return peer.getLease().hasTtl()
                ? request.setLeaseTtl(peer.getLease().getTtl()).build()
                : request.build();
    }

    @Override
    public List<Message> stateChangesAfterCreation(Message record) {
        Peer peer = (Peer) record;
        List<Message> steps = new ArrayList<>(lateStateChanges(peer, PeerTransition.INITIAL));
        if (peer.getStatus() == PeerStatus.PEER_STATUS_LEFT) {
            LeavePeerRequest.Builder leave = LeavePeerRequest.newBuilder().setId(peer.getId());
            steps.add((peer.hasDown() ? leave.setDown(peer.getDown()) : leave).build());
        }
        return steps;
    }

    @Override
    public @Nullable Message updateRequest(Message desired, Message existing) {
        FieldMask mask = Masks.ofDifference(desired, existing);
        return mask.getPathsCount() == 0
                ? null
                : UpdatePeerRequest.newBuilder()
                        .setPeer(withoutStateFields((Peer) desired))
                        .setUpdateMask(mask)
                        .build();
    }

    /**
     * Returns the requests that activate the peer. They are sent before other records are written, because the file may
     * assign shards to this peer.
     */
    @Override
    public List<Message> earlyStateChanges(Message desired, Message existing) {
        Peer peer = (Peer) desired;
        return peer.getQuarantined() ? List.of() : transitionRequests(peer, ((Peer) existing).getAdminState(), true);
    }

    @Override
    public List<Message> lateStateChanges(Message desired, Message existing) {
        Peer peer = (Peer) existing;
        return peer.getQuarantined() ? List.of() : lateStateChanges((Peer) desired, peer.getAdminState());
    }

    /** Returns the requests that quarantine, cordon or drain the peer, which are sent after all other changes. */
    private static List<Message> lateStateChanges(Peer peer, PeerAdminState from) {
        return peer.getQuarantined()
                ? List.of(QuarantinePeerRequest.newBuilder().setId(peer.getId()).build())
                : transitionRequests(peer, from, false);
    }

    /**
     * Returns the requests that change the peer's admin state.
     *
     * @param activating whether to return the transitions to the active state, or all the others
     */
    private static List<Message> transitionRequests(Peer peer, PeerAdminState from, boolean activating) {
        return PeerTransition.path(from, peer.getAdminState()).stream()
                .filter(step -> (step.target() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE) == activating)
                // A peer that was cordoned before its drain is cordoned again when it is resumed.
                .flatMap(step ->
                        step == PeerTransition.RESUME ? Stream.of(step, PeerTransition.UNCORDON) : Stream.of(step))
                .map(step -> request(peer.getId(), step))
                .toList();
    }

    private static Message request(String id, PeerTransition step) {
        return switch (step) {
            case CORDON -> CordonPeerRequest.newBuilder().setId(id).build();
            case UNCORDON -> UncordonPeerRequest.newBuilder().setId(id).build();
            case BEGIN_DRAIN -> DrainPeerRequest.newBuilder().setId(id).build();
            case COMPLETE_DRAIN ->
                DrainPeerRequest.newBuilder().setId(id).setComplete(true).build();
            case RESUME -> ResumePeerRequest.newBuilder().setId(id).build();
        };
    }

    /** Returns the peer without the fields that separate RPCs set. */
    private static Peer withoutStateFields(Peer peer) {
        return peer.toBuilder()
                .clearAdminState()
                .clearQuarantined()
                .clearStatus()
                .clearDown()
                .clearLease()
                .build();
    }
}
