package io.meshkit.jepsen.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/**
 * An ext4 file system on a disk whose power fails during a write: some unsynced data is lost and some is kept, in files
 * and journal alike. The disk can also be slow, or hang. Thread: one.
 */
public final class TearingDisk {
    private final VolatileDisk below;
    private final PowerDisk fileSystem;

    private TearingDisk(VolatileDisk below, PowerDisk fileSystem) {
        this.below = below;
        this.fileSystem = fileSystem;
    }

    /** The number of pieces of unsynced data that were lost and kept. */
    public record Torn(int lost, int kept) {}

    /**
     * Creates and mounts one. The disk exists as long as this process.
     *
     * @param image file for it, new
     * @param where an empty or new directory
     */
    public static TearingDisk mount(Path image, Path where) throws IOException {
        PowerDisk.format(image);
        VolatileDisk below =
                new VolatileDisk(FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE));
        ServedFile.serve(below, image); // Hides the image; this process has it open.
        return new TearingDisk(below, PowerDisk.mountFormatted(image, where));
    }

    /** The same file system, for a failure in which all unsynced data is lost. */
    public PowerDisk asPowerDisk() {
        return fileSystem;
    }

    /** From now on every sync of the disk takes this long, and all other operations queue behind it; 0 ends that. */
    public void delaySyncs(long ms) {
        below.delaySyncs(ms);
    }

    /** The number of syncs that have had to wait so far. */
    public long delayedSyncs() {
        return below.delayedSyncs();
    }

    /** Makes the power fail during the next sync. */
    public void failSoon() {
        below.failSoon();
    }

    /** Whether the power has failed. Processes notice only after {@link #fail}. */
    public boolean isFailing() {
        return below.isFailing();
    }

    /** From now on all reads and writes fail. */
    public void fail() {
        below.fail();
    }

    /** The power is back. No process may have a file on it open. */
    public Torn restore(Random random) throws IOException {
        fileSystem.unmount();
        Torn torn = below.restore(random);
        fileSystem.mount();
        return torn;
    }
}
