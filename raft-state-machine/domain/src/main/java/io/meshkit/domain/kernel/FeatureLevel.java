package io.meshkit.domain.kernel;

import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.StateRow;

/**
 * The feature levels, which keep replicas identical during a rolling upgrade. The quorum's level is stored in the
 * replicated state, is raised once all members are upgraded, and never goes down. Each constant is the level from which
 * one behaviour applies.
 *
 * <p>Members of two versions apply the same log and must produce the same state, so any change to commands, rows,
 * limits or decisions is gated: new fields and operations declare a level in their protos, and a handler checks
 * {@link CommandContext#featureLevel}. Each release begins a new level; see docs/internals/development.md.
 */
public final class FeatureLevel {
    /** The level of the first release, which has no notion of levels. */
    public static final int FIRST = 1;
    /**
     * Permissions are checked before any other error is reported, and only administrators may change records that
     * configure the registry. Neither the last administrator's credential nor its role binding can be removed.
     */
    public static final int STRICT_ACCESS = 2;
    /** The last use of a token is recorded. */
    public static final int TOKEN_USE = 2;
    /** The initial certificates of the founding members can be renewed. */
    public static final int FIRST_CERTIFICATES = 2;
    /** A shard records the worker process that holds it, and cannot be assigned to a peer whose status is LEFT. */
    public static final int OWNERSHIP = 2;

    /**
     * After a restore, a recovery or a forced failover, revisions and fencing tokens continue above the
     * {@link FencingFloor}. A restore waits for the backup's leases to expire, does not undo revocations, and is
     * allowed in a primary region.
     */
    public static final int RECOVERY = 3;
    /** Upserting a shard without naming an owner does not take it from its current worker. */
    public static final int UPSERT_KEEPS_WORKER = 3;
    /** A shard's holder is asked to release it only once the next owner's worker has claimed it. */
    public static final int RELEASE_AFTER_CLAIM = 3;
    /** Peers are indexed by role, label and the time their status became LEFT, so that old ones can be removed. */
    public static final int PEER_INDEXES = 3;
    /** Shards are indexed by label. */
    public static final int SHARD_LABELS = 3;
    /** The limit on peers can be changed. */
    public static final int PEER_LIMIT = 3;

    /** Config documents can be larger, and their recent versions survive compaction of the change history. */
    public static final int CONFIG_FILES = 3;
    /**
     * Regions can share credentials: revoked tokens leave tombstones, and a renewed certificate records when its
     * workload first joined.
     */
    public static final int SHARED_CREDENTIALS = 3;
    /** Members share the keys of the CAs, which can be rotated. A member's renewed certificate can gain host names. */
    public static final int AUTHORITIES = 3;
    /** An administrator can move the state machine's clock back after a leader's clock was wrong. */
    public static final int REWIND = 3;
    /** An audit entry is stored without repeating the unchanged part of a record. */
    public static final int PACKED_JOURNAL = 3;

    /**
     * Commands and log entries have cost limits. Responses stored to deduplicate retries count against a per-principal
     * quota.
     */
    public static final int BUDGET = 4;

    /** Once the limit on a kind of record is reached, each principal can still create a few from a reserve. */
    public static final int RESERVES = 4;

    /** Stored deadlines are adjusted when the state machine's clock is moved back. */
    public static final int DEADLINES = 4;

    /** The state records the current and the retired CAs. */
    public static final int RECORDED_AUTHORITIES = 4;

    /**
     * A quorum recovered from a backup can verify, by serial number, certificates that were renewed after the backup.
     */
    public static final int VERIFIABLE_RENEWALS = 4;

    /**
     * A caller needs permission on the records that its request refers to, and an approver needs permission on every
     * record that the approved mutation touches.
     */
    public static final int REFERENCES = 4;

    /** A peer's record says why it is down. */
    public static final int DOWN_REASONS = 4;

    /** A token can renew itself. */
    public static final int RENEWABLE_TOKENS = 4;

    /** A stored rejection counts against limits with a fixed size for its message and hint, whatever their wording. */
    public static final int FIXED_REJECTION_SIZE = 5;

    /**
     * The mass-expiry guard holds leases only around an outage of the registry, and for a limited time. Every kind of
     * discovery falls back to the suspect peers of a service that has no others.
     */
    public static final int BOUNDED_HOLD = 5;

    /** A cluster's failover targets rank only its own services, and a restricted target requires a permission. */
    public static final int LOCAL_RANKING = 5;

    /** Records and journal entries are charged to principals, and the record of an election has a size limit. */
    public static final int STORAGE_CHARGES = 5;

    /**
     * A recovered region can stay in its replication. The primary continues above the fencing tokens that another
     * region has issued on its own, and a forced failover adds a margin to counters that are ahead of the clock.
     */
    public static final int REGION_RECOVERY = 5;

    /** Regions that share credentials learn which workload CAs the others have retired. */
    public static final int SHARED_RETIREMENTS = 5;

    /**
     * Workers report the state of their shards, and the registry records failed starts and crashes. A shard's owner
     * depends on those, and on the state of the peer's cluster.
     */
    public static final int SHARD_REPORTS = 6;

    /** A campaign no longer replaces the leader or the candidate that has its id. */
    public static final int SEPARATE_CAMPAIGNS = 6;

    /** What the registry keeps of released locks, expired credentials and deleted shards is removed in the end. */
    public static final int UNUSED_RECORDS = 6;

    /** Resuming a peer, or ending its quarantine, returns it to the state before. */
    public static final int UNDONE_DRAINS = 7;

    /** A peer that an operator has taken out of service records since when. */
    public static final int ADMIN_STATE_TIMES = 7;

    /** A planned failover is refused if it would lock applications out. */
    public static final int FAILOVER_LOCKOUT = 7;

    /** The audit history has display names, and a name from a JWT may contain any visible character. */
    public static final int EXTERNAL_NAMES = 7;

    /** Each block of the journal has a summary of what its entries can be filtered by. */
    public static final int JOURNAL_SUMMARIES = 7;

    /** A restored shard takes its epoch from the fencing floor alone, without a look at its history. */
    public static final int EPOCHS_FROM_FLOOR = 7;

    /** Only the revocation of an administrator's token reads the other tokens. */
    public static final int ADMIN_TOKEN_CHECK = 7;

    /** The steps of a config document's release do not count towards its retained versions. */
    public static final int CONFIG_RELEASES = 7;

    /**
     * Ending access is one mutation, and only revoking a block lifts it. Subjects must be able to match somebody, and
     * the lockout check counts only the administrators who can authenticate.
     */
    public static final int ACCESS_GUARDS = 8;

    /** A policy covers the effects of its RPCs, and an approval lapses when one of its records changes. */
    public static final int POLICY_EFFECTS = 8;

    /** A retry may have other preconditions than the first attempt. */
    public static final int RETRY_PRECONDITIONS = 8;

    /** A restore writes new versions of documents, and version numbers continue above those that it has undone. */
    public static final int UNIQUE_VERSIONS = 8;

    /** A purge keeps hashes of its content, removes every version that has it, and refuses it from then on. */
    public static final int PURGE_HASHES = 8;

    /** A release lists its instances, has a progress deadline, and records who has ended it. */
    public static final int RELEASE_INSTANCES = 8;

    /** An audit entry tells a rollback, an abort and a failover from the other uses of their RPCs. */
    public static final int AUDIT_ACTIONS = 8;

    /** Records, approvals and releases keep the display names of the people who have changed them. */
    public static final int DISPLAY_NAMES = 8;

    /** A row says that no shard has been deleted, so that new shards need no search for their history. */
    public static final int DELETED_SHARDS = 8;

    /** Expired outcomes are removed in fewer and larger sweeps. */
    public static final int LARGER_SWEEPS = 8;

    /** Every member serves SaveBackup. */
    public static final int STREAMED_BACKUPS = 8;

    /**
     * The lowest level at which this version serves clients. The rules of lower levels only replay old log entries,
     * until the quorum has raised itself to this one.
     */
    public static final int OLDEST_SERVED = 7;

    /** The first release that supports {@link #OLDEST_SERVED}. */
    public static final String OLDEST_SERVED_VERSION = "0.7.0";

    /** The highest level that this version supports. Levels 1 to 7 are released and must not change. */
    public static final int NEWEST = 8;

    private FeatureLevel() {}

    public static int of(StateRow row) {
        return Math.max(FIRST, row.getFeatureLevel());
    }

    /** Returns the level of a member that reports this value; an older version reports 0. */
    public static int ofMember(int reportedLevel) {
        return Math.max(FIRST, reportedLevel);
    }

    /** Returns the error message for a state whose feature level this version does not support. */
    public static String unsupportedMessage(int level, String version) {
        return "the quorum has reached feature level " + level + ", but this version supports only levels up to "
                + NEWEST + ". Start this member with version " + version + " or a later one";
    }

    /**
     * Asserts that this version supports the requested level.
     *
     * @throws IllegalStateException if not; the replica must then halt
     */
    public static void requireKnown(RaiseFeatureLevelRequest request) {
        if (request.getLevel() > NEWEST) {
            throw new IllegalStateException(unsupportedMessage(request.getLevel(), request.getVersion()));
        }
    }
}
