package io.meshkit.server.security.access;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.v1.SeedAccessRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the access restore file, with which the operator of the machines regains access after losing all admin
 * credentials. The file lies beside the access file, which lists the initial principals, and has the same format. The
 * Raft leader polls for it and adds its principals to the access records.
 *
 * <p>The file is used once, only within an hour of being written, and only if nobody but root or the user of this
 * process could have written it. Not thread-safe.
 */
public final class RestoreFile {
    /** Added to the name of the access file. */
    public static final String SUFFIX = ".restore";

    static final long AGE_MS_MAX = TimeUnit.HOURS.toMillis(1);

    private static final Logger LOG = LoggerFactory.getLogger(RestoreFile.class);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final Path file;
    private final Path dataDirectory;
    private final LongSupplier clockMs;

    /**
     * @param dataDirectory a directory whose owner is taken to be the user that runs the node
     * @param clockMs returns the current Unix time in milliseconds
     */
    public RestoreFile(Path accessFile, Path dataDirectory, LongSupplier clockMs) {
        this.dataDirectory = dataDirectory;
        this.file = accessFile.resolveSibling(accessFile.getFileName() + SUFFIX);
        this.clockMs = clockMs;
    }

    /**
     * Returns the request that adds the file's principals, or empty if the file is missing or unacceptable. An
     * unacceptable file is logged and renamed.
     */
    public Optional<SeedAccessRequest> read() {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        Object problem;
        try {
            problem = findProblem(Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
            if (problem == null) {
                AccessFile principals = AccessFile.load(file);
                if (principals.hasAdmin()) {
                    return Optional.of(
                            principals.seed().toBuilder().setRestore(true).build());
                }
                problem = "it lists no principal with the scope mesh.admin";
            }
        } catch (ConfigException e) {
            problem = e.problems();
        } catch (IOException e) {
            problem = e.toString();
        }
        LOG.error(
                "Ignoring the access restore file {} and renaming it: {}. Admin access was not"
                        + " restored; fix the problem and create the file again",
                file,
                problem);
        markRefused();
        return Optional.empty();
    }

    /** Renames the file, so that it is not read again and its author sees that it was refused. */
    private void markRefused() {
        try {
            Files.move(
                    file,
                    file.resolveSibling(file.getFileName() + ".refused"),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            LOG.error(
                    "Failed to rename the access restore file {}: {}. The file was refused; delete or"
                            + " correct it to stop these errors",
                    file,
                    e.toString());
        }
    }

    private @Nullable String findProblem(PosixFileAttributes attributes) throws IOException {
        UserPrincipal owner = attributes.owner();
        if (!attributes.isRegularFile()) {
            return "it is not a regular file";
        }
        if (!owner.getName().equals("root") && !owner.equals(Files.getOwner(dataDirectory))) {
            return "it belongs to " + owner + ", not to root or the owner of the data directory";
        }
        if (!OWNER_ONLY.containsAll(attributes.permissions())) {
            return "its mode is " + PosixFilePermissions.toString(attributes.permissions()) + ", not 0600";
        }
        long ageMs = clockMs.getAsLong() - attributes.lastModifiedTime().toMillis();
        return ageMs > AGE_MS_MAX ? "it is older than an hour" : null;
    }

    /** Deletes the file. Called once its principals have been added to the access records. */
    public void remove() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.error(
                    "Failed to delete the access restore file {}: {}. Delete it, or it will be applied again",
                    file,
                    e.toString());
        }
    }
}
