package io.omnirelay.cli.ops.drain;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.omnirelay.cli.common.Session;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects whether a peer's process is running, by polling its lease. The status ALIVE does not prove that, because a
 * lease outlasts a killed process. Not thread-safe.
 */
final class LeaseRenewals {
    /** One is not enough, because a new Raft leader also extends the leases. */
    private static final int RENEWALS_MIN = 2;

    /** Clients renew after a third of the TTL, so longer leases would hold up each batch for minutes or hours. */
    private static final long TTL_SECONDS_MAX = 120;

    private record Observation(long remainingMs, int renewals) {}

    private final Session session;
    private final OptionalChecks checks;
    private final Map<Long, Observation> byLeaseId = new HashMap<>();

    LeaseRenewals(Session session, OptionalChecks checks) {
        this.session = session;
        this.checks = checks;
    }

    /** Returns true if the peer is alive and, if that can be checked, has renewed its lease since the first call. */
    boolean isRenewing(Peer peer) {
        boolean isAlive = peer.getStatus() == PeerStatus.PEER_STATUS_ALIVE;
        if (!isAlive || !peer.hasLease()) {
            return isAlive;
        }
        if (hasLongLease(peer)) {
            checks.skip(
                    "that peers with a TTL above " + TTL_SECONDS_MAX + " s are running again",
                    "they renew their leases too rarely");
            return true;
        }
        return checks.read(
                        "that peers renew their leases",
                        () -> hasRenewed(peer.getLease().getId()))
                .orElse(true);
    }

    static boolean hasLongLease(Peer peer) {
        return peer.getLease().getTtl().getSeconds() > TTL_SECONDS_MAX;
    }

    /** Returns true if {@link #isRenewing} has observed the peer's renewals, rather than assumed them. */
    boolean hasSeenRenewals(Peer peer) {
        Observation last = byLeaseId.get(peer.getLease().getId());
        return last != null && last.renewals() >= RENEWALS_MIN;
    }

    private boolean hasRenewed(long id) {
        LeaseStatus lease = session.call(
                        LeaseServiceGrpc.getListLeasesMethod(),
                        ListLeasesRequest.newBuilder().addIds(id).build())
                .getLeases(0);
        if (lease.getState() != LeaseState.LEASE_STATE_ALIVE) {
            return false;
        }
        long remainingMs = Durations.toMillis(lease.getRemaining());
        Observation last = byLeaseId.getOrDefault(id, new Observation(remainingMs, 0));
        int renewals = last.renewals() + (remainingMs > last.remainingMs() ? 1 : 0);
        byLeaseId.put(id, new Observation(remainingMs, renewals));
        return renewals >= RENEWALS_MIN;
    }
}
