package io.meshkit.testkit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The registry server's jars and native libraries, which the testkit runs in a separate process. They are embedded in
 * this module's jar, and each build is unpacked once into the user's cache directory. Several JVMs may do so
 * concurrently.
 *
 * @param directory contains {@code lib} and {@code native}
 */
record ServerFiles(Path directory) {
    /** The system property that overrides the cache directory. */
    static final String PROPERTY = "meshkit.testkit.cache";

    private static final String FOLDER = "meshkit-testkit";
    private static final Duration UNUSED_MAX = Duration.ofDays(14);
    /** Only directories with these names are deleted, because the user may keep other files there. */
    private static final Pattern BUILD_DIRECTORY_NAME = Pattern.compile("[0-9a-f]{16}|unpacking-\\d+");

    private static final String ARCHIVE = "server.zip";
    private static final String CHECKSUM = "server.zip.sha256";

    static ServerFiles unpackIfNeeded() throws IOException {
        Path cache = cache();
        try {
            return unpackIfNeeded(cache);
        } catch (FileSystemException e) {
            throw new IOException(
                    "failed to unpack the server into " + cache + ": " + e + ". Specify another directory: -D"
                            + PROPERTY + "=DIRECTORY",
                    e);
        }
    }

    static ServerFiles unpackIfNeeded(Path cache) throws IOException {
        String checksum;
        try (InputStream text = resource(CHECKSUM)) {
            checksum = new String(text.readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
        Path directory = cache.resolve(checksum.substring(0, 16));
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(cache);
            Path tempDirectory = Files.createTempDirectory(cache, "unpacking-");
            try {
                unpack(tempDirectory);
                // Move atomically, so that no other JVM sees a partial directory.
                Files.move(tempDirectory, directory, StandardCopyOption.ATOMIC_MOVE);
            } catch (AtomicMoveNotSupportedException e) {
                throw e;
            } catch (FileSystemException e) {
                if (!Files.isDirectory(directory)) {
                    throw e;
                }
                // Another JVM has unpacked the same build first.
            } finally {
                delete(tempDirectory);
            }
            deleteUnused(cache);
        }
        Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
        return new ServerFiles(directory);
    }

    /** Deletes builds that have been unused for two weeks, so that they do not fill the disk. */
    private static void deleteUnused(Path cache) throws IOException {
        List<Path> builds;
        try (Stream<Path> entries = Files.list(cache)) {
            builds = entries.filter(entry -> BUILD_DIRECTORY_NAME
                            .matcher(entry.getFileName().toString())
                            .matches())
                    .toList();
        }
        Instant cutoff = Instant.now().minus(UNUSED_MAX);
        for (Path build : builds) {
            try {
                if (Files.getLastModifiedTime(build).toInstant().isBefore(cutoff)) {
                    delete(build);
                }
            } catch (NoSuchFileException e) {
                // Another JVM has just renamed or removed it.
            }
        }
    }

    private static Path cache() {
        String configuredDirectory = System.getProperty(PROPERTY);
        if (configuredDirectory != null) {
            return Path.of(configuredDirectory).resolve(FOLDER);
        }
        String xdgCacheHome = System.getenv("XDG_CACHE_HOME");
        Path userCacheDirectory = xdgCacheHome != null && !xdgCacheHome.isBlank()
                ? Path.of(xdgCacheHome)
                : Path.of(System.getProperty("user.home"), ".cache");
        return userCacheDirectory.resolve(FOLDER);
    }

    private static InputStream resource(String name) throws IOException {
        InputStream stream = ServerFiles.class.getResourceAsStream(name);
        if (stream == null) {
            throw new IOException("the bundled server is missing from the class path, because only the testkit's jar"
                    + " contains it. In a source checkout, run: mvn package");
        }
        return stream;
    }

    private static void unpack(Path target) throws IOException {
        try (ZipInputStream archive = new ZipInputStream(resource(ARCHIVE))) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(file.getParent());
                    Files.copy(archive, file);
                }
            }
        }
    }

    /** Returns the class path in a stable order, which the JVM's AOT cache requires. */
    String classPath() throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("lib"))) {
            return jars.map(Path::toString).sorted().collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Returns the directory of the native libraries. */
    Path natives() {
        return directory.resolve("native");
    }

    /** Returns the directory in which servers keep their certificates between starts. */
    Path identities() {
        return directory.resolve("identities");
    }

    /** Deletes a directory recursively, if it exists. */
    static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.deleteIfExists(file);
            }
        }
    }
}
