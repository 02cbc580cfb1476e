package io.omnirelay.cli.ops.drain;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ResumePeerRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code mesh peers resume --selector}, which undoes a {@link FleetDrain} with the same selector. */
public final class FleetResume {
    private FleetResume() {}

    /** Returns the ids of the matching peers that are draining or drained. A quarantine is not lifted. */
    public static List<String> select(Session session, String selector, Streams streams) {
        List<String> ids = new ArrayList<>();
        for (Peer peer : FleetSelector.parse(selector).requirePeers(session)) {
            if (peer.getQuarantined()) {
                streams.note("skipped " + peer.getId() + ", which is quarantined");
            } else if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINING
                    || peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
                ids.add(peer.getId());
            }
        }
        return ids;
    }

    /** Resumes the peers, and returns them as they are afterwards. */
    public static List<Peer> run(Session session, List<String> ids, MutationOptions options) {
        try {
            return ids.stream()
                    .map(id -> ResumePeerRequest.newBuilder().setId(id).build())
                    .map(request -> session.call(PeerServiceGrpc.getResumePeerMethod(), request, options)
                            .getPeer())
                    .toList();
        } catch (RegistryException e) {
            throw DrainErrors.needsApproval(e) ? DrainErrors.approvalRequired(e) : e;
        }
    }
}
