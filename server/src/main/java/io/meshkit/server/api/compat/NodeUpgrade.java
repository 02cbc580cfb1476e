package io.meshkit.server.api.compat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ResumePeerRequest;
import io.omnirelay.mesh.control.v1.ControlDrain;
import io.omnirelay.mesh.control.v1.DrainControlNodeRequest;
import io.omnirelay.mesh.control.v1.GetControlUpgradeRequest;
import io.omnirelay.mesh.control.v1.ResumeControlNodeRequest;

/**
 * Implements the RPCs of the legacy OmniRelay control API that drain a node before an upgrade, resume it, and report
 * its state. A legacy "node" is a peer (a registered service instance) here, so they map to the DrainPeer, ResumePeer
 * and GetPeer RPCs. Legacy nodes each served their own API, so a request without an id refers to the peer with this
 * registry node's id. Thread-safe; methods block.
 */
final class NodeUpgrade {
    private final RpcInvoker invoker;
    private final String localNodeId;

    NodeUpgrade(RpcInvoker invoker, String localNodeId) {
        this.invoker = invoker;
        this.localNodeId = localNodeId;
    }

    /** Calls a {@code meshkit.v1} RPC on behalf of the current caller. */
    @FunctionalInterface
    interface RpcInvoker {
        Message invoke(MethodDescriptor<?, ?> method, Message request, Deadline deadline);
    }

    /** Handles a status, drain or resume request. */
    Message handle(Message request, Deadline deadline) {
        return switch (request) {
            case GetControlUpgradeRequest get ->
                toDrainState(getPeer(get.getNodeId(), deadline)).build();
            case DrainControlNodeRequest drain -> drain(drain, deadline);
            case ResumeControlNodeRequest resume ->
                toDrainState(mutate(
                                PeerServiceGrpc.getResumePeerMethod(),
                                ResumePeerRequest.newBuilder()
                                        .setId(peerId(resume.getNodeId()))
                                        .build(),
                                deadline))
                        .build();
            default ->
                throw new IllegalArgumentException(
                        request.getDescriptorForType().getFullName());
        };
    }

    private Message drain(DrainControlNodeRequest request, Deadline deadline) {
        Peer peer = getPeer(request.getNodeId(), deadline);
        if (peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
            peer = mutate(
                    PeerServiceGrpc.getDrainPeerMethod(),
                    DrainPeerRequest.newBuilder()
                            .setId(peer.getId())
                            .setHandOver(true)
                            .setOptions(MutationOptions.newBuilder().setReason(request.getReason()))
                            .build(),
                    deadline);
        }
        ControlDrain.Builder drainState = toDrainState(peer);
        return request.getReason().isEmpty()
                ? drainState.build()
                : drainState.setReason(request.getReason()).build();
    }

    private String peerId(String requestedId) {
        return requestedId.isEmpty() ? localNodeId : requestedId;
    }

    private Peer getPeer(String requestedId, Deadline deadline) {
        GetPeerRequest request =
                GetPeerRequest.newBuilder().setId(peerId(requestedId)).build();
        return ((GetPeerResponse) invoker.invoke(PeerServiceGrpc.getGetPeerMethod(), request, deadline)).getPeer();
    }

    private Peer mutate(MethodDescriptor<?, ?> method, Message request, Deadline deadline) {
        return ((PeerMutationResponse) invoker.invoke(method, request, deadline)).getPeer();
    }

    /** Converts to the legacy drain state: 0 is active, 1 draining and 2 drained. */
    private static ControlDrain.Builder toDrainState(Peer peer) {
        return ControlDrain.newBuilder()
                .setState(
                        switch (peer.getAdminState()) {
                            case PEER_ADMIN_STATE_DRAINING -> 1;
                            case PEER_ADMIN_STATE_DRAINED -> 2;
                            case PEER_ADMIN_STATE_ACTIVE,
                                    PEER_ADMIN_STATE_CORDONED,
                                    PEER_ADMIN_STATE_UNSPECIFIED,
                                    UNRECOGNIZED -> 0;
                        })
                .setUpdatedAt(peer.getMeta().getUpdatedAt());
    }
}
