package io.omnirelay.cli.ops.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.ops.ShellCommand;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.PendingFile;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.internal.files.PlatformFiles.Permissions;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The local file that {@code mesh config sync} keeps equal to a config document in the registry. It is written only if
 * its content changes, and only after the user's check command accepts the new content. After a write, the user's
 * reload command stays pending until it succeeds. Not thread-safe.
 */
public final class SyncedFile {
    /**
     * The user's shell commands.
     *
     * @param check validates new content before it is written; may be null
     * @param reload makes the application use the new file; may be null
     * @param timeout the timeout for each run of either command
     */
    public record Commands(@Nullable String check, @Nullable String reload, Duration timeout) {}

    private final Path file;
    private final Commands commands;
    private final boolean inPlace;
    private final @Nullable Set<PosixFilePermission> mode;
    private final Streams streams;

    /** The file's last known permissions, so that a deleted file is recreated with the same mode and owner. */
    private @Nullable Permissions permissions;

    private boolean isReloadDue;

    /**
     * @param inPlace whether to overwrite the file even if it could be replaced atomically
     * @param mode null to keep the mode of an existing file, and make a new one private
     */
    public SyncedFile(
            Path file, Commands commands, boolean inPlace, @Nullable Set<PosixFilePermission> mode, Streams streams) {
        this.mode = mode;
        this.file = file;
        this.commands = commands;
        this.inPlace = inPlace;
        this.streams = streams;
    }

    Path path() {
        return file;
    }

    boolean isMissing() {
        return Files.notExists(file);
    }

    /** Saves the file's current mode and owner. */
    void rememberAttributes() {
        try {
            permissions = PlatformFiles.permissionsOf(file);
        } catch (IOException e) {
            // The file has been deleted or cannot be read, so the permissions that were last seen still apply.
        }
    }

    /** Makes the next {@link #reloadIfDue} run the command even if the content has not changed. */
    void requestReload() {
        isReloadDue = true;
    }

    /**
     * Makes the file match the document.
     *
     * @return whether the file was written
     * @throws RegistryException if the file cannot be written, or the check fails
     */
    public boolean write(ConfigDocument config) throws InterruptedException {
        Path target = OutputFile.resolveLinks(file);
        byte[] content = render(config).getBytes(StandardCharsets.UTF_8);
        try {
            Optional<Permissions> currentPermissions = OutputFile.permissions(target);
            if (currentPermissions.isPresent()) {
                // An earlier version of the document may be anything, but not a credential or a backup.
                if (FileKind.of(target) != FileKind.OTHER) {
                    FileKind.of(content).requireMayReplace(target);
                }
                permissions = currentPermissions.get();
                if (hasContent(target, content)) {
                    applyMode(target);
                    return false;
                }
            }
            replace(config, target, content, currentPermissions.isPresent());
        } catch (IOException e) {
            throw writeError(e);
        }
        report(config, "written");
        return true;
    }

    /**
     * Runs the reload command if it has not succeeded since the file was last written.
     *
     * @return whether it ran
     * @throws RegistryException if it fails
     */
    public boolean reloadIfDue(ConfigDocument config) throws InterruptedException {
        Path target = OutputFile.resolveLinks(file);
        String reload = commands.reload();
        if (reload == null || !(isReloadDue || Files.exists(marker(target), LinkOption.NOFOLLOW_LINKS))) {
            return false;
        }
        run("--exec", reload, config, target, "The file is current, but was not reloaded. Check the --exec command.");
        isReloadDue = false;
        try {
            // If the directory is read-only, no marker was created.
            if (isDirectoryWritable(target)) {
                Files.deleteIfExists(marker(target));
            }
        } catch (IOException e) {
            throw writeError(e);
        }
        report(config, "reloaded");
        return true;
    }

    /** Returns the path of the empty marker file that records a pending reload across a crash. */
    private static Path marker(Path target) {
        return target.resolveSibling("." + target.getFileName() + ".reload-due");
    }

    private static boolean isDirectoryWritable(Path file) {
        return Files.isWritable(file.resolveSibling(""));
    }

    private String render(ConfigDocument config) {
        boolean isYaml = ConfigContent.formatOf(file.toString()) == ConfigFormat.CONFIG_FORMAT_YAML;
        return config.hasText() || isYaml ? ConfigContent.text(config) : Json.indented(config.getDocument()) + "\n";
    }

    private static boolean hasContent(Path target, byte[] content) throws IOException {
        try (InputStream in = Files.newInputStream(target, LinkOption.NOFOLLOW_LINKS)) {
            return Arrays.equals(in.readNBytes(content.length + 1), content);
        }
    }

    private void replace(ConfigDocument config, Path target, byte[] content, boolean exists)
            throws IOException, InterruptedException {
        // In a container, a mounted file may be writable although its directory is not.
        boolean isOnlyFileWritable = exists && !isDirectoryWritable(target);
        // Write the temporary file in the target's directory if possible, so that the check command finds relative
        // includes.
        try (PendingFile pendingFile = isOnlyFileWritable
                ? new PendingFile(TemporaryFile.systemDirectory(), String.valueOf(target.getFileName()))
                : PendingFile.forTarget(target)) {
            Permissions oldPermissions = permissions;
            Path candidate = pendingFile.write(Access.OWNER_ONLY, out -> out.writeBytes(content));
            boolean overwritesInPlace = isOnlyFileWritable || (exists && inPlace);
            if (oldPermissions != null && !overwritesInPlace) {
                pendingFile.setPermissions(oldPermissions);
            }
            applyMode(candidate);
            String check = commands.check();
            if (check != null) {
                run(
                        "--check",
                        check,
                        config,
                        candidate,
                        "The file is unchanged. Correct the document, or roll it back.");
            }
            if (commands.reload() != null && !isOnlyFileWritable) {
                createReloadMarker(target);
            }
            if (overwritesInPlace) {
                applyMode(target);
                overwrite(target, content);
            } else {
                rename(pendingFile, target, content, exists);
            }
            isReloadDue = true;
        }
    }

    private void applyMode(Path path) throws IOException {
        if (mode != null && !mode.equals(Files.getPosixFilePermissions(path))) {
            Files.setPosixFilePermissions(path, mode);
        }
    }

    private static void createReloadMarker(Path target) throws IOException {
        try {
            Files.createFile(marker(target));
        } catch (FileAlreadyExistsException e) {
            // An earlier reload is still due.
        }
    }

    private void rename(PendingFile pendingFile, Path target, byte[] content, boolean exists) throws IOException {
        if (exists && PlatformFiles.hasOtherHardLinks(target)) {
            streams.note(file + " has other hard links, which keep the old content; --in-place updates them too");
        }
        try {
            pendingFile.moveTo(target);
        } catch (FileSystemException e) {
            // A bind-mounted file cannot be replaced by a rename, so overwrite it. The mount table is consulted because
            // Java reports EBUSY only as localized text.
            if (!exists || !MountPoints.contains(target)) {
                throw e;
            }
            overwrite(target, content);
        }
    }

    /** Overwrites the file in place, and truncates it only afterwards, so that a reader never finds it empty. */
    private static void overwrite(Path target, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            Channels.newOutputStream(channel).write(content);
            channel.truncate(content.length);
            channel.force(true);
        }
    }

    private RegistryException writeError(IOException e) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write " + file + ": " + FileErrors.reason(e),
                "Its directory must exist, be writable and have free space. If this user may write the file but not"
                        + " replace it, use --in-place.",
                e);
    }

    private void run(String option, String command, ConfigDocument config, Path configFile, String hint)
            throws InterruptedException {
        String revision = Long.toString(config.getMeta().getModRevision());
        Map<String, String> variables = Map.of(
                "CONFIG_NAME", config.getName(), "CONFIG_REVISION", revision, "CONFIG_FILE", configFile.toString());
        Optional<String> failure = ShellCommand.run(command, variables, commands.timeout());
        if (failure.isPresent()) {
            throw RegistryException.precondition(option + " " + failure.get() + " for revision " + revision, hint);
        }
    }

    /** Prints what happened to the file. */
    public void report(ConfigDocument config, String outcome) {
        streams.out()
                .println(
                        file + ": " + outcome + ", revision " + config.getMeta().getModRevision());
        streams.flush();
    }
}
