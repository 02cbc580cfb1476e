package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.internal.files.PlatformFiles.Permissions;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes a command's output file atomically, so that a failure leaves the old file in place. Pipes and devices are
 * written directly.
 */
public final class OutputFile {
    private OutputFile() {}

    /**
     * Writes or replaces a file. A new file is private, and an existing one keeps its permissions.
     *
     * @param content prints the content; if it throws, the file is unchanged
     * @throws RegistryException INVALID_REQUEST if the file cannot be written, or ALREADY_EXISTS if it is of another kind
     */
    public static void write(Path file, FileKind kind, Consumer<PrintStream> content) {
        kind.requireMayReplace(file);
        try {
            Path target = SafeLinks.resolve(file);
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                // A pipe or a device cannot be replaced.
                try (OutputStream stream = new FileOutputStream(file.toFile())) {
                    writeContent(stream, content);
                }
                return;
            }
            Optional<Permissions> oldPermissions = permissions(target);
            try (PendingFile pendingFile = PendingFile.forTarget(target)) {
                pendingFile.write(Access.OWNER_ONLY, content);
                if (oldPermissions.isPresent()) {
                    pendingFile.setPermissions(oldPermissions.get());
                }
                pendingFile.moveTo(target);
            }
        } catch (IOException e) {
            throw writeError(file.toString(), e);
        }
    }

    /** Writes a file that is of none of the kinds, and so replaces none of them. */
    public static void write(Path file, Consumer<PrintStream> content) {
        write(file, FileKind.OTHER, content);
    }

    /** Returns the error for a file that could not be replaced. */
    public static RegistryException writeError(String name, IOException e) {
        return FileKind.writeFailed(name, e);
    }

    /** Returns the permissions of a regular file, or empty if there is none at this path. */
    public static Optional<Permissions> permissions(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? Optional.of(PlatformFiles.permissionsOf(file, LinkOption.NOFOLLOW_LINKS))
                : Optional.empty();
    }

    /** Returns true if the path is a pipe or a device, which is written in place. */
    public static boolean isStream(Path file) {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /**
     * Returns the absolute path with symbolic links resolved.
     *
     * @throws RegistryException INVALID_REQUEST if another user's link points to a file that this other user does not
     *     own, which could be a symlink attack
     */
    public static Path resolveLinks(Path file) {
        try {
            return SafeLinks.resolve(file);
        } catch (IOException e) {
            throw writeError(file.toString(), e);
        }
    }

    /**
     * Creates a new file that only its owner can read. Unlike {@link #write}, it never replaces a file.
     *
     * @throws RegistryException ALREADY_EXISTS, or INVALID_REQUEST if the file cannot be written
     */
    public static void create(Path file, Consumer<PrintStream> content) {
        try {
            PlatformFiles.createOwnerOnlyFile(file).close();
            try {
                write(file, content);
            } catch (RuntimeException e) {
                Files.delete(file);
                throw e;
            }
        } catch (FileAlreadyExistsException e) {
            throw RegistryException.of(ErrorCode.ALREADY_EXISTS, file + " already exists", "Specify a new file.", e);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write " + file + ": " + FileErrors.reason(e),
                    "Check that its directory exists and is writable, or specify another file.",
                    e);
        }
    }

    /** Prints the content to the stream, and throws the failure that a {@link PrintStream} would hide. */
    static void writeContent(OutputStream stream, Consumer<PrintStream> content) throws IOException {
        FailureRecordingStream recordingStream = new FailureRecordingStream(stream);
        PrintStream out =
                new PrintStream(new BufferedOutputStream(recordingStream, 1 << 15), false, StandardCharsets.UTF_8);
        try {
            content.accept(out);
        } catch (UncheckedIOException e) {
            // The content callback throws if the stream fails. In that case, throw the recorded cause below instead.
            if (recordingStream.failure() == null) {
                throw e;
            }
        }
        out.flush();
        IOException failure = recordingStream.failure();
        if (failure != null) {
            throw failure;
        }
    }
}
