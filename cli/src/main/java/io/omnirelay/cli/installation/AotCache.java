package io.omnirelay.cli.installation;

import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files and JVM flags of an ahead-of-time (AOT) cache, which speeds up startup. The cache holds the classes that a
 * recording (training) run loaded and linked, and their method profiles.
 *
 * <p>A JVM before 25.0.4 uses a cache even if the jars have changed (JDK-8377932), and would run the old classes. So a
 * fingerprint of the JDK and jars is written beside each complete cache, and the cache is used only while it matches.
 * The JVM checks its own version and flags.
 *
 * @param file the cache, which may not exist
 * @param sources the current JDK and jars
 */
public record AotCache(Path file, AotSources sources) {
    /** The environment variable whose value {@code off} disables the cache. */
    public static final String VARIABLE = "OMNIRELAY_AOT";

    /** Suppresses the JVM's warnings about a cache that does not match. */
    private static final List<String> QUIET_FLAGS = List.of("-Xlog:aot=off", "-Xlog:cds=off");

    /** Returns the JVM flags that use the cache, or none if it is missing, stale or disabled. */
    public List<String> flags(Map<String, String> environment) {
        boolean isDisabled = environment.getOrDefault(VARIABLE, "").equals("off");
        return !isDisabled && isCurrent() ? flags("-XX:AOTCache=" + file, libraryPath()) : List.of();
    }

    /** The directory of the native libraries that were unpacked from the same jars. */
    public Path nativeLibraries() {
        return file.resolveSibling("native");
    }

    private String libraryPath() {
        return "-Djava.library.path=" + nativeLibraries();
    }

    /** Returns true if the cache exists, and was built from the current JDK and jars. */
    public boolean isCurrent() {
        try {
            return Files.isRegularFile(file)
                    && Files.isRegularFile(fingerprintFile())
                    && sources.fingerprint().equals(Optional.of(Files.readString(fingerprintFile())));
        } catch (IOException e) {
            return false;
        }
    }

    /** JVM flags for the recording run. */
    public List<String> recordingFlags() {
        return flags("-XX:AOTMode=record", "-XX:AOTConfiguration=" + recordingFile(), libraryPath());
    }

    /**
     * Returns the JVM flags that build a cache from the recording, for {@link #complete}. They exclude machine code,
     * because a cache may be shipped to other processors.
     */
    public List<String> creationFlags() {
        return flags(
                "-XX:AOTMode=create",
                "-XX:AOTConfiguration=" + recordingFile(),
                "-XX:AOTCache=" + pendingCacheFile(),
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTAdapterCaching",
                "-XX:-AOTStubCaching");
    }

    /**
     * Moves the finished cache into place.
     *
     * @param fingerprint the fingerprint of the sources from before the recording run
     * @throws RegistryException if the sources have changed since, so that it is unknown which classes were recorded
     */
    public void complete(String fingerprint) throws IOException {
        if (!sources.fingerprint().equals(Optional.of(fingerprint))) {
            throw RegistryException.precondition(
                    "cannot create a startup cache: the jars in " + sources.library()
                            + " changed while it was being built",
                    "Everything works without the caches, but starts more slowly. To try again, run: omnirelay quorum"
                            + " train");
        }
        Files.move(pendingCacheFile(), file, StandardCopyOption.ATOMIC_MOVE);
        try (TemporaryFile text = TemporaryFile.createNextTo(fingerprintFile(), Access.DEFAULT)) {
            text.output().write(fingerprint.getBytes(StandardCharsets.UTF_8));
            text.moveTo(fingerprintFile());
        }
    }

    public void remove() throws IOException {
        Files.deleteIfExists(fingerprintFile());
        Files.deleteIfExists(file);
    }

    /** Removes the intermediate files that building a cache leaves, whether or not the build succeeded. */
    public void removeUnfinished() throws IOException {
        Files.deleteIfExists(recordingFile());
        Files.deleteIfExists(pendingCacheFile());
    }

    private Path fingerprintFile() {
        return siblingFile(".made-of");
    }

    private Path recordingFile() {
        return siblingFile(".recording" + pidSuffix());
    }

    private Path pendingCacheFile() {
        return siblingFile(".fresh" + pidSuffix());
    }

    /** Returns a suffix unique to this process, as another one may be building a cache at the same time. */
    private static String pidSuffix() {
        return "." + ProcessHandle.current().pid();
    }

    private Path siblingFile(String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    private static List<String> flags(String... flags) {
        return Stream.concat(Stream.of(flags), QUIET_FLAGS.stream()).toList();
    }
}
