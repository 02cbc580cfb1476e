package io.meshkit.server.leader.upkeep;

import io.meshkit.domain.upkeep.LeftPeers;
import io.meshkit.server.runtime.config.LeasesSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RemoveLeftPeersRequest;
import java.util.Optional;

/**
 * Decides when the leader deletes the records of peers (service instances) that have deregistered or whose lease has
 * expired, and whose status is therefore {@code left}.
 *
 * @param removalMode "true", "false", or "auto", which removes them unless the quorum was created by an older release
 * @param retentionMs how long such a record is retained after its last change
 */
public record PeerRetention(String removalMode, long retentionMs) {
    public static PeerRetention fromConfig(ServerConfig config) {
        return new PeerRetention(
                config.get(LeasesSettings.REMOVE_LEFT_PEERS), config.get(LeasesSettings.REMOVE_LEFT_PEERS_AFTER_MS));
    }

    /**
     * Returns true if the mode is "auto" and removal is off, because an older release created the
     * cluster. The operator must then opt in by setting the mode to "true".
     */
    public boolean awaitsOptIn(StoreView view) {
        return removalMode.equals("auto") && !LeftPeers.areRemovedByDefault(view);
    }

    /** Returns the request that removes a batch of expired peer records, if there are any. */
    Optional<RemoveLeftPeersRequest> nextRemovalRequest(StoreView view, long nowMs) {
        return removalMode.equals("false") || awaitsOptIn(view)
                ? Optional.empty()
                : LeftPeers.nextRemoval(view, nowMs - retentionMs);
    }
}
