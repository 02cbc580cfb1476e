package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.LogTimeRewind;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.RestoreRow;
import io.meshkit.v1.RevisionRange;
import io.meshkit.v1.StateRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mutable copy of the state row, which holds the registry's global metadata: revision, log time, feature level,
 * record counts and so on. It is read when a Raft log entry is applied, and written back at the end. Each command works
 * on its own copy, which is adopted only if the command is accepted.
 *
 * <p>Log time ({@code timeMs}) comes from the timestamps in the Raft log. The feature level determines which features
 * are enabled, and is raised after an upgrade. The journal is the hash-chained change history, with one audit entry per
 * revision.
 */
final class StateCounters {
    long revision;
    long timeMs;
    /** Grows with each failover to another region. */
    long failoverEpoch;
    /** The last lease id or fencing token issued. */
    long lastGrant;
    /** The hash of the newest audit entry. */
    ByteString chainHash;
    /**
     * The key at which the last sweep of expired request outcomes stopped. Outcomes are stored to deduplicate retries.
     */
    ByteString dedupeSweptKey;
    /** The number of commands since the last sweep of expired request outcomes. */
    int commandsSinceDedupeSweep;

    /** The oldest revision from which a watch can resume. */
    long lowWatermark;

    long oldestAuditRevision;
    long journalBytes;
    /** The hash that precedes the oldest retained audit entry. */
    ByteString auditBaseHash;
    /** The revision of the last change to access control; 0 if there was none, and then access is not checked. */
    long accessRevision;
    /** Revision of the last change of a policy; 0 if there was none, and then no policy is checked. */
    long policyRevision;
    /** The revision of the last change to a quota; 0 if there was none, and then quota usage is not tracked. */
    long quotaRevision;

    /** The maximum number of peers; 0 for the default. */
    long peersMax;

    int featureLevel;
    /** The release that raised the feature level, for error messages. */
    String featureVersion;

    /** The feature level at which the quorum was created; 0 if that was 1 or 2. */
    int firstFeatureLevel;

    /** The progress of the running restore from a backup, or null. */
    @Nullable
    RestoreRow restore;

    /** Exceeds every fencing epoch of a shard that was issued before the last restore or failover; 0 if there was none. */
    long epochBase;

    /** The state of cross-region replication; its name is empty if the quorum is not replicated. */
    RegionRow region;

    /** The highest record revision assigned in any region; 0 if records were never replicated. */
    long lastModRevision;

    /** The revisions that are missing between kept audit entries, oldest first. Immutable. */
    List<RevisionRange> journalGaps;

    /** The occasions on which an administrator moved log time back. Immutable. */
    List<LogTimeRewind> rewinds;

    /** The log time of the last {@link #raiseFencingCounters}, which a restore, recovery or forced failover calls. */
    long raisedAtMs;

    /** The revision at which the last restore has finished. */
    long restoredRevision;

    /** The start of the largest recent forward jump of log time, which ended at {@code jumpToMs}. */
    long jumpFromMs;

    long jumpToMs;

    /** The record key at which the repair of future timestamps resumes after log time was moved back, or empty. */
    ByteString deadlineRepairCursor;

    /** The number of records by kind. Copy-on-write, because few commands change it. */
    private TreeMap<String, Long> counts;

    private StateCounters(StateRow row) {
        revision = row.getRevision();
        timeMs = row.getTimeMs();
        failoverEpoch = row.getFailoverEpoch();
        lastGrant = row.getLastGrant();
        chainHash = row.getChainHash();
        dedupeSweptKey = row.getDedupeSweptKey();
        commandsSinceDedupeSweep = row.getDedupeUnsweptCommands();
        lowWatermark = row.getLowWatermarkRevision();
        oldestAuditRevision = row.getAuditOldestRevision();
        journalBytes = row.getJournalBytes();
        auditBaseHash = row.getAuditBaseHash();
        accessRevision = row.getAccessRevision();
        policyRevision = row.getPolicyRevision();
        quotaRevision = row.getQuotaRevision();
        peersMax = row.getPeersMax();
        featureLevel = FeatureLevel.of(row);
        featureVersion = row.getFeatureVersion();
        firstFeatureLevel = row.getFirstFeatureLevel();
        restore = row.hasRestore() ? row.getRestore() : null;
        epochBase = row.getEpochBase();
        region = row.getRegion();
        lastModRevision = row.getLastModRevision();
        journalGaps = row.getJournalGapsList();
        rewinds = row.getRewindsList();
        raisedAtMs = row.getRaisedAtMs();
        restoredRevision = row.getRestoredRevision();
        jumpFromMs = row.getStepFromMs();
        jumpToMs = row.getStepToMs();
        deadlineRepairCursor = row.getDeadlinesFromKey();
        counts = new TreeMap<>();
        for (StateRow.RecordCount count : row.getCountsList()) {
            counts.put(count.getKind(), count.getRecords());
        }
    }

    private StateCounters(StateCounters other) {
        revision = other.revision;
        timeMs = other.timeMs;
        failoverEpoch = other.failoverEpoch;
        lastGrant = other.lastGrant;
        chainHash = other.chainHash;
        dedupeSweptKey = other.dedupeSweptKey;
        commandsSinceDedupeSweep = other.commandsSinceDedupeSweep;
        lowWatermark = other.lowWatermark;
        oldestAuditRevision = other.oldestAuditRevision;
        journalBytes = other.journalBytes;
        auditBaseHash = other.auditBaseHash;
        accessRevision = other.accessRevision;
        policyRevision = other.policyRevision;
        quotaRevision = other.quotaRevision;
        peersMax = other.peersMax;
        featureLevel = other.featureLevel;
        featureVersion = other.featureVersion;
        firstFeatureLevel = other.firstFeatureLevel;
        restore = other.restore;
        epochBase = other.epochBase;
        region = other.region;
        lastModRevision = other.lastModRevision;
        journalGaps = other.journalGaps;
        rewinds = other.rewinds;
        raisedAtMs = other.raisedAtMs;
        restoredRevision = other.restoredRevision;
        jumpFromMs = other.jumpFromMs;
        jumpToMs = other.jumpToMs;
        deadlineRepairCursor = other.deadlineRepairCursor;
        counts = other.counts;
    }

    static StateCounters read(StoreView view) {
        return new StateCounters(StateRows.read(view));
    }

    StateCounters copy() {
        return new StateCounters(this);
    }

    /** Returns the highest revision, lease id and epochs issued so far. */
    RegistryCounters issuedCounters() {
        return RegistryCounters.newBuilder()
                .setRevision(revision)
                .setGrant(lastGrant)
                .setEpochBase(epochBase)
                .setModRevision(lastModRevision)
                .setFailoverEpoch(failoverEpoch)
                .build();
    }

    /** Raises lease ids, fencing tokens and epochs to the floor, which must be above all of them. */
    void raiseFencingCounters(long floor) {
        lastGrant = floor;
        epochBase = floor;
        failoverEpoch = floor;
        if (featureLevel >= FeatureLevel.DEADLINES) {
            raisedAtMs = timeMs;
            // Restarts the repair of future timestamps: the records come from a registry whose clock may have been
            // ahead.
            deadlineRepairCursor = LogTime.FIRST_KEY;
        }
    }

    /** Makes the revision jump ahead, so that the next audit entry gets the given revision, and records the gap. */
    void skipTo(long nextRevision) {
        // If the journal is empty, it simply starts at the new revision, and there is no gap.
        if (revision < Math.max(1, oldestAuditRevision)) {
            oldestAuditRevision = nextRevision;
        } else if (nextRevision > revision + 1) {
            RevisionRange gap = RevisionRange.newBuilder()
                    .setFirst(revision + 1)
                    .setLast(nextRevision - 1)
                    .build();
            journalGaps = Stream.concat(journalGaps.stream(), Stream.of(gap)).toList();
        }
        revision = nextRevision - 1;
    }

    /** Records that the audit entries up to the revision were removed. */
    void onCompacted(long lastRemovedRevision) {
        oldestAuditRevision = lastRemovedRevision + 1;
        // If the journal would then begin with a gap, it begins after that gap instead.
        while (!journalGaps.isEmpty() && journalGaps.getFirst().getFirst() <= oldestAuditRevision) {
            oldestAuditRevision =
                    Math.max(oldestAuditRevision, journalGaps.getFirst().getLast() + 1);
            journalGaps = journalGaps.subList(1, journalGaps.size());
        }
        lowWatermark = Math.max(lowWatermark, oldestAuditRevision);
    }

    byte[] chainHashBytes() {
        return chainHash.isEmpty() ? new byte[StateRows.HASH_BYTES] : chainHash.toByteArray();
    }

    void setChainHash(byte[] hash) {
        chainHash = UnsafeByteOperations.unsafeWrap(hash);
    }

    /** Returns the number of records of the named kind, or of leases for {@link LeaseRows#COUNT_NAME}. */
    long count(String name) {
        return counts.getOrDefault(name, 0L);
    }

    void adjustCount(String name, int delta) {
        counts = new TreeMap<>(counts);
        counts.put(name, count(name) + delta);
    }

    void resetCount(String name) {
        counts = new TreeMap<>(counts);
        counts.remove(name);
    }

    void write(Overlay overlay) {
        StateRow.Builder row = StateRow.newBuilder()
                .setRevision(revision)
                .setTimeMs(timeMs)
                .setFailoverEpoch(failoverEpoch)
                .setLastGrant(lastGrant)
                .setChainHash(chainHash)
                .setDedupeSweptKey(dedupeSweptKey)
                .setDedupeUnsweptCommands(commandsSinceDedupeSweep)
                .setLowWatermarkRevision(lowWatermark)
                .setAuditOldestRevision(oldestAuditRevision)
                .setJournalBytes(journalBytes)
                .setAuditBaseHash(auditBaseHash)
                .setAccessRevision(accessRevision)
                .setPolicyRevision(policyRevision)
                .setQuotaRevision(quotaRevision)
                .setPeersMax(peersMax);
        if (featureLevel > FeatureLevel.FIRST) {
            row.setFeatureLevel(featureLevel).setFeatureVersion(featureVersion).setFirstFeatureLevel(firstFeatureLevel);
        }
        if (restore != null) {
            row.setRestore(restore);
        }
        if (!region.getName().isEmpty()) {
            row.setRegion(region);
        }
        row.setEpochBase(epochBase)
                .setLastModRevision(lastModRevision)
                .addAllJournalGaps(journalGaps)
                .addAllRewinds(rewinds)
                .setRaisedAtMs(raisedAtMs)
                .setRestoredRevision(restoredRevision)
                .setStepFromMs(jumpFromMs)
                .setStepToMs(jumpToMs)
                .setDeadlinesFromKey(deadlineRepairCursor);
        for (Map.Entry<String, Long> count : counts.entrySet()) {
            row.addCountsBuilder().setKind(count.getKey()).setRecords(count.getValue());
        }
        overlay.put(Tables.META, StateRows.STATE_KEY, Bytes.of(row.build()));
    }
}
