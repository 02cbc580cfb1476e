package io.meshkit.domain.usage;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.EncodedChange;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Charges the changes of one command, and decides whether its caller may store them. Not thread-safe. */
public final class StorageCharges {
    /** These give something up, which can happen only once for each mutation that acquired it. */
    private static final List<String> NEVER_REFUSED = List.of(
            "DeregisterPeer",
            "Resign",
            "ReleaseShards",
            "RetireWorker",
            "RemoveWorker",
            "CancelRebalancePlan",
            "StopExperiment");

    /** These may exceed the journal's limit a little, so that a fleet whose updates have used it up keeps running. */
    private static final List<String> ESSENTIAL = List.of(
            "RegisterPeer",
            "RegisterWorker",
            "Campaign",
            "ClaimShards",
            "CordonPeer",
            "DrainPeer",
            "RenewToken",
            "RenewCertificate");

    private static final int MARGIN_PERCENT = 10;

    /** A drain, a claim or a new lease adds less than this to a record. */
    private static final int STATE_CHANGE_BYTES = 128;

    /** A retry's entry can be a few bytes larger. */
    private static final long RETRY_SLACK_MS = 1_000;

    /** The size of a journal entry without its changes and options, and of its index rows. */
    private static final int ENTRY_BYTES = 256;

    private final CommandContext context;
    private final Overlay overlay;
    private final List<EncodedChange> changes;
    private final StorageLimits limits;
    private final RecordAccounts records;
    private final JournalAccounts journal;

    StorageCharges(CommandContext context, Overlay overlay, List<EncodedChange> changes) {
        this.context = context;
        this.overlay = overlay;
        this.changes = changes;
        this.limits = StorageLimits.read(overlay);
        this.records = new RecordAccounts(overlay);
        this.journal = new JournalAccounts(limits.journalBytesPerHour(), context.timeMs());
    }

    /** Stages the charges. Returns an error if the command must be refused, otherwise null. */
    @Nullable
    ErrorDetail charge() {
        String rpc = Requests.rpcName(context.command());
        boolean isRelease = NEVER_REFUSED.contains(rpc)
                || (!changes.isEmpty() && changes.stream().allMatch(StorageCharges::isRelease));
        long growth = 0;
        for (EncodedChange change : changes) {
            growth += records.apply(change, !isRelease);
        }
        if (context.caller().isSystem()) {
            changes.forEach(this::chargeOwner);
            return null;
        }
        if (!Budget.isLimited(context.command())
                || context.authority().isAdministrator(context.command(), context.timeMs())) {
            return null;
        }
        long entryBytes = ENTRY_BYTES + context.options().getSerializedSize() + context.changedBytes();
        if (context.command() instanceof CampaignRequest) {
            // Pays in advance for the resignations.
            entryBytes += Math.max(0, growth);
        }
        long journalUsage = journal.add(overlay, context.principal(), entryBytes);
        if (isRelease) {
            return null;
        }
        ErrorDetail error = growth > 0 ? checkRecords() : null;
        if (error == null) {
            error = checkJournal(
                    journalUsage,
                    entryBytes,
                    ESSENTIAL.contains(rpc) ? withMargin(limits) : limits.journalBytesPerHour());
        }
        return error;
    }

    /** Shrinking by less than half does not count, because it could be repeated thousands of times. */
    private static boolean isRelease(EncodedChange stored) {
        RecordChange change = stored.change();
        return 2 * length(stored.after()) <= length(stored.before())
                || (change.hasBefore() && !hasLeft(change.getBefore()) && hasLeft(change.getAfter()));
    }

    private static boolean hasLeft(RegistryRecord record) {
        return record.getPeer().getStatus() == PeerStatus.PEER_STATUS_LEFT;
    }

    /** Charges a record's owner for what the registry itself does to it, such as the expiry of its lease. */
    private void chargeOwner(EncodedChange stored) {
        RegistryRecord record = stored.change().getAfter();
        if (stored.change().hasAfter()
                && Caller.isReserved(context.principal())
                && RecordAccounts.writerOf(record).equals(context.principal())) {
            RecordAccounts.ownerOf(overlay, RecordKinds.refOf(record))
                    .filter(owner -> !Caller.isReserved(owner))
                    .ifPresent(owner -> journal.add(overlay, owner, length(stored.before()) + length(stored.after())));
        }
    }

    /** Returns true if changes that cannot be refused have taken the record's owner well beyond the journal's limit. */
    public static boolean isOwnerOverLimit(CommandContext context, RecordRef<?> ref) {
        StorageLimits limits = StorageLimits.read(context.view());
        JournalAccounts journal = new JournalAccounts(limits.journalBytesPerHour(), context.timeMs());
        return RecordAccounts.ownerOf(context.view(), ref)
                .filter(owner -> journal.usage(context.view(), owner) > withMargin(limits))
                .isPresent();
    }

    private @Nullable ErrorDetail checkRecords() {
        long total = records.total(context.principal());
        if (total <= limits.recordBytesMax() || changes.stream().noneMatch(StorageCharges::enlarges)) {
            return null;
        }
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the records of " + context.principal() + " would take " + Quantities.formatBytes(total)
                        + ", which exceeds its limit of " + Quantities.formatBytes(limits.recordBytesMax()),
                "Delete or shrink some of them, or have an administrator raise"
                        + " limits.principal-record-bytes-max.");
    }

    /** A config document of the same size still adds a version. */
    private static boolean enlarges(EncodedChange stored) {
        long addedBytes = length(stored.after()) - length(stored.before());
        return stored.before() == null
                || addedBytes >= (stored.change().getAfter().hasConfig() ? 0 : STATE_CHANGE_BYTES);
    }

    private @Nullable ErrorDetail checkJournal(long usage, long entryBytes, long bytesMax) {
        if (usage + entryBytes <= bytesMax) {
            return null;
        }
        return RegistryException.detail(
                        ErrorCode.OVERLOADED,
                        context.principal() + " has reached its write limit of "
                                + Quantities.formatBytes(limits.journalBytesPerHour())
                                + " per hour: its recent changes take " + Quantities.formatBytes(usage)
                                + ", and this one needs " + Quantities.formatBytes(entryBytes),
                        "Change records less often, or have an administrator raise"
                                + " limits.principal-journal-bytes-per-hour.")
                .setRetryDelay(Times.duration(RETRY_SLACK_MS + journal.msToDrain(usage + entryBytes - bytesMax)))
                .build();
    }

    private static long withMargin(StorageLimits limits) {
        return limits.journalBytesPerHour() * (100 + MARGIN_PERCENT) / 100;
    }

    private static long length(byte @Nullable [] row) {
        return row == null ? 0 : row.length;
    }
}
