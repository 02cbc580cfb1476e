package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Consumer;

/** A file that a command writes: it appears whole or not at all, and a failure leaves the old file in place. */
public final class OutputFile {
    private OutputFile() {}

    /**
     * @param content may fail; then the file stays as it was
     * @throws RegistryException INVALID_REQUEST if the file cannot be written
     */
    public static void write(Path file, Consumer<PrintStream> content) {
        write(file, file.toString(), content);
    }

    /** @param name of the file in messages */
    public static void write(Path file, String name, Consumer<PrintStream> content) {
        try {
            Path target = resolved(file);
            if (Files.exists(target) && !Files.isRegularFile(target)) {
                // A pipe or a device cannot be replaced.
                fill(target, content);
                return;
            }
            Path fresh = target.resolveSibling("." + target.getFileName() + ".new-"
                    + ProcessHandle.current().pid());
            try {
                prepare(fresh, target, content);
                replace(target, fresh);
            } finally {
                Files.deleteIfExists(fresh);
            }
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write " + name + ": " + FileTrouble.reason(e),
                    "What was there before is unchanged.",
                    e);
        }
    }

    /** Writes the file that is to replace the target. It gets the target's permissions before it gets any content. */
    public static void prepare(Path fresh, Path target, Consumer<PrintStream> content) throws IOException {
        Files.write(fresh, new byte[0]);
        if (Files.exists(target) && Files.getFileAttributeView(target, PosixFileAttributeView.class) != null) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(target);
            permissions.add(PosixFilePermission.OWNER_WRITE);
            Files.setPosixFilePermissions(fresh, permissions);
            keepOwner(target, fresh);
        }
        fill(fresh, content);
    }

    private static void keepOwner(Path before, Path fresh) {
        try {
            PosixFileAttributes old = Files.readAttributes(before, PosixFileAttributes.class);
            PosixFileAttributeView view = Files.getFileAttributeView(fresh, PosixFileAttributeView.class);
            view.setGroup(old.group());
            view.setOwner(old.owner());
        } catch (IOException e) {
            // Only root may give a file to another user, so the file then belongs to the one who writes it.
        }
    }

    /**
     * Gives a complete file its final name, durably. A file of that name is replaced.
     *
     * @throws RegistryException INVALID_REQUEST if that fails
     */
    public static void move(Path fresh, Path target) {
        try {
            replace(target, fresh);
            syncDirectoryOf(target);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "cannot write " + target + ": " + FileTrouble.reason(e), "", e);
        }
    }

    private static void replace(Path target, Path fresh) throws IOException {
        keepMode(target, fresh);
        Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void syncDirectoryOf(Path file) throws IOException {
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        }
    }

    /** Whether the path is a pipe or a device, which is written in place. */
    public static boolean isStream(Path file) {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /** The file that a link leads to, or else the absolute path. */
    public static Path resolved(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            // It does not exist yet, or it is a pipe such as /dev/stdout, which has no path.
            return file.toAbsolutePath();
        }
    }

    /**
     * As {@link #write}, for the only copy of something: replaces no file, is for its owner alone, and its name is on disk, too.
     *
     * @throws RegistryException ALREADY_EXISTS, or INVALID_REQUEST if the file cannot be written
     */
    public static void create(Path file, Consumer<PrintStream> content) {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try {
                write(file, content);
            } catch (RuntimeException e) {
                Files.delete(file);
                throw e;
            }
            syncDirectoryOf(file);
        } catch (FileAlreadyExistsException e) {
            throw RegistryException.of(ErrorCode.ALREADY_EXISTS, file + " exists already", "Specify a new file.", e);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write " + file + ": " + FileTrouble.reason(e),
                    "Specify another file.",
                    e);
        }
    }

    private static void fill(Path file, Consumer<PrintStream> content) throws IOException {
        try (FileOutputStream bytes = new FileOutputStream(file.toFile())) {
            NotedOutput noted = new NotedOutput(bytes);
            PrintStream out = new PrintStream(new BufferedOutputStream(noted, 1 << 15), false, StandardCharsets.UTF_8);
            try {
                content.accept(out);
            } catch (UncheckedIOException e) {
                // A writer of large output stops once the stream has failed; the stream has noted the reason.
                if (noted.failure() == null) {
                    throw e;
                }
            }
            out.flush();
            IOException failure = noted.failure();
            if (failure != null) {
                throw failure;
            }
            if (Files.isRegularFile(file)) {
                bytes.getFD().sync();
            }
        }
    }

    private static void keepMode(Path before, Path fresh) throws IOException {
        if (Files.exists(before) && Files.getFileAttributeView(before, PosixFileAttributeView.class) != null) {
            Files.setPosixFilePermissions(fresh, Files.getPosixFilePermissions(before));
        }
    }
}
