package io.meshkit.server.leader.leases;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ReleaseExpiryGuardRequest;
import io.meshkit.v1.ReleaseExpiryGuardResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Serves the lease RPCs on the Raft leader, by delegating to the {@link Lessor}, which tracks lease deadlines in
 * memory. On any other node, all methods throw NO_LEADER. Thread-safe; {@link #keepAlive} and {@link #list} block.
 */
public final class LeaderLeaseHandler {
    private static final int HELD_ROLES_MAX = 1_000;

    private final NodeId self;
    private final Lessor lessor;
    private final Consumer<List<Long>> requireOwnRegion;

    /** @param requireOwnRegion throws if one of the leases belongs to another region */
    public LeaderLeaseHandler(NodeId self, Lessor lessor, Consumer<List<Long>> requireOwnRegion) {
        this.self = self;
        this.lessor = lessor;
        this.requireOwnRegion = requireOwnRegion;
    }

    public KeepAliveResponse keepAlive(KeepAliveRequest request, Deadline deadline) {
        return KeepAliveResponse.newBuilder()
                .addAllLeases(
                        withRegionCheck(request.getIdsList(), () -> lessor.keepAlive(request.getIdsList(), deadline)))
                .build();
    }

    public ListLeasesResponse list(ListLeasesRequest request, Deadline deadline) {
        return ListLeasesResponse.newBuilder()
                .addAllLeases(
                        withRegionCheck(request.getIdsList(), () -> lessor.describe(request.getIdsList(), deadline)))
                .build();
    }

    /**
     * Checks that the leases belong to this region both before and after the call, because a failover to another region
     * may happen while the call waits to confirm the Raft leadership.
     */
    private List<LeaseStatus> withRegionCheck(List<Long> ids, Supplier<List<LeaseStatus>> call) {
        requireOwnRegion.accept(ids);
        List<LeaseStatus> leases = call.get();
        requireOwnRegion.accept(ids);
        return leases;
    }

    public GetLeaseSummaryResponse summary() {
        LeaseCounts counts = lessor.counts();
        // The term is -1 if this node tracks no leases, because it is not the leader.
        if (counts.term() < 0) {
            throw Lessor.notManagingLeases();
        }
        // Suspect leases are past their TTL and in their grace period. Held leases are held back by the guard.
        GetLeaseSummaryResponse.Builder summary = GetLeaseSummaryResponse.newBuilder()
                .setLeader(self.value())
                .setTerm(counts.term())
                .setAlive(counts.alive())
                .setSuspect(counts.suspect())
                .setHeld(counts.held())
                .setGuardEngaged(counts.guardEngaged());
        if (counts.guardEngaged()) {
            describeHold(counts.guard(), summary);
        }
        if (counts.guardHoldMaxMs() > 0) {
            summary.setGuardHoldMax(Durations.fromMillis(counts.guardHoldMaxMs()));
        }
        // A disabled guard has no limit, which is reported as 2^53; larger numbers are not exact in JSON.
        return summary.setGuardExpiriesMax(Math.min(counts.guardExpiriesMax(), 1L << 53))
                .build();
    }

    private void describeHold(GuardStatus guard, GetLeaseSummaryResponse.Builder summary) {
        summary.setGuardEngagedAt(Timestamps.fromMillis(guard.sinceMs())).setGuardReason(guard.reason());
        if (guard.untilMs() > 0) {
            summary.setHeldUntil(Timestamps.fromMillis(guard.untilMs()));
        }
        Map<String, Long> countsByRole = guard.peers().stream()
                .map(lessor.rolesByPeer()::get)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(role -> role, TreeMap::new, Collectors.counting()));
        countsByRole.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(HELD_ROLES_MAX)
                .forEach(entry -> summary.putHeldRoles(entry.getKey(), entry.getValue()));
    }

    /** Releases the {@link ExpiryGuard}, so that the leases that it has held back expire. */
    public ReleaseExpiryGuardResponse release(ReleaseExpiryGuardRequest request) {
        return ReleaseExpiryGuardResponse.newBuilder()
                .setReleased(lessor.releaseGuard(request.getReason()))
                .build();
    }
}
