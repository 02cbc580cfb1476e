package io.omnirelay.cli.signin;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.LastLogout;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The logouts of this user, whose sessions a browser may still have. Each context's directory has a file with a line for
 * each session, which was last modified by the last logout.
 */
public record Logouts(Instant last, SortedSet<String> sessions) {
    private static final String FILE = "logged-out";

    /** Reads the logouts of all contexts in the directory. */
    public static Optional<Logouts> find(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return Optional.empty();
        }
        List<Path> files;
        try (Stream<Path> directories = Files.list(parent)) {
            files = directories
                    .map(directory -> directory.resolve(FILE))
                    .filter(Files::exists)
                    .toList();
        }
        SortedSet<Instant> times = new TreeSet<>();
        SortedSet<String> sessions = new TreeSet<>();
        for (Path file : files) {
            times.add(Files.getLastModifiedTime(file).toInstant());
            sessions.addAll(Files.readAllLines(file));
        }
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(new Logouts(times.last(), Collections.unmodifiableSortedSet(sessions)));
    }

    static void add(Path tokenFile, Optional<String> session) throws IOException {
        Path file = tokenFile.resolveSibling(FILE);
        SortedSet<String> sessions = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        session.ifPresent(sessions::add);
        SecretFiles.write(file, sessions.isEmpty() ? "" : String.join("\n", sessions) + "\n");
    }

    /** Records that the browser of this machine no longer has an earlier person's session. */
    public static void forget(Path tokenFile) throws IOException {
        Files.deleteIfExists(tokenFile.resolveSibling(FILE));
    }

    LastLogout asOfNow() {
        return LastLogout.newBuilder()
                .setAge(RegistryException.millis(
                        Math.max(0, Duration.between(last, Instant.now()).toMillis())))
                .addAllSessions(sessions)
                .build();
    }
}
