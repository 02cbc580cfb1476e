package io.meshkit.storage.rocksdb;

import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies RocksDB's MANIFEST file, the log in which it lists its table files. An instance identifies one manifest by
 * its number, with the length up to which it is known to be on disk.
 *
 * <p>RocksDB mistakes a manifest that is truncated, or has a damaged length in its last block, for one that a crash
 * interrupted. It then opens an older state and deletes the newer table files. The store therefore checks the manifest
 * before RocksDB opens it, and records its length in the file {@code FLUSHED} after each flush.
 */
record Manifest(long number, long bytes) {
    static final String CURRENT = "CURRENT";
    static final String FLUSHED = "FLUSHED";

    private static final Logger log = LoggerFactory.getLogger(Manifest.class);
    private static final String PREFIX = "MANIFEST-";
    private static final Pattern CURRENT_CONTENT = Pattern.compile(PREFIX + "\\d{6,18}\n");
    private static final int SMALL_FILE_BYTES_MAX = 64;
    private static final int FLUSHED_BYTES = 2 * Long.BYTES + Integer.BYTES;

    // RocksDB's log format: blocks of records, each with a masked CRC32C (4 bytes), a length (2) and a type (1).
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int LENGTH_OFFSET = 4;
    private static final int TYPE_OFFSET = 6;
    private static final int HEADER_BYTES = 7;
    private static final int CRC_ROTATION = 15;
    private static final int CRC_DELTA = 0xa282ead8;

    static Manifest fromLiveFiles(RocksDB.LiveFiles liveFiles) {
        for (String file : liveFiles.files) {
            int offset = file.indexOf(PREFIX);
            if (offset >= 0) {
                return new Manifest(
                        Long.parseLong(file.substring(offset + PREFIX.length())), liveFiles.manifestFileSize);
            }
        }
        throw new IllegalStateException("RocksDB lists no manifest: " + liveFiles.files);
    }

    /** Returns the manifest that RocksDB would open, with the length that it had at the last recorded flush. */
    static Manifest current(Path directory) throws IOException {
        // Read FLUSHED before CURRENT. Otherwise an open store could begin a newer manifest in between, and CURRENT
        // would wrongly appear outdated.
        Optional<Manifest> flushedRecord = readFlushedRecord(directory);
        Path pointer = directory.resolve(CURRENT);
        if (Files.notExists(pointer)) {
            throw new CorruptionException(pointer, "the file is missing");
        }
        String content = new String(readSmall(pointer), StandardCharsets.ISO_8859_1);
        if (!CURRENT_CONTENT.matcher(content).matches()) {
            throw new CorruptionException(pointer, "it does not contain the name of a RocksDB manifest");
        }
        Manifest currentManifest = new Manifest(Long.parseLong(content.strip().substring(PREFIX.length())), 0);
        Manifest flushedManifest = flushedRecord.orElse(currentManifest);
        if (currentManifest.number < flushedManifest.number
                || (Files.notExists(currentManifest.file(directory))
                        && !manifestNames(directory).isEmpty())) {
            throw new CorruptionException(
                    pointer, "it points to " + content.strip() + ", which is missing or is not the newest manifest");
        }
        return flushedManifest.number == currentManifest.number ? flushedManifest : currentManifest;
    }

    /** Rewrites a damaged or missing {@code CURRENT} if there is only one manifest that it can have named. */
    static void rebuildCurrentIfDamaged(Path directory) throws IOException {
        try {
            var unused = current(directory);
        } catch (CorruptionException e) {
            List<String> names = manifestNames(directory);
            if (names.size() != 1) {
                throw e;
            }
            DurableFiles.replace(directory.resolve(CURRENT), names.getFirst() + "\n");
            log.warn("CORRUPTION: {}. The file was rebuilt. Check this disk", e.getMessage());
        }
    }

    private static List<String> manifestNames(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.startsWith(PREFIX))
                .toList();
    }

    /** Reads the file {@code FLUSHED}; empty if it is missing or damaged, as after a crash or an older release. */
    private static Optional<Manifest> readFlushedRecord(Path directory) throws IOException {
        Path file = directory.resolve(FLUSHED);
        ByteBuffer content = ByteBuffer.wrap(Files.exists(file) ? readSmall(file) : new byte[0]);
        if (content.remaining() != FLUSHED_BYTES) {
            return Optional.empty();
        }
        Manifest flushedManifest = new Manifest(content.getLong(), content.getLong());
        return content.rewind().equals(flushedManifest.encode()) ? Optional.of(flushedManifest) : Optional.empty();
    }

    private static byte[] readSmall(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(SMALL_FILE_BYTES_MAX);
        }
    }

    /**
     * Writes this manifest's number and length to {@code FLUSHED}. No sync is needed, because a stale or torn file only
     * weakens the check.
     */
    void recordFlushed(Path directory) throws IOException {
        Files.write(directory.resolve(FLUSHED), encode().array());
    }

    private ByteBuffer encode() {
        ByteBuffer content = ByteBuffer.allocate(FLUSHED_BYTES).putLong(number).putLong(bytes);
        CRC32C crc = new CRC32C();
        crc.update(content.array(), 0, content.position());
        return content.putInt((int) crc.getValue()).rewind();
    }

    Path file(Path directory) {
        String digits = Long.toString(number);
        return directory.resolve(PREFIX + "0".repeat(Math.max(0, 6 - digits.length())) + digits);
    }

    /**
     * Checks the checksum of every record. Beyond {@link #bytes}, the file may end in the middle of a record.
     *
     * @throws CorruptionException if the file is missing, damaged or too short
     */
    void verify(Path directory) throws IOException {
        Path file = file(directory);
        if (Files.notExists(file)) {
            throw new CorruptionException(file, "the file is missing");
        }
        long validBytes = 0;
        try (InputStream in = Files.newInputStream(file)) {
            int validInBlock;
            do {
                validInBlock = validLength(file, validBytes, in.readNBytes(BLOCK_BYTES));
                validBytes += validInBlock;
            } while (validInBlock == BLOCK_BYTES);
        }
        if (validBytes < Math.max(bytes, 1)) {
            throw new CorruptionException(
                    file, "it is truncated: its records end at byte " + validBytes + ", but more were written");
        }
    }

    /** Returns the length of the block's complete records and padding. */
    private static int validLength(Path file, long blockOffset, byte[] block) {
        ByteBuffer fields = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        int offset = 0;
        while (block.length - offset >= HEADER_BYTES) {
            // Undoes RocksDB's masking of the stored CRC.
            int expectedCrc = Integer.rotateLeft(fields.getInt(offset) - CRC_DELTA, CRC_ROTATION);
            int end = offset + HEADER_BYTES + Short.toUnsignedInt(fields.getShort(offset + LENGTH_OFFSET));
            if (end <= block.length && crc(block, offset + TYPE_OFFSET, end) == expectedCrc) {
                offset = end;
            } else if (isZero(block, offset)
                    || (end > block.length && end <= BLOCK_BYTES && !hasWrongLengthField(block, offset, expectedCrc))) {
                return offset; // The write of this record was interrupted, or is in progress.
            } else {
                throw new CorruptionException(file, "the record at byte " + (blockOffset + offset) + " is damaged");
            }
        }
        return block.length == BLOCK_BYTES ? BLOCK_BYTES : offset;
    }

    private static int crc(byte[] block, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(block, from, to - from);
        return (int) crc.getValue();
    }

    /** Returns true if the record is complete and only its length field is wrong. */
    private static boolean hasWrongLengthField(byte[] block, int offset, int expectedCrc) {
        CRC32C crc = new CRC32C();
        for (int i = offset + TYPE_OFFSET; i < block.length; i++) {
            crc.update(block[i]);
            if ((int) crc.getValue() == expectedCrc) {
                return true;
            }
        }
        return false;
    }

    private static boolean isZero(byte[] block, int from) {
        for (int i = from; i < block.length; i++) {
            if (block[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
