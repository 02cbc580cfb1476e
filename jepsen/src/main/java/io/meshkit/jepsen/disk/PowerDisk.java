package io.meshkit.jepsen.disk;

import io.meshkit.process.ExternalPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A loop-mounted ext4 image on which fault tests simulate power failures. It discards unsynced data with the shutdown
 * ioctl that the kernel's own file system tests use. To prove that data was really lost, it writes an unsynced
 * "witness" file just before the failure, and checks afterwards that the file is missing or incomplete. Not
 * thread-safe.
 */
public final class PowerDisk {
    /** EXT4_IOC_SHUTDOWN, after which every write fails. */
    private static final long SHUTDOWN = 0x8004587dL;

    /** EXT4_GOING_FLAGS_NOLOGFLUSH: the part of the journal that is only in memory is lost, too. */
    private static final int WITHOUT_LOG_FLUSH = 2;

    private static final int IMAGE_MEGABYTES = 1024;
    private static final int WITNESS_BYTES = 64 << 10;

    private final Path image;
    private final Path mountPoint;
    private final Path witness;

    private PowerDisk(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
        this.witness = mountPoint.resolve("jepsen-witness");
    }

    /**
     * Creates and mounts a disk.
     *
     * @param image the image file to create
     * @param mountPoint an empty or missing directory
     */
    public static PowerDisk mount(Path image, Path mountPoint) throws IOException {
        format(image);
        return mountFormatted(image, mountPoint);
    }

    static void format(Path image) throws IOException {
        ExternalPrograms.run("truncate", "-s", IMAGE_MEGABYTES + "M", image.toString());
        ExternalPrograms.run("mkfs.ext4", "-q", "-F", image.toString());
    }

    static PowerDisk mountFormatted(Path image, Path mountPoint) throws IOException {
        Files.createDirectories(mountPoint);
        PowerDisk disk = new PowerDisk(image, mountPoint);
        disk.mount();
        return disk;
    }

    void mount() throws IOException {
        ExternalPrograms.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    void unmount() throws IOException {
        ExternalPrograms.run("umount", mountPoint.toString());
    }

    /** Writes the witness file without syncing it, and cuts the power. */
    public void cutPower() throws IOException {
        Files.write(witness, new byte[WITNESS_BYTES]);
        shutdown(mountPoint);
    }

    /** Remounts the disk, and returns true if the witness file was lost. No process may have a file on it open. */
    public boolean restorePower() throws IOException {
        unmount();
        mount();
        boolean lost = !Files.exists(witness) || Files.size(witness) < WITNESS_BYTES;
        Files.deleteIfExists(witness);
        return lost;
    }

    private static void shutdown(Path directory) throws IOException {
        int descriptor = DiskSyscalls.open(directory.toString(), DiskSyscalls.READ_ONLY);
        try {
            if (!DiskSyscalls.ioctl(descriptor, SHUTDOWN, WITHOUT_LOG_FLUSH)) {
                throw new IOException("the file system in " + directory + " cannot be shut down");
            }
        } finally {
            DiskSyscalls.close(descriptor);
        }
    }
}
