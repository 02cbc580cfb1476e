package io.meshkit.jepsen.disk;

import io.meshkit.process.ExternalPrograms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A size-limited tmpfs that fault tests mount as a node's data directory, and fill with a filler file to simulate a
 * full disk. Not thread-safe.
 */
public final class SmallDisk {
    private static final int BLOCK_BYTES = 64 << 10;

    private final Path filler;

    private SmallDisk(Path filler) {
        this.filler = filler;
    }

    /** Mounts a new disk on an empty or missing directory. */
    public static SmallDisk mount(Path mountPoint, int megabytes) throws IOException {
        Files.createDirectories(mountPoint);
        ExternalPrograms.run(
                "mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m,mode=700", "jepsen", mountPoint.toString());
        return new SmallDisk(mountPoint.resolve("jepsen-filler"));
    }

    /** Fills all remaining space, and returns the number of writes that were rejected. */
    public long fill() throws IOException {
        long rejectedWrites = 0;
        try (FileChannel file = FileChannel.open(
                filler, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
            // Write ever smaller blocks, until not even one byte fits.
            for (int size = BLOCK_BYTES; size > 0; size /= 16) {
                boolean full = false;
                while (!full) {
                    try {
                        file.write(ByteBuffer.allocate(size));
                    } catch (IOException e) {
                        full = true;
                        rejectedWrites++;
                    }
                }
            }
        }
        return rejectedWrites;
    }

    /** Fills the disk until about this many bytes are free. Does nothing if fewer are free already. */
    public void fillTo(long targetFreeBytes) throws IOException {
        try (FileChannel file = FileChannel.open(
                filler, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
            while (freeBytes() > targetFreeBytes + BLOCK_BYTES) {
                file.write(ByteBuffer.allocate(BLOCK_BYTES));
            }
        }
    }

    private long freeBytes() throws IOException {
        return Files.getFileStore(filler).getUsableSpace();
    }

    /** Deletes the filler file. */
    public void freeSpace() throws IOException {
        Files.deleteIfExists(filler);
    }
}
