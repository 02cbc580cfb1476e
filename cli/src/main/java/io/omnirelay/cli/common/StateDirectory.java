package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.StateLocation;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which the CLI stores state between runs. Its file {@code context} names the client.yaml of the
 * quorum that was last started or selected, and {@code sessions/} records the same per terminal session.
 *
 * @param path {@code $OMNIRELAY_STATE_DIR}, or {@code ~/.omnirelay}
 */
public record StateDirectory(Path path) {
    private static final TerminalSession TERMINAL = TerminalSession.ofThisSystem();

    public static StateDirectory of(Map<String, String> environment) {
        return new StateDirectory(StateLocation.find(environment));
    }

    /** Returns the data directory that {@code quorum up} uses if none is given. */
    public Path defaultQuorum() {
        return path.resolve("quorum");
    }

    /** Returns the data directory that {@code quorum up --regions} uses if none is given. */
    public Path defaultRegions() {
        return path.resolve("regions");
    }

    /** Returns the client.yaml last selected in this terminal, or else by this user; null if neither file exists. */
    public @Nullable Path rememberedContext() {
        return TERMINAL.id()
                .flatMap(session -> readContextPath(sessions().resolve(session)))
                .or(() -> readContextPath(path.resolve("context")))
                .orElse(null);
    }

    /** Returns true if a client.yaml that still exists was selected in this terminal session. */
    boolean remembersForThisSession() {
        return TERMINAL.id()
                .flatMap(session -> readContextPath(sessions().resolve(session)))
                .isPresent();
    }

    private Path sessions() {
        return path.resolve("sessions");
    }

    private static Optional<Path> readContextPath(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(Path.of(Files.readString(file).strip())).filter(Files::exists)
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public void rememberContext(Path context) {
        String line = context.toAbsolutePath() + "\n";
        try {
            SecretFiles.createDirectories(path);
            SecretFiles.write(path.resolve("context"), line);
            Optional<String> session = TERMINAL.id();
            if (session.isPresent()) {
                SecretFiles.createDirectories(sessions());
                SecretFiles.write(sessions().resolve(session.get()), line);
                forgetEndedSessions();
            }
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INTERNAL,
                    "cannot write to the state directory " + path + ": " + FileErrors.reason(e),
                    "Set OMNIRELAY_STATE_DIR to a writable directory.",
                    e);
        }
    }

    private void forgetEndedSessions() throws IOException {
        try (DirectoryStream<Path> sessionFiles = Files.newDirectoryStream(sessions())) {
            for (Path session : sessionFiles) {
                if (!TERMINAL.isAlive(session.getFileName().toString())) {
                    Files.deleteIfExists(session);
                }
            }
        }
    }
}
