package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.DocumentRules;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.PurgedEntry;
import io.meshkit.v1.QuorumKeyRow;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RecordVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a handler in the Raft state machine needs to decide one command: a view of the state, the caller and
 * options, and methods to stage changes. Staged changes are buffered in an overlay, are visible to later reads, and are
 * discarded if the command is rejected.
 *
 * <p>Every change to a record goes through this class, which updates its header (revisions, version and author), its
 * indexes and the record count, and checks the caller's permissions. All changes of a command get the same revision,
 * {@link #nextRevision}.
 *
 * <p>The feature level is the version of behaviour that all members have agreed on. Action policies are rules that
 * require a reason, a ticket or an approval for an RPC. Not thread-safe.
 */
public final class CommandContext {
    private final StoreView viewBeforeChanges;
    private final Overlay overlay;
    private final StateCounters counters;
    private final RegionContext region;
    private final Environment environment;
    private final Caller caller;
    private final CommandChecks checks;
    private final MutationOptions options;
    private long nextRevision;
    private final long term;
    private final StagedChanges stagedChanges;
    private final List<DeniedAttempt> denials = new ArrayList<>();
    private final List<PurgedEntry> purgedEntries = new ArrayList<>();
    private final Supplier<Mutation> mutation;
    private final Message command;
    private final Budget budget;
    private final StoreView meteredView;
    private boolean forcesAuditEntry;

    CommandContext(
            StoreView view,
            StateCounters counters,
            Environment environment,
            Caller caller,
            Authority authority,
            Policies policies,
            Message operation,
            Supplier<Mutation> mutation,
            MutationOptions options,
            long term,
            Budget budget) {
        this.viewBeforeChanges = view;
        this.overlay = new Overlay(view);
        this.budget = budget;
        this.meteredView = budget.meter(overlay);
        this.counters = counters.copy();
        this.region = new RegionContext(overlay, this.counters);
        this.environment = environment;
        this.caller = caller;
        this.checks = new CommandChecks(operation, authority, policies, this.counters, region);
        this.stagedChanges = new StagedChanges(overlay, this.counters, caller, budget);
        this.command = operation;
        this.mutation = mutation;
        this.options = options;
        this.nextRevision = counters.revision + 1;
        this.term = term;
    }

    /** Returns the state with this command's staged changes. Reads are charged to the command's {@link Budget}. */
    public StoreView view() {
        return meteredView;
    }

    /** Returns the state without this command's changes. */
    public StoreView viewBeforeChanges() {
        return budget.meter(viewBeforeChanges);
    }

    /** Returns true if the command has changed a record that decides permissions or policies. */
    public boolean changesAccess() {
        return counters.accessRevision == nextRevision || counters.policyRevision == nextRevision;
    }

    /** Returns the error of a {@link Guard} that refuses the staged changes, or null. */
    @Nullable
    ErrorDetail checkGuards() {
        return environment.guard().check(this);
    }

    /** Makes an approval of the command lapse when this record changes, although no change of it is staged. */
    public <T extends Message> void addBase(RecordRef<T> ref) {
        if (checks.collectsBases()) {
            checks.addBase(ref, ref.kind().get(viewBeforeChanges(), ref));
        }
    }

    /** Returns the versions of the records from which the command's changes start, if any policy exists. */
    public List<RecordVersion> bases() {
        return checks.bases();
    }

    public DomainLimits limits() {
        return environment.limits().withPeersMax(counters.peersMax);
    }

    /** Sets the maximum number of peers (service instances). A changed limit creates an audit entry. */
    public void setPeerLimit(long peersMax) {
        forcesAuditEntry |= peersMax != counters.peersMax;
        counters.peersMax = peersMax;
    }

    public DocumentRules rules() {
        return environment.rules();
    }

    public KindCatalog kinds() {
        return environment.kinds();
    }

    /** Returns the command's own options; inside a transaction, the options of the transaction. */
    public MutationOptions options() {
        return options;
    }

    public String principal() {
        return caller.principal();
    }

    public Caller caller() {
        return caller;
    }

    /**
     * Returns an error if the caller may not change the record to the candidate, otherwise null. A handler must call
     * this before it looks up records that the candidate refers to, or its error could reveal records that the caller
     * may not read.
     */
    public <T extends Message> @Nullable ErrorDetail checkMayPut(RecordRef<T> ref, T candidate) {
        return counters.featureLevel < FeatureLevel.STRICT_ACCESS ? null : checks.checkAccess(ref, candidate);
    }

    /**
     * Returns true if the caller may read a record that the request refers to, so an error may describe it.
     *
     * @param record null if it does not exist
     */
    public <T extends Message> boolean canRead(RecordRef<T> ref, @Nullable T record) {
        return counters.featureLevel < FeatureLevel.STRICT_ACCESS || authority().canRead(ref, record, counters.timeMs);
    }

    /** Returns the first permission error among the staged changes, or null. */
    @Nullable
    ErrorDetail firstForbiddenChange() {
        return checks.firstForbiddenChange();
    }

    /**
     * Returns a context for trying out another command of the same caller on top of the staged changes, without action
     * policies.
     */
    CommandContext forTrial(Message otherOperation) {
        return new CommandContext(
                overlay,
                counters,
                environment,
                caller,
                authority(),
                Policies.NONE,
                otherOperation,
                this::mutation,
                Requests.options(otherOperation),
                term,
                budget.forTrial(otherOperation));
    }

    /** Stages changes without checking permissions and policies. The calling code must have authorized them. */
    public void runUnchecked(Runnable changes) {
        checks.runUnchecked(changes);
    }

    /** Returns the command without the fields that differ between retries. */
    public Mutation mutation() {
        return mutation.get();
    }

    public Message command() {
        return command;
    }

    CommandChecks checks() {
        return checks;
    }

    /** Returns what the action policies require for the changes so far, such as an approval, sorted by policy. */
    List<PolicyRequirement> requirements() {
        SortedSet<String> policyIds = checks.matchedPolicies();
        return policyIds.isEmpty() ? List.of() : checks.policies().requirements(policyIds, this);
    }

    /** Returns the revision of the last change to access control, including this command's; 0 if there was none. */
    public long accessRevision() {
        return counters.accessRevision;
    }

    /** Returns the revision of the last change to a quota, including this command's; 0 if there was none. */
    public long quotaRevision() {
        return counters.quotaRevision;
    }

    /** Records that this command changes a quota. */
    public void markQuotaChanged() {
        counters.quotaRevision = nextRevision;
    }

    /** Returns the quorum's feature level. Features of a higher level must not affect this command's result. */
    public int featureLevel() {
        return counters.featureLevel;
    }

    /** Raises the feature level. The audit history records this, except for a new quorum's first level. */
    public void raiseFeatureLevel(int level, String version) {
        if (level <= counters.featureLevel) {
            throw new IllegalStateException(
                    "feature level " + level + " is not above the current " + counters.featureLevel);
        }
        if (nextRevision > 1
                && counters.featureLevel < FeatureLevel.UNIQUE_VERSIONS
                && level >= FeatureLevel.UNIQUE_VERSIONS) {
            // Earlier levels have not recorded their restores.
            counters.restoredRevision = Math.max(counters.revision, counters.lastModRevision);
        }
        counters.featureLevel = level;
        // For a new quorum, also record the level at which it began.
        if (nextRevision == 1 && level >= FeatureLevel.PEER_INDEXES) {
            counters.firstFeatureLevel = level;
        }
        counters.featureVersion = version;
        forcesAuditEntry = nextRevision > 1;
    }

    /** Returns this quorum's role in cross-region replication. */
    public RegionContext region() {
        return region;
    }

    /** Returns true if the data that lets other regions accept this quorum's credentials must be stored. */
    public boolean mayShareCredentials() {
        return region.isReplicated() && counters.featureLevel >= FeatureLevel.SHARED_CREDENTIALS;
    }

    /** Returns the operations that restore a backup. */
    public Restoration restoration() {
        return new Restoration(this);
    }

    /** Recomputes {@link #nextRevision} after the state's revision has jumped ahead. */
    void refreshNextRevision() {
        nextRevision = counters.revision + 1;
    }

    /**
     * Applies the action policies of the command's RPC. Staging a change does that implicitly, so this is for a command
     * that changes records in bulk.
     */
    public void applyCommandPolicies() {
        applyPoliciesOf(Requests.rpcName(command));
    }

    /**
     * Applies the action policies of another RPC, because this command has the same effect as that RPC.
     *
     * @param cluster the id of the affected cluster of peers, or empty
     */
    public void applyPoliciesOf(String rpcName, String cluster) {
        checks.collectPolicies(rpcName, new Policies.Subject("", cluster, ""));
    }

    /** Applies the action policies of another RPC, for an effect that concerns no particular cluster. */
    public void applyPoliciesOf(String rpcName) {
        applyPoliciesOf(rpcName, "");
    }

    /** Creates a revision and an audit entry even if the command stages no change to a record. */
    public void forceAuditEntry() {
        forcesAuditEntry = true;
    }

    /**
     * Returns a number above every shard owner epoch (a shard's fencing token) that was issued before the last restore
     * or failover.
     */
    public long epochBase() {
        return counters.epochBase;
    }

    /** Stages denied requests for the audit history. */
    public void recordDenials(List<DeniedAttempt> attempts) {
        denials.addAll(attempts);
    }

    public Authority authority() {
        return checks.authority();
    }

    /** Returns the list of the earlier audit entries from which this command has removed content. */
    List<PurgedEntry> purgedEntries() {
        return purgedEntries;
    }

    List<DeniedAttempt> denials() {
        return denials;
    }

    /** Stages a row of the meta table; null deletes it. Creates no revision. */
    public void putMeta(byte[] key, @Nullable Message row) {
        if (row == null) {
            overlay.delete(Tables.META, key);
        } else {
            overlay.put(Tables.META, key, Bytes.of(row));
        }
    }

    public void deleteMeta(byte[] key) {
        overlay.delete(Tables.META, key);
    }

    /** Returns the revision that the command gets if it changes anything. */
    public long nextRevision() {
        return nextRevision;
    }

    /**
     * Returns the revision for the header of a record that can be replicated between regions. It is
     * {@link #nextRevision}, unless records replicated from another region have reached that number; then it is one
     * above theirs.
     */
    public long modRevision() {
        return Math.max(nextRevision, counters.lastModRevision + 1);
    }

    /** Returns log time, which comes from the Raft log's timestamps, in Unix ms. */
    public long timeMs() {
        return counters.timeMs;
    }

    public Timestamp time() {
        return Times.timestamp(counters.timeMs);
    }

    /** Returns the failover epoch, which grows with each promotion of a cluster, including this command's changes. */
    public long failoverEpoch() {
        return counters.failoverEpoch;
    }

    public void failoverEpoch(long epoch) {
        if (epoch <= counters.failoverEpoch) {
            throw new IllegalStateException(
                    "failover epoch " + epoch + " is not above the current " + counters.failoverEpoch);
        }
        counters.failoverEpoch = epoch;
    }

    /** Returns the Raft term of the command's log entry; 0 in a dry run. */
    public long term() {
        return term;
    }

    /** Returns a new lease id or fencing token, which is higher than all earlier ones. */
    public long nextUniqueId() {
        // With several regions, the last digit is the region's number, so that ids are unique across regions.
        counters.lastGrant = region.isReplicated()
                ? Topology.nextIdForRegion(counters.lastGrant, region.row().getNumber())
                : counters.lastGrant + 1;
        return counters.lastGrant;
    }

    /** Returns the number of leases, including this command's changes. */
    public long leaseCount() {
        return counters.count(LeaseRows.COUNT_NAME);
    }

    /**
     * Returns true if the caller may create another record of the kind, or another lease, under the limit. Part of the
     * limit is reserved for administrators.
     */
    boolean hasRoom(String kind, long limit) {
        return stagedChanges.reserves().hasRoom(kind, limit, checks::isAdministrator);
    }

    public void putLease(LeaseRow lease) {
        stagedChanges.putLease(lease, limits());
    }

    public void endLease(long id) {
        stagedChanges.endLease(id);
    }

    /** Stages the new state of the record, which must differ from the current one. */
    public <T extends Message> void change(RecordRef<T> ref, T before, T after) {
        put(ref, before, Bytes.of(before), withNewHeader(ref, before, after));
    }

    public <T extends Message> void remove(RecordRef<T> ref, T before) {
        remove(ref, before, Bytes.of(before));
    }

    public <T extends Message> void create(RecordRef<T> ref, T record) {
        put(ref, null, null, withNewHeader(ref, null, record));
    }

    /** Stages a record that was replicated from another region, keeping its header. */
    public <T extends Message> void putReplicated(RecordRef<T> ref, @Nullable T before, T after) {
        put(ref, before, before == null ? null : Bytes.of(before), after);
    }

    /** Returns the number of records of the kind, including this command's changes. */
    public long count(RecordKind<?> kind) {
        return counters.count(kind.name());
    }

    /** Returns true if this command has changed the record already. */
    public boolean hasChanged(RecordRef<?> ref) {
        return stagedChanges.contains(ref);
    }

    /** Returns the changes so far, in order. */
    public List<RecordChange> changes() {
        return EncodedChange.toMessages(stagedChanges.all());
    }

    /** Returns the encoded size of the changes so far. */
    public long changedBytes() {
        return stagedChanges.bytes();
    }

    public Budget budget() {
        return budget;
    }

    boolean hasChanges() {
        return !stagedChanges.all().isEmpty();
    }

    /** Returns true if the command creates a revision. */
    boolean createsRevision() {
        return hasChanges() || !denials.isEmpty() || forcesAuditEntry;
    }

    List<EncodedChange> encodedChanges() {
        return stagedChanges.all();
    }

    /** Charges the staged changes to principals. Returns an error if the caller may not store them, otherwise null. */
    @Nullable
    ErrorDetail chargeStorage() {
        return counters.featureLevel >= FeatureLevel.STORAGE_CHARGES && createsRevision()
                ? storageAccounts().charge(encodedChanges())
                : null;
    }

    public StorageAccounts storageAccounts() {
        return environment.accounts().open(this, overlay);
    }

    /** Stages a row that is stored alongside a record, in any table. */
    public void putRow(Table table, byte[] key, Message row) {
        overlay.put(table, key, Bytes.of(row));
    }

    public void deleteRow(Table table, byte[] key) {
        overlay.delete(table, key);
    }

    /** Returns true if the caller may use the present operation on every record as an administrator. */
    public boolean isAdministrator() {
        return accessRevision() == 0 || checks.isAdministrator();
    }

    /** Stages an index row of an existing record, to backfill a new index. */
    public void putIndexRow(byte[] key) {
        overlay.put(Tables.INDEX, key, Bytes.NONE);
    }

    /** Stages the key that signs page cursors and resume tokens. Creates no revision. */
    public void installQuorumKey(ByteString key, String clusterId) {
        overlay.put(
                Tables.META,
                PositionTokens.keyRow(),
                Bytes.of(QuorumKeyRow.newBuilder()
                        .setKey(key)
                        .setClusterId(clusterId)
                        .build()));
    }

    /**
     * Stages the removal of a bounded number of journal (change history) rows before the revision. Creates no revision.
     */
    public void compactJournal(long keepFromRevision) {
        JournalCompaction.run(overlay, kinds(), counters, keepFromRevision);
    }

    /** Returns the record as it would be stored, with its new header and derived fields. */
    public <T extends Message> T withNewHeader(RecordRef<T> ref, @Nullable T before, T candidate) {
        RecordKind<T> kind = ref.kind();
        // Below, lastModRevision is positive only once records have been replicated between regions.
        RecordMeta requestedMeta = kind.meta(candidate);
        long revision =
                counters.lastModRevision > 0 && ReplicatedScope.canBeReplicated(kind) ? modRevision() : nextRevision;
        RecordMeta.Builder meta = before == null
                ? RecordMeta.newBuilder().setCreateRevision(revision)
                : kind.meta(before).toBuilder().clearLabels().clearAnnotations().clearRestoredFromRevision();
        meta.setVersion(
                        before == null
                                ? kind.firstVersion(this, ref.name())
                                : kind.nextVersion(this, before, candidate))
                .setModRevision(revision)
                .setUpdatedAt(time())
                .setUpdatedBy(caller.principal())
                .clearUpdatedByName()
                .setChangeTicket(options.getChangeTicket())
                .putAllLabels(requestedMeta.getLabelsMap())
                .putAllAnnotations(requestedMeta.getAnnotationsMap());
        displayName().ifPresent(meta::setUpdatedByName);
        if (region.isPrimaryFor(ref)) {
            meta.setOrigin(region.row().getName()).putVersionVector(region.row().getName(), revision);
        }
        return kind.withDerivedFields(kind.withMeta(candidate, meta.build()));
    }

    /** Returns the name by which colleagues know the caller, if there is one that records may keep. */
    public Optional<String> displayName() {
        return Optional.of(caller.credential().getDisplayName())
                .filter(name -> !name.isEmpty() && counters.featureLevel >= FeatureLevel.DISPLAY_NAMES);
    }

    /** Returns true if a restore may have written this header, so that higher version numbers can be in use. */
    public boolean mayBeRestored(RecordMeta meta) {
        return meta.getModRevision() <= counters.restoredRevision;
    }

    /**
     * Stages a record whose header is already complete, and returns its encoded row.
     *
     * @param beforeRow the encoded row of {@code before}
     */
    <T extends Message> byte[] put(RecordRef<T> ref, @Nullable T before, byte @Nullable [] beforeRow, T after) {
        byte[] row = Bytes.of(after);
        overlay.put(Tables.RECORDS, ref.key(), row);
        onRecordChanged(ref, before, beforeRow, after, row);
        return row;
    }

    <T extends Message> void remove(RecordRef<T> ref, T before, byte[] beforeRow) {
        overlay.delete(Tables.RECORDS, ref.key());
        onRecordChanged(ref, before, beforeRow, null, null);
    }

    private <T extends Message> void onRecordChanged(
            RecordRef<T> ref,
            @Nullable T before,
            byte @Nullable [] beforeRow,
            @Nullable T after,
            byte @Nullable [] afterRow) {
        RecordKind<T> kind = ref.kind();
        stagedChanges.markChanged(ref);
        region.onRecordChanged(ref);
        checks.checkChange(ref, before, after);
        if (kind.affectsAccess()) {
            counters.accessRevision = nextRevision;
        }
        if (kind.affectsPolicies()) {
            counters.policyRevision = nextRevision;
        }
        stagedChanges.updateIndexesAndCount(ref, before, after, limits());
        kind.onChange(this, ref, before, after);
        stagedChanges.add(EncodedChange.of(ref, before, beforeRow, after, afterRow));
    }

    Overlay overlay() {
        return overlay;
    }

    StateCounters counters() {
        return counters;
    }

    /** What the kernel needs from the layers above it for every command. It must be the same on all replicas. */
    public record Environment(
            DomainLimits limits,
            DocumentRules rules,
            KindCatalog kinds,
            StorageAccounts.Source accounts,
            Guard guard) {}

    /**
     * A rule about what a command has changed, whichever RPC has changed it. It is checked after the handler and the
     * permissions, and before the policies.
     */
    @FunctionalInterface
    public interface Guard {
        /** Returns an error if the staged changes must be refused, otherwise null. */
        @Nullable
        ErrorDetail check(CommandContext context);

        /** Returns a guard that checks this one first. */
        default Guard and(Guard next) {
            return context -> {
                ErrorDetail refusal = check(context);
                return refusal == null ? next.check(context) : refusal;
            };
        }
    }
}
