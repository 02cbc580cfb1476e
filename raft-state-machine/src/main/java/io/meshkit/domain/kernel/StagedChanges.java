package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The changes of records that one command has staged, with their index rows and counts. Thread: one. */
final class StagedChanges {
    private final Overlay overlay;
    private final StateCounters counters;
    private final List<EncodedChange> changes = new ArrayList<>();
    private final TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private long bytes;

    StagedChanges(Overlay overlay, StateCounters counters) {
        this.overlay = overlay;
        this.counters = counters;
    }

    /** Begins the change of a record, which may happen only once in a command. */
    void claim(RecordRef<?> ref) {
        if (!keys.add(ref.key())) {
            throw new IllegalStateException(ref.kind().name() + " " + ref.name() + " changes twice in one command");
        }
    }

    <T extends Message> void updateIndexesAndCount(RecordKind<T> kind, @Nullable T before, @Nullable T after) {
        TreeSet<byte[]> stale = new TreeSet<>(Arrays::compareUnsigned);
        if (before != null) {
            stale.addAll(kind.indexKeys(before, counters.featureLevel));
        }
        if (after != null) {
            for (byte[] key : kind.indexKeys(after, counters.featureLevel)) {
                if (!stale.remove(key)) {
                    overlay.put(Tables.INDEX, key, Bytes.NONE);
                }
            }
        }
        stale.forEach(key -> overlay.delete(Tables.INDEX, key));
        if ((before == null) != (after == null)) {
            counters.add(kind.name(), before == null ? 1 : -1);
        }
    }

    void add(EncodedChange change) {
        changes.add(change);
        bytes += change.size();
    }

    boolean contains(RecordRef<?> ref) {
        return keys.contains(ref.key());
    }

    /** The changes in the order in which they were completed. */
    List<EncodedChange> all() {
        return changes;
    }

    /** The size of the changes in the journal. */
    long bytes() {
        return bytes;
    }
}
