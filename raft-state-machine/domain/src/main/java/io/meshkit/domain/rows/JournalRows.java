package io.meshkit.domain.rows;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.meshkit.storage.StorageException;
import io.meshkit.v1.AuditEntry;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Compresses and decompresses the rows of the journal, the stored change history (docs/adr/state-machine.md). An
 * uncompressed ("whole") row is a serialized {@link AuditEntry}, which holds each record before and after its change,
 * and so repeats much. A packed row leaves out the ranges that repeat earlier bytes of the same row.
 *
 * <p>A packed row consists of a zero byte (with which no protobuf message begins), the size of the whole row, the
 * number of repeats, the three numbers of each {@link Repeat}, and the remaining bytes. Numbers are varints.
 *
 * <p>All replicas must write identical rows, so neither the format nor the search for repeats may change within a
 * feature level (the quorum-wide version of the state machine).
 */
public final class JournalRows {
    private static final byte PACKED = 0;
    /** A shorter back-reference would save little more than it costs to encode. */
    private static final int REPEAT_BYTES_MIN = 32;

    private JournalRows() {}

    /**
     * A back-reference: a range of {@code bytes} bytes that equals an earlier range of the same row.
     *
     * @param offset where the range begins
     * @param sourceOffset where the earlier range begins
     */
    public record Repeat(int offset, int sourceOffset, int bytes) {}

    /** Returns the entry in a row of either form. The content of config documents in it stays serialized. */
    public static AuditEntry parse(byte[] row) {
        return EncodedDocuments.readAuditEntry(unpack(row));
    }

    /**
     * Returns the whole form of a row of either form.
     *
     * @throws StorageException if a packed row is damaged
     */
    public static byte[] unpack(byte[] row) {
        if (row.length == 0 || row[0] != PACKED) {
            return row;
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(row);
            in.skipRawBytes(1);
            byte[] wholeRow = new byte[in.readUInt32()];
            Repeat[] repeats = new Repeat[in.readUInt32()];
            for (int i = 0; i < repeats.length; i++) {
                repeats[i] = new Repeat(in.readUInt32(), in.readUInt32(), in.readUInt32());
            }
            int readOffset = in.getTotalBytesRead();
            int writeOffset = 0;
            for (Repeat repeat : repeats) {
                System.arraycopy(row, readOffset, wholeRow, writeOffset, repeat.offset - writeOffset);
                readOffset += repeat.offset - writeOffset;
                System.arraycopy(wholeRow, repeat.sourceOffset, wholeRow, repeat.offset, repeat.bytes);
                writeOffset = repeat.offset + repeat.bytes;
            }
            if (row.length - readOffset != wholeRow.length - writeOffset) {
                throw new StorageException("a compressed journal entry has the wrong size");
            }
            System.arraycopy(row, readOffset, wholeRow, writeOffset, row.length - readOffset);
            return wholeRow;
        } catch (IOException | IndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new StorageException("failed to decompress a journal entry", e);
        }
    }

    /**
     * Adds the ranges of a record's new row that repeat its previous row, in order. The rows are compared aligned at
     * their beginnings and at their ends, which finds an unchanged part unless sizes changed on both sides of it.
     *
     * @param beforeOffset the offset of {@code before} in the whole journal row
     * @param afterOffset  the offset of {@code after}, which comes later
     */
    public static void findRepeats(
            byte[] before, int beforeOffset, byte[] after, int afterOffset, List<Repeat> repeats) {
        int endShift = before.length - after.length;
        int nextAtStart = nextRepeat(before, after, 0, 0);
        int nextAtEnd = nextRepeat(before, after, endShift, 0);
        while (Math.min(nextAtStart, nextAtEnd) < after.length) {
            int offset = Math.min(nextAtStart, nextAtEnd);
            int sourceOffset = offset == nextAtStart ? offset : offset + endShift;
            int differsAt = Arrays.mismatch(before, sourceOffset, before.length, after, offset, after.length);
            int end = differsAt < 0 ? after.length : offset + differsAt;
            repeats.add(new Repeat(afterOffset + offset, beforeOffset + sourceOffset, end - offset));
            nextAtStart = nextAtStart < end ? nextRepeat(before, after, 0, end) : nextAtStart;
            nextAtEnd = nextAtEnd < end ? nextRepeat(before, after, endShift, end) : nextAtEnd;
        }
    }

    /**
     * Returns the first offset in {@code after}, not below {@code from}, at which a repeat begins; or its length.
     *
     * @param shift what to add to an offset in {@code after} to get the one in {@code before}
     */
    private static int nextRepeat(byte[] before, byte[] after, int shift, int from) {
        int limit = Math.min(after.length, before.length - shift);
        int offset = Math.max(from, -shift);
        while (offset + REPEAT_BYTES_MIN <= limit) {
            // Compares backwards, because a difference rules out all earlier offsets too.
            int position = offset + REPEAT_BYTES_MIN - 1;
            while (position >= offset && before[position + shift] == after[position]) {
                position--;
            }
            if (position < offset) {
                return offset;
            }
            offset = position + 1;
        }
        return after.length;
    }

    /**
     * Returns the row to store: packed, or a copy of the whole row if there are no repeats.
     *
     * @param wholeRow begins with the whole row, which has {@code wholeBytes} bytes
     */
    public static byte[] pack(byte[] wholeRow, int wholeBytes, List<Repeat> repeats) {
        if (repeats.isEmpty()) {
            return Arrays.copyOf(wholeRow, wholeBytes);
        }
        int bytes = 1 + varintSize(wholeBytes) + varintSize(repeats.size()) + wholeBytes;
        for (Repeat repeat : repeats) {
            bytes += varintSize(repeat.offset)
                    + varintSize(repeat.sourceOffset)
                    + varintSize(repeat.bytes)
                    - repeat.bytes;
        }
        byte[] row = new byte[bytes];
        CodedOutputStream out = CodedOutputStream.newInstance(row);
        try {
            out.writeRawByte(PACKED);
            out.writeUInt32NoTag(wholeBytes);
            out.writeUInt32NoTag(repeats.size());
            for (Repeat repeat : repeats) {
                out.writeUInt32NoTag(repeat.offset);
                out.writeUInt32NoTag(repeat.sourceOffset);
                out.writeUInt32NoTag(repeat.bytes);
            }
            int readOffset = 0;
            for (Repeat repeat : repeats) {
                out.writeRawBytes(wholeRow, readOffset, repeat.offset - readOffset);
                readOffset = repeat.offset + repeat.bytes;
            }
            out.writeRawBytes(wholeRow, readOffset, wholeBytes - readOffset);
        } catch (IOException e) {
            throw new IllegalStateException("failed to serialize into a preallocated array", e);
        }
        out.checkNoSpaceLeft();
        return row;
    }

    private static int varintSize(int number) {
        return CodedOutputStream.computeUInt32SizeNoTag(number);
    }
}
