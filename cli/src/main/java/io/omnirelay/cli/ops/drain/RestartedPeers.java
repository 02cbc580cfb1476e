package io.omnirelay.cli.ops.drain;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Poller.UnmetCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks that the peers of a rolling drain's latest batch keep running. A broken version often crashes only when it
 * receives its first calls or shards. Not thread-safe.
 */
final class RestartedPeers {
    private final Poller poller;
    private final Function<String, Optional<Peer>> finder;
    /** The peers as they were when they came back. */
    private final List<Peer> peers = new ArrayList<>();

    /** @param finder returns the current record of a peer, or empty if it has been deleted */
    RestartedPeers(Poller poller, Function<String, Optional<Peer>> finder) {
        this.poller = poller;
        this.finder = finder;
    }

    void add(Peer peer) {
        peers.add(peer);
    }

    void clear() {
        peers.clear();
    }

    /**
     * Waits until each peer has renewed its lease again, and returns false if the wait was stopped.
     *
     * @throws io.meshkit.api.RegistryException if a peer has left, or has registered anew
     */
    boolean awaitRenewals(LeaseRenewals renewals) {
        return poller.await(() -> {
            // Every peer is polled each time, so that their renewals are observed together.
            List<String> silentIds = peers.stream()
                    .filter(peer -> !renewals.isRenewing(requireSameProcess(peer)))
                    .map(Peer::getId)
                    .toList();
            return silentIds.stream()
                    .findFirst()
                    .map(id -> new UnmetCondition(
                            "checking that " + id + " keeps running",
                            id + " has stopped renewing its lease since its restart; check its log"));
        });
    }

    private Peer requireSameProcess(Peer restarted) {
        return finder.apply(restarted.getId())
                .filter(peer -> peer.getStatus() != PeerStatus.PEER_STATUS_LEFT
                        && peer.getLease().getId() == restarted.getLease().getId())
                .orElseThrow(() -> RegistryException.precondition(
                        "peer " + restarted.getId()
                                + " stopped or lost its lease soon after it was returned to service",
                        "No more peers were restarted. Check its log before you continue, because it may have"
                                + " crashed. With --run, it is restarted again first, unless it had a new id or"
                                + " you cordon it. `omnirelay mesh peers list` shows any peers that are still"
                                + " drained."));
    }
}
