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
 * Manages the JVM's ahead-of-time (AOT) cache for the testkit's server process, which halves its start time.
 *
 * <p>The first server on a JDK records the cache, and its JVM writes the file in the seconds after the server stops.
 * That process gets the path of a lock file as its argument and locks it until it exits, so a later start that can
 * acquire the lock knows that the recording is complete.
 *
 * @param directory holds the caches for one class path
 * @param jdkId identifies the JDK
 */
record ServerAotCache(Path directory, String jdkId) {
    private static final String CACHE_SUFFIX = ".aot";
    private static final String LOCK_SUFFIX = ".lock";

    /** An unlocked lock file that is older than this and has no recording was left behind by a server that failed. */
    private static final Duration STALE_LOCK_AGE = Duration.ofMinutes(5);

    /** Suppresses the messages of a JVM that cannot use the cache. */
    private static final List<String> QUIET_FLAGS =
            List.of("-XX:+IgnoreUnrecognizedVMOptions", "-Xlog:aot=off:stderr", "-Xlog:cds=off:stderr");

    /** Skips relocating the cache at each start, a hardening measure that a test server does not need. */
    private static final List<String> NO_RELOCATION =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");

    /** The JVM flags and the program arguments for starting a server. */
    record LaunchOptions(List<String> flags, List<String> arguments) {}

    static ServerAotCache of(ServerFiles files, Path javaHome) throws IOException {
        // The file includes the JDK's version, vendor and build.
        String release = Files.readString(javaHome.resolve("release"));
        return new ServerAotCache(
                Files.createDirectories(files.directory().resolve("starts")),
                Integer.toHexString((javaHome + release).hashCode()));
    }

    /** Returns options that use the cache, or record it, or do neither while another server is recording. */
    LaunchOptions launchOptions() throws IOException {
        Path cache = directory.resolve(jdkId + CACHE_SUFFIX);
        List<String> flags = new ArrayList<>(QUIET_FLAGS);
        if (Files.exists(cache) || installRecording(cache)) {
            flags.add("-XX:AOTCache=" + cache);
            flags.addAll(NO_RELOCATION);
        } else if (!isRecording()) {
            String recordingName = jdkId + "-" + UUID.randomUUID();
            Path lock = Files.createFile(directory.resolve(recordingName + LOCK_SUFFIX));
            flags.add("-XX:AOTCacheOutput=" + directory.resolve(recordingName + CACHE_SUFFIX));
            return new LaunchOptions(flags, List.of(lock.toString()));
        }
        return new LaunchOptions(flags, List.of());
    }

    private boolean isRecording() throws IOException {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, jdkId + "-*" + LOCK_SUFFIX)) {
            return locks.iterator().hasNext();
        }
    }

    /** Installs the recording of a server that has exited as the cache. Returns true if there was one. */
    private boolean installRecording(Path cache) throws IOException {
        boolean found = false;
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(directory, jdkId + "-*" + LOCK_SUFFIX)) {
            for (Path lock : locks) {
                if (isFree(lock)) {
                    String file = lock.getFileName().toString();
                    Path recording =
                            directory.resolve(file.substring(0, file.length() - LOCK_SUFFIX.length()) + CACHE_SUFFIX);
                    if (Files.exists(recording)) {
                        Files.move(
                                recording, cache, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                        Files.deleteIfExists(lock);
                        found = true;
                    } else if (Files.getLastModifiedTime(lock)
                            .toInstant()
                            .isBefore(Instant.now().minus(STALE_LOCK_AGE))) {
                        Files.deleteIfExists(lock);
                    }
                }
            }
        } catch (NoSuchFileException e) {
            // Another JVM is installing the same recording.
            return Files.exists(cache);
        }
        return found;
    }

    private static boolean isFree(Path lock) throws IOException {
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock fileLock = channel.tryLock()) {
            return fileLock != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }
}
