package io.meshkit.raft.log;

import io.meshkit.domain.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.jspecify.annotations.Nullable;

/**
 * Parses one Raft log segment file without Ratis, up to the first incomplete or damaged entry. Log repair and
 * verification use it to find out where the valid entries end and what follows them.
 *
 * <p>After a header, each entry is {@code varint length, LogEntryProto, CRC32C of both}. Ratis extends a file with
 * zeros before it writes, so zeros normally follow the last entry.
 */
final class SegmentEntries {
    /** The protobuf tags (field number and wire type) of LogEntryProto's term and index. */
    private static final int TERM_TAG = 1 << 3;

    private static final int INDEX_TAG = 2 << 3;
    private static final int CHECKSUM_BYTES = Integer.BYTES;
    private static final String HEADER = "RaftLog1";

    private final byte[] bytes;
    private final CRC32C checksum = new CRC32C();

    /** The first index of each term, mapped to the term. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();

    private int endOffset;
    private long nextIndex;
    private @Nullable LogPosition lastPosition;

    private SegmentEntries(byte[] bytes) {
        this.bytes = bytes;
    }

    static SegmentEntries read(SegmentFile file) throws IOException {
        SegmentEntries entries = new SegmentEntries(Files.readAllBytes(file.path()));
        entries.read(file.firstIndex(), file.lastIndexIfClosed().orElse(Long.MAX_VALUE));
        return entries;
    }

    private void read(long firstIndex, long lastIndexMax) {
        nextIndex = firstIndex;
        int headerLength = SegmentedRaftLogFormat.getHeaderLength();
        if (bytes.length < headerLength || SegmentedRaftLogFormat.matchHeader(bytes, 0, headerLength) < headerLength) {
            return;
        }
        endOffset = headerLength;
        for (long index = firstIndex; index <= lastIndexMax; index++) {
            Frame frame = frameAt(endOffset);
            if (frame == null || frame.position.index() != index) {
                return;
            }
            endOffset = frame.endOffset;
            lastPosition = frame.position;
            nextIndex = index + 1;
            if (terms.isEmpty() || terms.lastEntry().getValue() != lastPosition.term()) {
                terms.put(index, lastPosition.term());
            }
        }
    }

    /** Returns the position of the last complete entry before the first gap or damage, or null. */
    @Nullable
    LogPosition lastPosition() {
        return lastPosition;
    }

    /** Returns the index after the last complete entry. */
    long next() {
        return nextIndex;
    }

    /** The offset after the last complete entry; 0 if even the header is incomplete. */
    int endOffset() {
        return endOffset;
    }

    /** Whether the file ends with its last complete entry, without zeros or anything else after it. */
    boolean endsExactly() {
        return endOffset == bytes.length;
    }

    /** Whether anything but zeros follows the last complete entry. */
    boolean hasTrailingData() {
        // All bytes are 0 if the first one is and each equals the one before it.
        return endOffset < bytes.length
                && (bytes[endOffset] != 0
                        || !Arrays.equals(bytes, endOffset, bytes.length - 1, bytes, endOffset + 1, bytes.length));
    }

    /**
     * Returns the highest index of an entry at or after the damage that was written completely: an intact entry, or a
     * last entry with a single corrupted byte. Returns empty if the damage looks like a write torn by a crash.
     */
    OptionalLong highestIndexAfterDamage() {
        long highestIndex = lastPosition == null ? -1 : lastPosition.index();
        boolean found = false;
        for (int offset = endOffset; offset < bytes.length; ) {
            Frame frame = frameAt(offset);
            if (frame != null && frame.position.index() > highestIndex) {
                highestIndex = frame.position.index();
                found = true;
            }
            offset = frame == null ? offset + 1 : frame.endOffset;
        }
        if (found) {
            return OptionalLong.of(highestIndex);
        }
        return endOffset > 0 && FlippedByte.isSingleByteCorruption(bytes, endOffset)
                ? OptionalLong.of(nextIndex)
                : OptionalLong.empty();
    }

    /** Returns the content of a file that begins with the given entry, if that is found after the damage. */
    Optional<byte[]> contentFrom(long index) {
        int start = -1;
        for (int offset = endOffset; offset < bytes.length; ) {
            Frame frame = frameAt(offset);
            // The last match counts, because a value inside the damaged entry may look like an entry.
            if (frame != null && frame.position.index() == index) {
                start = offset;
            }
            offset = frame == null ? offset + 1 : frame.endOffset;
        }
        if (start < 0) {
            return Optional.empty();
        }
        int length = bytes.length - start;
        return Optional.of(ByteBuffer.allocate(SegmentedRaftLogFormat.getHeaderLength() + length)
                .put(HEADER.getBytes(StandardCharsets.US_ASCII))
                .put(bytes, start, length)
                .array());
    }

    /** Returns the term of the complete entry at the index; empty if there is no such entry. */
    OptionalLong term(long index) {
        Map.Entry<Long, Long> term = terms.floorEntry(index);
        return term == null || lastPosition == null || index > lastPosition.index()
                ? OptionalLong.empty()
                : OptionalLong.of(term.getValue());
    }

    /** The complete entries, in order. */
    List<LogEntryProto> parseAll() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        Frame frame = lastPosition == null ? null : frameAt(SegmentedRaftLogFormat.getHeaderLength());
        for (; frame != null && frame.endOffset <= endOffset; frame = frameAt(frame.endOffset)) {
            entries.add(LogEntryProto.parser()
                    .parseFrom(bytes, frame.bodyOffset, frame.endOffset - CHECKSUM_BYTES - frame.bodyOffset));
        }
        return entries;
    }

    /**
     * The location of one complete entry in the file.
     *
     * @param bodyOffset the offset of its protobuf message
     */
    private record Frame(LogPosition position, int bodyOffset, int endOffset) {}

    /**
     * Returns the complete entry that begins at the offset, or null. Since a search tries every offset, the cheap
     * structural checks come before the checksum.
     */
    private @Nullable Frame frameAt(int offset) {
        if (offset == bytes.length || bytes[offset] == 0) {
            return null;
        }
        Varints in = new Varints(bytes, offset);
        long length = in.next();
        int bodyOffset = in.offset();
        long bodyEnd = bodyOffset + length;
        if (length <= 0 || bodyEnd > bytes.length - CHECKSUM_BYTES) {
            return null;
        }
        long term = 0;
        long index = 0;
        long tag = in.next();
        if (tag == TERM_TAG) {
            term = in.next();
            tag = in.next();
        }
        if (tag == INDEX_TAG) {
            index = in.next();
            tag = in.next();
        }
        // The entry's content is one length-delimited field (wire type 2) with a number from 3 to 5.
        boolean hasBody = (tag & 7) == 2 && tag >> 3 >= 3 && tag >> 3 <= 5;
        long bodyLength = in.next();
        if (!hasBody || term < 0 || index < 0 || bodyLength != bodyEnd - in.offset()) {
            return null;
        }
        checksum.reset();
        checksum.update(bytes, offset, (int) bodyEnd - offset);
        if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt((int) bodyEnd)) {
            return null;
        }
        return new Frame(new LogPosition(term, index), bodyOffset, (int) bodyEnd + CHECKSUM_BYTES);
    }

    /** Reads consecutive protobuf varints; returns -1 for one that is truncated or too long. */
    private static final class Varints {
        private final byte[] bytes;
        private int offset;

        Varints(byte[] bytes, int offset) {
            this.bytes = bytes;
            this.offset = offset;
        }

        int offset() {
            return offset;
        }

        long next() {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE && offset < bytes.length; shift += 7) {
                byte currentByte = bytes[offset++];
                value |= (long) (currentByte & 0x7f) << shift;
                if (currentByte >= 0) {
                    return value;
                }
            }
            return -1;
        }
    }
}
