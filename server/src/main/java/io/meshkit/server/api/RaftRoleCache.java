package io.meshkit.server.api;

import io.meshkit.raft.Replica;
import java.util.concurrent.TimeUnit;

/**
 * Caches this node's Raft role, which every read response reports. Fetching the replica's status for each read would be
 * too expensive, so the role may be up to {@link #AGE_NANOS_MAX} old; only whether the node is the leader is always
 * current. Thread-safe.
 */
final class RaftRoleCache {
    private static final long AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String LEADER = "leader";

    private final Replica replica;
    private volatile CachedRole cachedRole;

    private record CachedRole(String role, long atNanos) {}

    RaftRoleCache(Replica replica) {
        this.replica = replica;
        this.cachedRole = new CachedRole(replica.status().role(), System.nanoTime());
    }

    String get() {
        if (replica.isLeader()) {
            return LEADER;
        }
        CachedRole entry = cachedRole;
        if (entry.role().equals(LEADER) || System.nanoTime() - entry.atNanos() > AGE_NANOS_MAX) {
            entry = new CachedRole(replica.status().role(), System.nanoTime());
            cachedRole = entry;
        }
        return entry.role();
    }
}
