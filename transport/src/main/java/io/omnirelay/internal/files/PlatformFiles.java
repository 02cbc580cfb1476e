package io.omnirelay.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The file operations that differ between Unix and Windows: permissions, renames, directory syncs and links. Each asks
 * the path's file system what it supports. Where Unix has a mode, Windows has an access control list (ACL).
 */
public final class PlatformFiles {
    private static final int RENAME_ATTEMPTS_MAX = 100;
    private static final long RENAME_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The permissions that a file had, which can be given to the file that replaces it. */
    public interface Permissions {
        /** Sets the ACL, or the mode and, as far as this user may, the group and the owner. */
        void applyTo(Path file) throws IOException;
    }

    private PlatformFiles() {}

    /** Returns true if files have Unix modes and owners, and any user can create symbolic links. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Creates a new file that only its owner can read, and opens it for writing. */
    public static FileChannel createOwnerOnlyFile(Path file) throws IOException {
        Set<OpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        if (isPosix(file)) {
            return FileChannel.open(file, options, mode("rw-------"));
        }
        FileChannel channel = FileChannel.open(file, options);
        try {
            allowOnlyOwner(file, Set.of());
            return channel;
        } catch (IOException e) {
            channel.close();
            Files.delete(file);
            throw e;
        }
    }

    /** Creates a new directory that only its owner can enter. */
    public static Path createOwnerOnlyDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            return Files.createDirectory(directory, mode("rwx------"));
        }
        Files.createDirectory(directory);
        allowOnlyOwner(directory, Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT));
        return directory;
    }

    /** Creates the directory and its missing parents for their owner alone. Existing ones are not changed. */
    public static void createOwnerOnlyDirectories(Path directory) throws IOException {
        if (isPosix(directory)) {
            Files.createDirectories(directory, mode("rwx------"));
        } else if (!Files.isDirectory(directory)) {
            Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                createOwnerOnlyDirectories(parent);
            }
            try {
                createOwnerOnlyDirectory(directory);
            } catch (FileAlreadyExistsException e) {
                if (!Files.isDirectory(directory)) {
                    throw e;
                }
            }
        }
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    private static void allowOnlyOwner(Path path, Set<AclEntryFlag> flags) throws IOException {
        AclFileAttributeView view = aclView(path, LinkOption.NOFOLLOW_LINKS);
        view.setAcl(List.of(AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(view.getOwner())
                .setPermissions(AclEntryPermission.values())
                .setFlags(flags)
                .build()));
    }

    private static AclFileAttributeView aclView(Path path, LinkOption... options) throws IOException {
        AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class, options);
        if (view == null) {
            throw new IOException(
                    "the file system of " + path
                            + " supports neither POSIX permissions nor ACLs, so access to it cannot be restricted; use another file system");
        }
        return view;
    }

    /** Reads the current permissions of a file. */
    public static Permissions permissionsOf(Path file, LinkOption... options) throws IOException {
        if (isPosix(file)) {
            PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class, options);
            return target -> setModeAndOwner(target.toAbsolutePath(), attributes);
        }
        List<AclEntry> acl = aclView(file, options).getAcl();
        return target -> aclView(target, LinkOption.NOFOLLOW_LINKS).setAcl(acl);
    }

    private static void setModeAndOwner(Path file, PosixFileAttributes attributes) throws IOException {
        // Prefer a SecureDirectoryStream: JDK 25's ordinary view follows links when it sets the mode, despite
        // NOFOLLOW_LINKS.
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(file.resolveSibling(""))) {
            PosixFileAttributeView view = entries instanceof SecureDirectoryStream<Path> secureStream
                    ? secureStream.getFileAttributeView(
                            file.getFileName(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    : Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            try {
                view.setGroup(attributes.group());
                view.setOwner(attributes.owner());
            } catch (IOException e) {
                // Only root may change the owner. Otherwise the file stays owned by the current user.
            }
            view.setPermissions(attributes.permissions());
        }
    }

    /** Renames a file atomically, and replaces the target. If the target is a link, the link itself is replaced. */
    public static void rename(Path source, Path target) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (AccessDeniedException e) {
                // Windows refuses while another program, such as a virus scanner, has the target open.
                if (isPosix(target) || attempt == RENAME_ATTEMPTS_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(RENAME_PAUSE_NANOS);
            }
        }
    }

    /** Makes the directory's entries durable. It does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (FileChannel entries = FileChannel.open(directory)) {
                entries.force(true);
            }
        }
    }

    /** Returns true if the file is known to have another name. Java cannot count hard links on Windows. */
    public static boolean hasOtherHardLinks(Path file) throws IOException {
        return isPosix(file) && (Integer) Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS) > 1;
    }
}
