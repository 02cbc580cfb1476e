package io.meshkit.server.leader.upkeep;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.audit.KeptRevisions;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.config.JournalSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.StateRow;
import java.util.OptionalLong;

/**
 * The retention policy of the journal, the stored history of changes. It computes the revision up to which the leader
 * compacts the journal, so that all of the limits hold.
 *
 * @param revisionsMax the maximum number of entries; 0 means unlimited
 * @param bytesMax the maximum encoded size; 0 means unlimited
 * @param ageMaxMs the maximum age, by the timestamps of the Raft log; 0 means unlimited
 */
public record JournalRetention(long revisionsMax, long bytesMax, long ageMaxMs) {
    /** The maximum number of revisions that one compaction by size or age removes. */
    private static final long BATCH_REVISIONS_MAX = 500;

    public static JournalRetention of(ServerConfig config) {
        return new JournalRetention(
                config.get(JournalSettings.REVISIONS_MAX),
                config.get(JournalSettings.BYTES_MAX),
                config.get(JournalSettings.AGE_MAX_MS));
    }

    /**
     * Returns the oldest revision to retain, or empty if no compaction is needed.
     *
     * @param trustedNowMs the current time without recent forward clock jumps, so that a wrong clock expires nothing
     */
    OptionalLong keepFrom(StoreView view, long trustedNowMs) {
        KeptRevisions keptRevisions = StateMeta.keptRevisions(view);
        long entries = keptRevisions.count();
        // A former primary that a forced failover has invalidated keeps its whole journal, because that is the only
        // record of the changes that the new primary lacks.
        if (entries <= 1 || RegionStates.row(view).getRole() == RegionRole.REGION_ROLE_INVALIDATED) {
            return OptionalLong.empty();
        }
        if (revisionsMax > 0 && entries > revisionsMax) {
            return OptionalLong.of(keptRevisions.revisionAt(entries - revisionsMax));
        }
        long oldestRevision = keptRevisions.revisionAt(0);
        long endRevision = keptRevisions.revisionAt(Math.min(entries - 1, BATCH_REVISIONS_MAX));
        boolean tooLarge = bytesMax > 0 && StateMeta.journalBytes(view) > bytesMax;
        return tooLarge
                ? OptionalLong.of(bySize(view, oldestRevision, endRevision))
                : byAge(view, oldestRevision, endRevision, trustedNowMs);
    }

    /**
     * Returns the oldest revision to retain under the size limit.
     *
     * @param endRevision the entries from this revision on are always retained
     */
    private long bySize(StoreView view, long oldestRevision, long endRevision) {
        long excessBytes = StateMeta.journalBytes(view) - bytesMax;
        // The bytes still to be removed, and the first revision to retain.
        long[] state = {excessBytes, oldestRevision};
        Journal.scan(view, oldestRevision, endRevision, entry -> {
            state[0] -= entry.getSerializedSize();
            state[1] = entry.getRevision() + 1;
            return state[0] > 0;
        });
        return state[1];
    }

    private OptionalLong byAge(StoreView view, long oldestRevision, long endRevision, long trustedNowMs) {
        if (ageMaxMs <= 0) {
            return OptionalLong.empty();
        }
        StateRow state = StateMeta.row(view);
        long cutoffMs = Math.min(state.getTimeMs(), trustedNowMs) - ageMaxMs;
        long[] keepFrom = {oldestRevision};
        Journal.scan(view, oldestRevision, endRevision, entry -> {
            boolean isExpired = Times.unixMs(LogTime.effectiveTime(state, entry)) < cutoffMs;
            if (isExpired) {
                keepFrom[0] = entry.getRevision() + 1;
            }
            return isExpired;
        });
        return keepFrom[0] == oldestRevision ? OptionalLong.empty() : OptionalLong.of(keepFrom[0]);
    }
}
