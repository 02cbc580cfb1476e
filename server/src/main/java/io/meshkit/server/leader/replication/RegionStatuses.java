package io.meshkit.server.leader.replication;

import io.meshkit.domain.validation.Times;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Computes the replication status of every region, including how far each lags behind the primary. It uses the latest
 * poll of each {@link RegionLink}, this node's connection to another region. A region's sequence is the number of the
 * last replicated change that it has.
 */
final class RegionStatuses {
    private RegionStatuses() {}

    /** Returns the statuses from the cached poll results, sorted by region name. */
    static List<RegionStatus> cached(RegionView regions) {
        return compute(
                regions, regions.links().stream().map(RegionLink::lastResult).toList());
    }

    /** Polls all regions in parallel, waits briefly, and returns the statuses. */
    static List<RegionStatus> refreshed(RegionView regions) {
        List<CompletableFuture<RegionLink.PollResult>> results =
                regions.links().stream().map(RegionLink::refresh).toList();
        return compute(regions, results.stream().map(CompletableFuture::join).toList());
    }

    private static List<RegionStatus> compute(RegionView regions, List<RegionLink.PollResult> results) {
        RegionState localState = regions.localState();
        if (localState.getRegion().isEmpty()) {
            return List.of();
        }
        String primary = regions.newestTopology().primary();
        RegionStatus.Builder localStatus = RegionStatus.newBuilder()
                .setRegion(localState.getRegion())
                .setState(localState)
                .setReachable(true);
        long sequence = localState.getPosition().getSequence();
        for (RegionLink.PollResult result : results) {
            if (result.status().getRegion().equals(primary)
                    && localState.getRole() == RegionRole.REGION_ROLE_FOLLOWER
                    && sequence(result.status()) > sequence) {
                // ownLagMs is this region's lag behind the primary, measured at the poll when this region was at
                // ownSequence. If no change has arrived since, the lag has grown by the age of the poll.
                long lagMs = result.ownLagMs() + (result.ownSequence() == sequence ? result.ageMs() : 0);
                localStatus.setLagRecords(sequence(result.status()) - sequence).setLag(Times.duration(lagMs));
            }
        }
        List<RegionStatus> statuses = new ArrayList<>(List.of(localStatus.build()));
        for (RegionLink.PollResult result : results) {
            RegionStatus status = result.status();
            // An unreachable region's lag keeps growing, so recompute it from its last known sequence.
            RegionStatus.Builder remoteStatus = (status.getReachable() ? status : regions.withLag(status))
                    .toBuilder().setSilentFor(Times.duration(result.ageMs()));
            if (status.getRegion().equals(primary)) {
                remoteStatus.clearLagRecords().clearLag();
            } else if (localStatus.getLagRecords() > 0
                    && status.getState().getRole() == RegionRole.REGION_ROLE_FOLLOWER) {
                // The remote region's lag was measured against this region, which is itself behind the primary, so
                // correct it.
                remoteStatus.setLagRecords(Math.max(0, sequence + localStatus.getLagRecords() - sequence(status)));
                if (sequence(status) <= sequence && Times.ms(remoteStatus.getLag()) < Times.ms(localStatus.getLag())) {
                    remoteStatus.setLag(localStatus.getLag());
                }
            }
            statuses.add(remoteStatus.build());
        }
        statuses.sort(Comparator.comparing(RegionStatus::getRegion));
        return statuses;
    }

    private static long sequence(RegionStatus status) {
        return status.getState().getPosition().getSequence();
    }
}
