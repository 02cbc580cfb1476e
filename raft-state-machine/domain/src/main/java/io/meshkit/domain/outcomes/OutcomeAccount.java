package io.meshkit.domain.outcomes;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Table;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.OutcomeAccountRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The storage quota of one principal (an authenticated caller) for outcomes, the responses that are stored for an hour
 * so that a retried mutation gets the same response. An instance serves one command.
 *
 * <p>The outcome of a command that changed nothing is charged in full, because no other limit restricts such commands.
 * Other outcomes are charged only for the bytes above {@link #freeBytes}, so ordinary writes never touch the account.
 * Charges are summed by the period in which they expire. The account's row is listed in the same expiry table as the
 * outcomes, so it is deleted with the last of them.
 */
public final class OutcomeAccount {
    /** The size of an ordinary outcome, which is not charged to a command that changes records. */
    public static final int FREE_BYTES = 4 << 10;

    /** The key prefix of accounts. No request id has it, so the expiry table can hold both kinds of key. */
    private static final String PREFIX = "/outcomes/";

    /** The retention time of outcomes is divided into this many periods, each with one sum of charges. */
    private static final int PERIODS = 6;

    private static final int FREE_BYTES_PER_CHANGE = 64;

    /** The store, including the current command's pending writes. */
    private final Overlay overlay;

    private final byte[] key;
    private final DomainLimits limits;
    private final long timeMs;
    private final List<OutcomeAccountRow.Charge> storedCharges;

    public OutcomeAccount(Overlay overlay, String principal, DomainLimits limits, long timeMs) {
        this.overlay = overlay;
        this.key = (PREFIX + principal).getBytes(StandardCharsets.UTF_8);
        this.limits = limits;
        this.timeMs = timeMs;
        byte[] row = overlay.get(Tables.META, key);
        this.storedCharges = row == null
                ? List.of()
                : Bytes.parse(OutcomeAccountRow.parser(), row).getChargesList();
    }

    /** Returns the key range of all accounts. */
    public static KeyRange rows() {
        return KeyRange.prefix(Tables.META, PREFIX.getBytes(StandardCharsets.UTF_8));
    }

    /** Deletes all accounts, with their entries in the expiry table. */
    public static void deleteAll(Overlay overlay) {
        KeyRange accounts = rows();
        List<byte[]> expiryKeys = new ArrayList<>();
        try (Cursor cursor = overlay.scan(accounts.table(), accounts.from(), accounts.to())) {
            while (cursor.next()) {
                OutcomeAccountRow row = Bytes.parse(OutcomeAccountRow.parser(), cursor.value());
                expiryKeys.add(
                        RowKeys.dedupeExpiry(row.getChargesList().getLast().getExpiresAtMs(), cursor.key()));
            }
        }
        for (byte[] expiryKey : expiryKeys) {
            overlay.delete(accounts.table(), RowKeys.dedupeRowOf(expiryKey));
            overlay.delete(Tables.DEDUPE_EXPIRY, expiryKey);
        }
    }

    /** Returns the table of a key listed in the expiry table: META for an account, DEDUPE for an outcome. */
    public static Table tableOf(byte[] rowKey) {
        return rowKey[0] == PREFIX.charAt(0) ? Tables.META : Tables.DEDUPE;
    }

    /** Returns the bytes that are not charged for the outcome of a revision with that many changes. */
    public static long freeBytes(int changes) {
        return FREE_BYTES + (long) changes * FREE_BYTES_PER_CHANGE;
    }

    /**
     * Returns when a charge made at {@code timeMs} expires: its outcome's expiry, rounded up to the end of a period.
     */
    public static long expiresAtMs(DomainLimits limits, long timeMs) {
        long periodMs = Math.ceilDiv(limits.dedupeRetentionMs(), PERIODS);
        return Math.ceilDiv(timeMs + limits.dedupeRetentionMs(), periodMs) * periodMs;
    }

    /** Returns a copy of an account's row in which no charge expires later than {@code expiresAtMs}. */
    public static byte[] capExpiry(byte[] row, long expiresAtMs) {
        TreeMap<Long, Long> charges = new TreeMap<>();
        for (OutcomeAccountRow.Charge charge :
                Bytes.parse(OutcomeAccountRow.parser(), row).getChargesList()) {
            charges.merge(Math.min(charge.getExpiresAtMs(), expiresAtMs), charge.getBytes(), Long::sum);
        }
        return encodeRow(charges);
    }

    private static byte[] encodeRow(TreeMap<Long, Long> charges) {
        OutcomeAccountRow.Builder row = OutcomeAccountRow.newBuilder();
        charges.forEach((expiryMs, sum) ->
                row.addChargesBuilder().setExpiresAtMs(expiryMs).setBytes(sum));
        return Bytes.of(row.build());
    }

    /** Returns an error if the account is full, otherwise null. */
    public @Nullable ErrorDetail checkQuota() {
        long bytes = 0;
        long firstExpiryMs = Long.MAX_VALUE;
        for (OutcomeAccountRow.Charge charge : storedCharges) {
            if (charge.getExpiresAtMs() > timeMs) {
                bytes += charge.getBytes();
                firstExpiryMs = Math.min(firstExpiryMs, charge.getExpiresAtMs());
            }
        }
        return bytes < limits.outcomeBytesMax()
                ? null
                : RegistryException.detail(
                                ErrorCode.OVERLOADED,
                                "the caller has sent too many rejected or no-op mutations: their responses, which are"
                                        + " stored for retries, have reached the limit of "
                                        + Quantities.formatBytes(limits.outcomeBytesMax()),
                                "Stop repeating mutations that change nothing or are rejected."
                                        + " Other mutations are still accepted.")
                        .setRetryDelay(Times.duration(firstExpiryMs - timeMs))
                        .build();
    }

    /** Adds the size of a newly stored outcome to the account, and reschedules the deletion of its row. */
    public void charge(long bytes) {
        long expiresAtMs = expiresAtMs(limits, timeMs);
        TreeMap<Long, Long> charges = new TreeMap<>();
        storedCharges.forEach(charge -> charges.put(charge.getExpiresAtMs(), charge.getBytes()));
        charges.headMap(timeMs, true).clear();
        charges.merge(expiresAtMs, bytes, Long::sum);
        overlay.put(Tables.META, key, encodeRow(charges));
        long oldRowExpiryMs =
                storedCharges.isEmpty() ? 0 : storedCharges.getLast().getExpiresAtMs();
        if (oldRowExpiryMs != charges.lastKey()) {
            if (!storedCharges.isEmpty()) {
                overlay.delete(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(oldRowExpiryMs, key));
            }
            overlay.put(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(charges.lastKey(), key), Bytes.NONE);
        }
    }
}
