package io.meshkit.domain.usage;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.EncodedChange;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The owner of each record, and the total size of each owner's records. A record belongs to the principal that created
 * it or last enlarged it. Its {@code updatedBy} cannot serve for that, because the expiry of a lease overwrites it.
 */
public final class RecordAccounts {
    /** The kinds that a principal can create in large numbers without being an administrator. */
    private static final List<String> KINDS = List.of(
            "peer",
            "shard",
            "config",
            "leadership",
            "worker",
            "cluster",
            "rebalance_policy",
            "rebalance_plan",
            "approval");

    /** Sizes are rounded up to a multiple of this, so that most updates need no row of this class. */
    private static final int UNIT_BYTES = 256;

    /** Adding less, such as an operator's label, does not make the writer pay for the whole record. */
    private static final int TAKEOVER_BYTES = 1 << 10;

    /** One step of a recount reads about this much. */
    private static final int STEP_BYTES = 1 << 20;

    private static final byte[] PREFIX = key("");
    private static final byte[] OWNER_PREFIX = key("o");
    private static final byte[] TOTAL_PREFIX = key("t");

    /** While a recount is in progress, this row has the key of the next record. */
    private static final byte[] PROGRESS_KEY = key("next");

    private final Overlay overlay;

    private record Charge(String owner, long bytes) {}

    RecordAccounts(Overlay overlay) {
        this.overlay = overlay;
    }

    /**
     * Updates the accounts for a change.
     *
     * @param mayChangeOwner false if the record stays with its owner even if it grows
     * @return the bytes by which the record has grown, which may be negative
     */
    long apply(EncodedChange stored, boolean mayChangeOwner) {
        RecordChange change = stored.change();
        long bytes = size(change.getAfter(), stored.after());
        long growth = bytes - size(change.getBefore(), stored.before());
        boolean hasVersions = change.getAfter().hasConfig();
        if ((growth == 0 && !hasVersions) || !KINDS.contains(change.getKind())) {
            return 0;
        }
        byte[] key = ownerKey(change);
        Charge previous = change.hasBefore() ? read(overlay, key) : null;
        if (previous != null && hasVersions) {
            // Large versions remain after the document has shrunk, and are dropped one by one.
            bytes = Math.max(bytes, previous.bytes() - previous.bytes() / DomainLimits.CONFIG_VERSIONS_KEPT);
            growth = bytes - previous.bytes();
            if (growth == 0) {
                return 0;
            }
        }
        if (previous != null) {
            addToTotal(previous.owner(), -previous.bytes());
            overlay.delete(Tables.META, key);
        }
        if (change.hasAfter()) {
            String writer = writerOf(change.getAfter());
            boolean takesOver = mayChangeOwner && growth > TAKEOVER_BYTES && !Caller.isReserved(writer);
            put(key, previous == null || takesOver ? writer : previous.owner(), bytes);
        }
        return growth;
    }

    /**
     * A config document also pays for its earlier versions, which outlast the journal. An election pays once for each
     * candidate, whose resignation writes the whole record to the journal and cannot be refused.
     */
    private static long size(RegistryRecord record, byte @Nullable [] row) {
        long copies = Math.clamp(record.getConfig().getMeta().getVersion(), 1, DomainLimits.CONFIG_VERSIONS_KEPT)
                + record.getLeadership().getCandidatesCount();
        return row == null ? 0 : copies * Math.ceilDiv(row.length, UNIT_BYTES) * UNIT_BYTES;
    }

    static String writerOf(RegistryRecord record) {
        return RecordKinds.meta(record).getUpdatedBy();
    }

    static Optional<String> ownerOf(StoreView view, RecordRef<?> ref) {
        return Optional.ofNullable(read(view, concat(OWNER_PREFIX, ref.key()))).map(Charge::owner);
    }

    long total(String principal) {
        byte[] row = overlay.get(Tables.META, totalKey(principal));
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    static void forEachTotal(StoreView view, ObjLongConsumer<String> consumer) {
        try (Cursor cursor = view.scan(Tables.META, TOTAL_PREFIX, Keys.prefixEnd(TOTAL_PREFIX))) {
            while (cursor.next()) {
                consumer.accept(
                        textFrom(cursor.key(), TOTAL_PREFIX.length),
                        ByteBuffer.wrap(cursor.value()).getLong());
            }
        }
    }

    void clear() {
        overlay.clear(KeyRange.prefix(Tables.META, PREFIX));
        startRecount();
    }

    void startRecount() {
        overlay.put(Tables.META, PROGRESS_KEY, new byte[1]);
    }

    /** Starts a recount in an offline store. */
    public static void startRecount(WriteBatch batch) {
        batch.put(Tables.META, PROGRESS_KEY, new byte[1]);
    }

    public static boolean isRecounting(StoreView view) {
        return view.get(Tables.META, PROGRESS_KEY) != null;
    }

    void continueRecount() {
        byte[] from = overlay.get(Tables.META, PROGRESS_KEY);
        if (from == null) {
            return;
        }
        List<RecordKind<?>> kinds =
                KINDS.stream().<RecordKind<?>>map(RecordKinds::ofName).toList();
        long bytes = 0;
        try (Cursor cursor = overlay.scan(Tables.RECORDS, from, null)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                if (bytes >= STEP_BYTES) {
                    overlay.put(Tables.META, PROGRESS_KEY, key);
                    return;
                }
                byte[] row = cursor.value();
                bytes += UNIT_BYTES + row.length;
                kinds.stream().filter(kind -> kind.tag() == key[0]).forEach(kind -> adopt(kind, key, row));
            }
        }
        overlay.delete(Tables.META, PROGRESS_KEY);
    }

    private <T extends Message> void adopt(RecordKind<T> kind, byte[] recordKey, byte[] row) {
        byte[] key = concat(OWNER_PREFIX, recordKey);
        if (read(overlay, key) == null) {
            RegistryRecord record = kind.wrap(kind.read(row));
            put(key, writerOf(record), size(record, row));
        }
    }

    private static @Nullable Charge read(StoreView view, byte[] key) {
        byte[] row = view.get(Tables.META, key);
        return row == null
                ? null
                : new Charge(textFrom(row, Long.BYTES), ByteBuffer.wrap(row).getLong());
    }

    private void put(byte[] key, String owner, long bytes) {
        overlay.put(Tables.META, key, concat(encode(bytes), owner.getBytes(StandardCharsets.UTF_8)));
        addToTotal(owner, bytes);
    }

    private void addToTotal(String principal, long bytes) {
        long total = total(principal) + bytes;
        if (total == 0) {
            overlay.delete(Tables.META, totalKey(principal));
        } else {
            overlay.put(Tables.META, totalKey(principal), encode(total));
        }
    }

    private static byte[] ownerKey(RecordChange change) {
        return concat(
                OWNER_PREFIX,
                RecordKinds.refOf(change.hasAfter() ? change.getAfter() : change.getBefore())
                        .key());
    }

    private static byte[] totalKey(String principal) {
        return concat(TOTAL_PREFIX, principal.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] key(String suffix) {
        return ("usage/r/" + suffix).getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    static String textFrom(byte[] bytes, int offset) {
        return new String(bytes, offset, bytes.length - offset, StandardCharsets.UTF_8);
    }
}
