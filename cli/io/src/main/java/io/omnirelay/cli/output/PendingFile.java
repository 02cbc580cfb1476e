package io.omnirelay.cli.output;

import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.internal.files.PlatformFiles.Permissions;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file atomically: the content goes to a hidden file, which is renamed once it is complete and checked.
 *
 * <p>A killed process leaves its hidden file behind, so each new instance removes abandoned ones from the directory. A
 * file lock distinguishes them from files in use, also across containers and hosts. The lock is held on a second, empty
 * file, because a POSIX process loses its lock whenever it closes any descriptor of the locked file. Not thread-safe.
 */
public final class PendingFile implements AutoCloseable {
    private static final String PREFIX = ".new-";
    private static final String LOCK_SUFFIX = ".lock";
    private static final String LOCK_GLOB = PREFIX + "[0-9a-f]".repeat(16) + LOCK_SUFFIX;

    /** The names of this process's lock files. Opening and closing one again would release its lock. */
    private static final Set<Path> OWN_LOCKS = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final String name;
    private final TemporaryFile lock;
    private @Nullable TemporaryFile file;

    /**
     * Removes abandoned files from the directory, and creates the lock file.
     *
     * @param name the suffix of the hidden file's name, so that a program that validates the file sees the right
     *     extension
     */
    public PendingFile(Path directory, String name) throws IOException {
        this.directory = directory;
        this.name = name;
        synchronized (OWN_LOCKS) {
            removeAbandoned(directory);
            lock = createLockFile(directory);
            OWN_LOCKS.add(lock.path().getFileName());
        }
    }

    /**
     * Creates a pending file in the target's directory.
     *
     * @param target an absolute path without symbolic links
     */
    public static PendingFile forTarget(Path target) throws IOException {
        return new PendingFile(target.resolveSibling(""), String.valueOf(target.getFileName()));
    }

    private static TemporaryFile createLockFile(Path directory) throws IOException {
        while (true) {
            TemporaryFile lock = TemporaryFile.create(directory, PREFIX, LOCK_SUFFIX, Access.OWNER_ONLY);
            try {
                // Retry if another process mistook the new lock file for an abandoned one, and locked or deleted it.
                if (lock.channel().tryLock() != null && Files.exists(lock.path())) {
                    return lock;
                }
            } catch (IOException e) {
                // The file system has no locks, so no other process can lock and remove the files either.
                return lock;
            }
            lock.close();
        }
    }

    private static void removeAbandoned(Path directory) {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, LOCK_GLOB)) {
            for (Path lock : locks) {
                if (!OWN_LOCKS.contains(lock.getFileName()) && Files.isRegularFile(lock, LinkOption.NOFOLLOW_LINKS)) {
                    removeIfUnlocked(directory, lock);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Cleanup is best effort: a directory can be writable without being readable.
        }
    }

    private static void removeIfUnlocked(Path directory, Path lock) {
        // Opening for READ as well as WRITE does not block even if the file has just been replaced by a named pipe.
        try (FileChannel channel = FileChannel.open(
                        lock, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefixOf(lock) + "*")) {
            if (channel.tryLock() != null) {
                for (Path file : files) {
                    Files.delete(file);
                }
                Files.delete(lock);
            }
        } catch (IOException e) {
            // Leave files that cannot be removed, such as those of another user.
        }
    }

    private static String prefixOf(Path lock) {
        return String.valueOf(lock.getFileName()).replace(LOCK_SUFFIX, "-");
    }

    /**
     * Writes the content and syncs it. Earlier content is discarded.
     *
     * @return the hidden file, for checks
     */
    public Path write(Access access, Consumer<PrintStream> content) throws IOException {
        if (file != null) {
            file.close();
        }
        TemporaryFile hiddenFile = TemporaryFile.create(directory, prefixOf(lock.path()), "." + name, access);
        file = hiddenFile;
        OutputFile.writeContent(hiddenFile.output(), content);
        hiddenFile.syncAndClose();
        return hiddenFile.path();
    }

    /** Gives the written file the permissions of another file. */
    public void setPermissions(Permissions permissions) throws IOException {
        permissions.applyTo(Objects.requireNonNull(file).path());
    }

    /** Gives the written file its final name, durably. A file of that name is replaced. */
    public void moveTo(Path target) throws IOException {
        Objects.requireNonNull(file).moveTo(target);
        try {
            PlatformFiles.syncDirectory(directory);
        } catch (IOException e) {
            // A directory that is writable but not readable cannot be opened for syncing, which is tolerated.
            if (Files.isReadable(directory)) {
                throw e;
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (file != null) {
                file.close();
            }
        } finally {
            OWN_LOCKS.remove(lock.path().getFileName());
        }
    }
}
