package io.omnirelay.cli.output;

import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Looks up the owner of a file, without following symbolic links. */
public final class FileOwners {
    private static final Path PROC_SELF = Path.of("/proc/self/.");

    private FileOwners() {}

    /** Returns true if the file belongs to the user of this process. */
    public static boolean isOwnedByCurrentUser(Path path) throws IOException {
        if (Files.exists(PROC_SELF)) {
            return uidOf(path) == uidOf(PROC_SELF);
        }
        // Java has no getuid(), and a user may have no name, so compare with the owner of a new temporary file.
        try (TemporaryFile probeFile = TemporaryFile.inSystemDirectory("omnirelay-", "")) {
            return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probeFile.path()));
        }
    }

    /** Returns the numeric user id of the file's owner, on a Unix system. */
    static long uidOf(Path path) throws IOException {
        return Integer.toUnsignedLong((Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS));
    }
}
