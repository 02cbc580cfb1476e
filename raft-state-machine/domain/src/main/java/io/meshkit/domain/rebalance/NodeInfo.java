package io.meshkit.domain.rebalance;

import io.meshkit.v1.PeerHealth;
import java.util.Optional;

/**
 * A node as read from the store, before its health and its rank are evaluated.
 *
 * @param capacity 0 if there is no limit
 * @param leaseTtlMs the TTL of its worker's lease; 0 if it has no worker
 * @param registeredAtMs when its worker registered, Unix ms; 0 if it has no worker
 * @param recoveredAtMs when its worker last started a shard after a failure, Unix ms; 0 if it has not
 * @param isCandidate true if it has a worker or the policy selects it; false if it merely owns shards
 */
record NodeInfo(
        String id,
        String region,
        String zone,
        String clusterId,
        Optional<PeerHealth> health,
        double weight,
        double capacity,
        long leaseTtlMs,
        long registeredAtMs,
        long recoveredAtMs,
        boolean isCandidate) {}
