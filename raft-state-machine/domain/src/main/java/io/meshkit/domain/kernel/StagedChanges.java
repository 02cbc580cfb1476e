package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.LeaseRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the record and lease changes that one command has staged, for its {@link CommandContext}. It updates the index
 * rows, the record counts and the use of the spare capacity above the limits on those counts ({@link Reserves})
 * accordingly, and collects the changes for the command's entry in the journal (the change history). Not thread-safe.
 */
final class StagedChanges {
    /** The command's uncommitted writes, layered over the store. */
    private final Overlay overlay;

    private final StateCounters counters;
    private final List<EncodedChange> changes = new ArrayList<>();
    private final TreeSet<byte[]> changedKeys = new TreeSet<>(Arrays::compareUnsigned);
    private final Reserves reserves;
    private final Budget budget;
    private long bytes;

    StagedChanges(Overlay overlay, StateCounters counters, Caller caller, Budget budget) {
        this.overlay = overlay;
        this.counters = counters;
        this.reserves = new Reserves(overlay, counters, caller);
        this.budget = budget;
    }

    Reserves reserves() {
        return reserves;
    }

    void putLease(LeaseRow lease, DomainLimits limits) {
        byte[] key = LeaseRows.key(lease.getId());
        if (overlay.get(Tables.LEASES, key) == null) {
            counters.adjustCount(LeaseRows.COUNT_NAME, 1);
            reserves.onCreated(LeaseRows.COUNT_NAME, key, limits.leasesMax());
        }
        overlay.put(Tables.LEASES, key, Bytes.of(lease));
    }

    void endLease(long id) {
        byte[] key = LeaseRows.key(id);
        if (overlay.get(Tables.LEASES, key) != null) {
            counters.adjustCount(LeaseRows.COUNT_NAME, -1);
            reserves.onRemoved(LeaseRows.COUNT_NAME, key);
            overlay.delete(Tables.LEASES, key);
        }
    }

    /** Marks the record as changed, which may happen only once per command. */
    void markChanged(RecordRef<?> ref) {
        if (!changedKeys.add(ref.key())) {
            throw new IllegalStateException(ref.kind().name() + " " + ref.name() + " changes twice in one command");
        }
    }

    <T extends Message> void updateIndexesAndCount(
            RecordRef<T> ref, @Nullable T before, @Nullable T after, DomainLimits limits) {
        RecordKind<T> kind = ref.kind();
        TreeSet<byte[]> obsoleteIndexKeys = new TreeSet<>(Arrays::compareUnsigned);
        if (before != null) {
            obsoleteIndexKeys.addAll(kind.indexKeys(before, counters.featureLevel));
        }
        if (after != null) {
            for (byte[] key : kind.indexKeys(after, counters.featureLevel)) {
                if (!obsoleteIndexKeys.remove(key)) {
                    overlay.put(Tables.INDEX, key, Bytes.NONE);
                }
            }
        }
        obsoleteIndexKeys.forEach(key -> overlay.delete(Tables.INDEX, key));
        if (before == null) {
            counters.adjustCount(kind.name(), 1);
            reserves.onCreated(kind.name(), ref.key(), kind.countMax(limits));
        } else if (after == null) {
            counters.adjustCount(kind.name(), -1);
            reserves.onRemoved(kind.name(), ref.key());
        }
    }

    void add(EncodedChange change) {
        changes.add(change);
        bytes += change.size();
        // Counts towards the limit on one command's work, and throws if that is exceeded.
        budget.chargeChange(change.size());
    }

    boolean contains(RecordRef<?> ref) {
        return changedKeys.contains(ref.key());
    }

    /** Returns the changes in the order in which they were completed. */
    List<EncodedChange> all() {
        return changes;
    }

    /** Returns the size of the changes in the journal. */
    long bytes() {
        return bytes;
    }
}
