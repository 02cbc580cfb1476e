package io.meshkit.jepsen.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/**
 * An ext4 file system on a simulated disk, with which fault tests inject torn writes. When the power fails during a
 * sync, a random part of the unsynced data is lost and the rest is kept, in files and in the ext4 journal alike. Syncs
 * can also be made to be slow or to hang. Not thread-safe.
 *
 * @param device delays syncs, and lets the power fail
 * @param fileSystem the same file system as a {@link PowerDisk}, whose simpler power failure loses all unsynced data
 */
public record TearingDisk(VolatileDisk device, PowerDisk fileSystem) {
    /** The numbers of unsynced pages or sectors that were lost and kept. */
    public record TornWriteCounts(int lost, int kept) {}

    /**
     * Creates and mounts a disk, which exists until this process exits.
     *
     * @param image the image file to create
     * @param mountPoint an empty or missing directory
     */
    public static TearingDisk mount(Path image, Path mountPoint) throws IOException {
        PowerDisk.format(image);
        VolatileDisk device =
                new VolatileDisk(FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE));
        // Mount the device through FUSE over the image's path. The device still reaches the real file through its open
        // channel.
        FuseFile.serve(device, image);
        return new TearingDisk(device, PowerDisk.mountFormatted(image, mountPoint));
    }

    /** Restores the power and remounts the file system. No process may have a file on it open. */
    public TornWriteCounts restorePower(Random random) throws IOException {
        fileSystem.unmount();
        TornWriteCounts counts = device.restorePower(random);
        fileSystem.mount();
        return counts;
    }
}
