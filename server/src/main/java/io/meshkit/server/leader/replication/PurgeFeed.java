package io.meshkit.server.leader.replication;

import io.meshkit.client.CallSettings;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.v1.CopyPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentResponse;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.SnapshotServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread with which the Raft leader copies the hashes of the content that the other regions have purged.
 * The records of purges replicate as usual, but a region can hash only the content that it has had itself.
 */
final class PurgeFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeFeed.class);
    private static final long POLL_INTERVAL_MS = 2_000;
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(10);

    private final RegionView regions;
    private final LeaderLog log;
    private final BackgroundLoop loop = new BackgroundLoop("purge-feed", this::step);

    /** The generation of each region up to which everything is copied. */
    private final Map<RegionLink, Long> copiedGenerations = new HashMap<>();

    PurgeFeed(RegionView regions, LeaderLog log) {
        this.regions = regions;
        this.log = log;
    }

    PurgeFeed start() {
        loop.start();
        return this;
    }

    private void step() throws InterruptedException {
        List<RegionLink> links = regions.links();
        // A region that was away may have been recovered, and then counts from the start.
        copiedGenerations.keySet().removeIf(link -> !links.contains(link) || !hasHashes(link));
        for (RegionLink link : links) {
            try {
                if (hasHashes(link) && log.replica().featureLevel() >= FeatureLevel.PURGE_HASHES) {
                    copyFrom(link);
                }
            } catch (RuntimeException e) {
                LOG.debug("Failed to copy the hashes of purged content; will retry", e);
            }
        }
        Thread.sleep(POLL_INTERVAL_MS);
    }

    private boolean hasHashes(RegionLink link) {
        RegionStatus status = link.lastResult().status();
        return status.getReachable()
                && status.getState().getFeatureLevel() >= FeatureLevel.PURGE_HASHES
                && ConfigKind.CONFIG.isReplicatedByDefault(
                        regions.newestTopology().record().getScope());
    }

    private void copyFrom(RegionLink link) {
        ListPurgedContentRequest.Builder request =
                ListPurgedContentRequest.newBuilder().setKnownGeneration(copiedGenerations.getOrDefault(link, 0L));
        // A hash that is added meanwhile may fall into an earlier page, so the lowest generation counts.
        long generation = Long.MAX_VALUE;
        do {
            ListPurgedContentResponse page = link.client()
                    .exchange(
                            SnapshotServiceGrpc.getListPurgedContentMethod(),
                            request.build(),
                            CallSettings.DEFAULT.withDeadline(PAGE_TIMEOUT))
                    .response();
            List<PurgedContentHash> unknown = log.replica()
                    .read(view -> page.getHashesList().stream()
                            .filter(hash -> !PurgedHashes.isKnown(view, hash))
                            .toList());
            if (!unknown.isEmpty()) {
                Replicator.propose(
                        log,
                        CopyPurgedContentRequest.newBuilder()
                                .addAllHashes(unknown)
                                .build());
            }
            generation = Math.min(generation, page.getGeneration());
            request.setFromKey(page.getNextKey());
        } while (!request.getFromKey().isEmpty());
        copiedGenerations.put(link, generation);
    }

    @Override
    public void close() {
        loop.close();
    }
}
