package io.meshkit.testkit;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * What a JVM has found out about the server's classes, kept for later starts: half of the time of a start.
 *
 * <p>The first server of a JDK records it, and writes it when it has ended, which takes its JVM some seconds more. As long as
 * it does so, it holds a lock: a process that starts the next one, and gets the lock, finds the cache complete.
 *
 * @param directory of the caches, which belong to one class path
 * @param name      of the JDK's
 */
record StartCache(Path directory, String name) {
    private static final String CACHE = ".aot";
    private static final String LOCK = ".lock";

    /** Without a lock's being taken for so long, nobody will. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    /** What a JVM says that cannot use one is of no interest to a test. */
    private static final List<String> QUIET =
            List.of("-XX:+IgnoreUnrecognizedVMOptions", "-Xlog:aot=off", "-Xlog:cds=off");

    /** Else its addresses are all changed at each start, against attacks that a test registry need not fear. */
    private static final List<String> WHERE_IT_WAS_MADE =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");

    /**
     * How the next server is started.
     *
     * @param flags     of its JVM
     * @param arguments of the server itself
     */
    record Start(List<String> flags, List<String> arguments) {}

    static StartCache of(ServerFiles files, Path javaHome) throws IOException {
        // With its version, its vendor and its build.
        String release = Files.readString(javaHome.resolve("release"));
        return new StartCache(
                Files.createDirectories(files.directory().resolve("starts")),
                Integer.toHexString((javaHome + release).hashCode()));
    }

    /** With the cache, or recording one, or without while another server does. */
    Start next() throws IOException {
        Path cache = directory.resolve(name + CACHE);
        List<String> flags = new ArrayList<>(QUIET);
        if (Files.exists(cache) || finished(cache)) {
            flags.add("-XX:AOTCache=" + cache);
            flags.addAll(WHERE_IT_WAS_MADE);
        } else if (!isRecording()) {
            String fresh = name + "-" + UUID.randomUUID();
            Path lock = Files.createFile(directory.resolve(fresh + LOCK));
            flags.add("-XX:AOTCacheOutput=" + directory.resolve(fresh + CACHE));
            return new Start(flags, List.of(lock.toString()));
        }
        return new Start(flags, List.of());
    }

    private boolean isRecording() throws IOException {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, name + "-*" + LOCK)) {
            return locks.iterator().hasNext();
        }
    }

    /** Puts a recording in its place whose server has ended. */
    private boolean finished(Path cache) throws IOException {
        boolean found = false;
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, name + "-*" + LOCK)) {
            for (Path lock : locks) {
                if (isFree(lock)) {
                    String file = lock.getFileName().toString();
                    Path recorded = directory.resolve(file.substring(0, file.length() - LOCK.length()) + CACHE);
                    if (Files.exists(recorded)) {
                        Files.move(
                                recorded, cache, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                        Files.deleteIfExists(lock);
                        found = true;
                    } else if (Files.getLastModifiedTime(lock)
                            .toInstant()
                            .isBefore(Instant.now().minus(START_LIMIT))) {
                        Files.deleteIfExists(lock);
                    }
                }
            }
        } catch (NoSuchFileException e) {
            // Another JVM does the same.
            return Files.exists(cache);
        }
        return found;
    }

    private static boolean isFree(Path lock) throws IOException {
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock held = channel.tryLock()) {
            return held != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }
}
