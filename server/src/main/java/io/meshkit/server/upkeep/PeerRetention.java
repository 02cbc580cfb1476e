package io.meshkit.server.upkeep;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.upkeep.LeftPeers;
import io.meshkit.server.config.ServerConfig;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RemoveLeftPeersRequest;
import java.util.Optional;

/**
 * How long peers that have left are kept.
 *
 * @param remove as in the setting {@code leases.remove-left-peers}
 */
public record PeerRetention(String remove, long afterMs) {
    public static PeerRetention of(ServerConfig.Leases config) {
        return new PeerRetention(config.removeLeftPeers(), config.removeLeftPeersAfterMs());
    }

    /** Whether the quorum could remove such peers, and does not because its operator has not decided yet. */
    public boolean awaitsOptIn(StoreView view) {
        return remove.equals("auto")
                && StateMeta.featureLevel(view) >= FeatureLevel.PEER_INDEXES
                && !LeftPeers.areRemovedByDefault(view);
    }

    /** The command that removes some of them, if any are due. */
    Optional<RemoveLeftPeersRequest> next(StoreView view, long nowMs) {
        return remove.equals("false") || awaitsOptIn(view) ? Optional.empty() : LeftPeers.next(view, nowMs - afterMs);
    }
}
