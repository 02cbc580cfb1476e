package io.omnirelay.cli.ops.drain;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.Etags;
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

    /**
     * Returns the matching peers that a drain with this selector, or a wider one, took out of service. A
     * quarantine is not lifted.
     *
     * @param force whether to include the peers that were drained in another way
     */
    public static List<Peer> select(Session session, String selector, boolean force, Streams streams) {
        FleetSelector parsed = FleetSelector.parse(selector);
        List<Peer> peers = new ArrayList<>();
        List<String> otherIds = new ArrayList<>();
        for (Peer peer : parsed.requirePeers(session)) {
            String drainSelector = peer.getDrain().getSelectedBy();
            if (peer.getQuarantined()) {
                streams.note("skipped " + peer.getId() + ", which is quarantined");
            } else if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINING
                    || peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
                if (force || (!drainSelector.isEmpty() && parsed.narrows(drainSelector))) {
                    peers.add(peer);
                } else {
                    otherIds.add(peer.getId());
                }
            }
        }
        if (!otherIds.isEmpty()) {
            if (peers.isEmpty()) {
                throw RegistryException.precondition(
                        "no peer was resumed, because these are not recorded as drained with " + selector + ": "
                                + String.join(", ", otherIds),
                        "Resume them by id, or add --force to resume every drained peer that matches.");
            }
            streams.note("skipped, because another drain took them out of service: " + String.join(", ", otherIds));
        }
        return peers;
    }

    /** Resumes the peers unless they have changed, and returns them as they are afterwards. */
    public static List<Peer> run(Session session, List<Peer> peers, MutationOptions options) {
        try {
            return peers.stream()
                    .map(peer -> session.call(
                                    PeerServiceGrpc.getResumePeerMethod(),
                                    ResumePeerRequest.newBuilder()
                                            .setId(peer.getId())
                                            .build(),
                                    options.toBuilder()
                                            .setIfMatch(Etags.etagOf(peer.getMeta()))
                                            .build())
                            .getPeer())
                    .toList();
        } catch (RegistryException e) {
            throw PeerDrain.needsApproval(e) ? PeerDrain.approvalRequired(e) : e;
        }
    }
}
