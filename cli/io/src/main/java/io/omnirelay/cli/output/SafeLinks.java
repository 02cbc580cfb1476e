package io.omnirelay.cli.output;

import io.omnirelay.internal.files.PlatformFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Resolves the symbolic links in the path of a file that is to be written, and guards against symlink attacks.
 *
 * <p>A link is followed only if it belongs to this user, to root, or to the owner of its destination. Without this
 * rule, anyone who can write to the directory could make a command overwrite any file that the command may write.
 */
final class SafeLinks {
    /** The maximum number of links to follow in one path, as in Linux. */
    private static final int LINKS_MAX = 40;

    private final Path originalPath;
    private int linksFollowed;

    private SafeLinks(Path originalPath) {
        this.originalPath = originalPath;
    }

    /** Returns the absolute path without links. Neither the file nor the destination of a link has to exist. */
    static Path resolve(Path file) throws IOException {
        Path absolute = file.toAbsolutePath();
        return new SafeLinks(file).resolve(absolute, absolute);
    }

    private Path resolve(Path directory, Path path) throws IOException {
        Path root = path.getRoot();
        Path resolvedPath = root == null ? directory : root;
        for (Path name : path) {
            Path next = resolvedPath.resolve(name).normalize();
            resolvedPath = Files.isSymbolicLink(next) ? follow(resolvedPath, next) : next;
        }
        return resolvedPath;
    }

    private Path follow(Path directory, Path link) throws IOException {
        if (++linksFollowed > LINKS_MAX) {
            throw new FileSystemLoopException(originalPath.toString());
        }
        Path destination = resolve(directory, Files.readSymbolicLink(link));
        if (!PlatformFiles.isPosix(link)) {
            // On Windows, creating a link needs a special privilege.
            return destination;
        }
        long linkOwnerUid = FileOwners.uidOf(link);
        if (linkOwnerUid != 0
                && !FileOwners.isOwnedByCurrentUser(link)
                && linkOwnerUid != FileOwners.uidOf(nearestExisting(destination))) {
            throw new FileSystemException(
                    originalPath.toString(),
                    null,
                    "the link " + link + " belongs to another user, who does not own its destination; if you mean "
                            + Visible.escapeLine(destination.toString()) + ", specify that path");
        }
        return destination;
    }

    private static Path nearestExisting(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path : nearestExisting(parent);
    }
}
