package io.meshkit.raft.log;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records, outside Ratis's files, the last log entry that this member has applied, and its newest durable term and
 * vote. These never go back, so files that hold less have lost data, although they may look like an interrupted write.
 *
 * <p>The file is memory-mapped, so an update costs no system call and survives a crash of the process. A background
 * thread syncs it once a second. Each value is stored twice with a checksum, so that one copy is valid at any time. A
 * missing or outdated file only weakens the check. Each of the two values must be recorded by one thread at a time.
 */
public final class HighWaterMark implements AutoCloseable {
    public static final String FILE = "high-water-mark";

    private static final Logger LOG = LoggerFactory.getLogger(HighWaterMark.class);
    private static final long SYNC_INTERVAL_MS = 1_000;

    // A slot holds an index or a term, the hash of a vote, and a checksum of both.
    private static final int SLOT_BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final int COPIES = 2;
    private static final int INDEX_OFFSET = 0;
    private static final int TERM_OFFSET = COPIES * SLOT_BYTES;
    private static final int FILE_BYTES = 2 * COPIES * SLOT_BYTES;
    private static final int NO_VOTE = hash("");

    private record Slot(long number, int voteHash) {
        static final Slot EMPTY = new Slot(-1, NO_VOTE);

        byte[] encode() {
            ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(number).putInt(voteHash);
            return bytes.putInt(checksum(bytes.array(), bytes.position())).array();
        }
    }

    private final Path path;
    private final MappedByteBuffer file;
    private final AtomicBoolean needsSync = new AtomicBoolean();
    private final Thread syncer = Thread.ofPlatform().name(FILE).daemon().unstarted(this::syncPeriodically);
    private long recordedIndex;

    private HighWaterMark(Path path, MappedByteBuffer file, long recordedIndex) {
        this.path = path;
        this.file = file;
        this.recordedIndex = recordedIndex;
    }

    /** Opens the file in the member's data directory, or creates it. */
    public static HighWaterMark open(Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (!Files.exists(path) || Files.size(path) < FILE_BYTES) {
            DurableFiles.replace(path, new byte[FILE_BYTES]);
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            HighWaterMark mark = new HighWaterMark(
                    path, channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES), readIndex(directory));
            mark.syncer.start();
            return mark;
        }
    }

    /** Returns the index that the log or the store must reach, or -1 if it is unknown. */
    public static long readIndex(Path directory) throws IOException {
        return read(directory, INDEX_OFFSET).number();
    }

    /** Returns a test of whether a term and a vote, which may be empty, are the recorded ones or can follow them. */
    public static BiPredicate<Long, String> readTermAndVoteCheck(Path directory) throws IOException {
        Slot recorded = read(directory, TERM_OFFSET);
        return (term, vote) -> term > recorded.number()
                || (term == recorded.number() && (recorded.voteHash() == NO_VOTE || recorded.voteHash() == hash(vote)));
    }

    private static Slot read(Path directory, int offset) throws IOException {
        Path path = directory.resolve(FILE);
        byte[] content = Arrays.copyOf(Files.exists(path) ? Files.readAllBytes(path) : new byte[0], FILE_BYTES);
        for (int copy = 0; copy < COPIES; copy++) {
            ByteBuffer bytes = ByteBuffer.wrap(content, offset + copy * SLOT_BYTES, SLOT_BYTES)
                    .slice();
            Slot slot = new Slot(bytes.getLong(0), bytes.getInt(Long.BYTES));
            if (bytes.equals(ByteBuffer.wrap(slot.encode()))) {
                return slot;
            }
        }
        return Slot.EMPTY;
    }

    /** Records an entry that is committed and on this member's disk. Ratis applies no others. */
    public void recordIndex(long index) {
        // A replay after a restart begins below the recorded index.
        if (index > recordedIndex) {
            recordedIndex = index;
            write(INDEX_OFFSET, new Slot(index, NO_VOTE));
        }
    }

    /** Records a term and a vote, which may be empty, once they are durable in Ratis's file. */
    public void recordTermAndVote(long term, String vote) {
        write(TERM_OFFSET, new Slot(term, hash(vote)));
    }

    private void write(int offset, Slot slot) {
        byte[] bytes = slot.encode();
        for (int copy = 0; copy < COPIES; copy++) {
            file.put(offset + copy * SLOT_BYTES, bytes);
            VarHandle.storeStoreFence();
        }
        needsSync.set(true);
    }

    private static int hash(String vote) {
        byte[] bytes = vote.getBytes(StandardCharsets.UTF_8);
        return checksum(bytes, bytes.length);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private void syncPeriodically() {
        boolean isFailing = false;
        boolean isClosed = false;
        while (!isClosed) {
            try {
                Thread.sleep(SYNC_INTERVAL_MS);
            } catch (InterruptedException e) {
                isClosed = true;
            }
            try {
                if (needsSync.getAndSet(false) || isFailing) {
                    file.force();
                }
                isFailing = false;
            } catch (UncheckedIOException e) {
                if (!isFailing) {
                    LOG.warn(
                            "Failed to sync {}; will retry every second. Check this disk. The file holds"
                                    + " no records; it only helps to detect lost Raft log entries at the next start",
                            path,
                            e);
                }
                isFailing = true;
            }
        }
    }

    /** Does not wait for the last sync, because the disk may hang. */
    @Override
    public void close() {
        syncer.interrupt();
    }
}
