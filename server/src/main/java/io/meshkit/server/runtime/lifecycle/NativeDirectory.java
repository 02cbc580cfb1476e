package io.meshkit.server.runtime.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the directory into which Netty and RocksDB unpack their native libraries. By default that is the temporary
 * directory, which hardened hosts mount with {@code noexec}.
 */
public final class NativeDirectory {
    private static final List<String> PROPERTIES = List.of(
            "io.netty.native.workdir",
            "org.apache.ratis.thirdparty.io.netty.native.workdir",
            "meshkit.rocksdb.native.workdir");

    private NativeDirectory() {}

    /**
     * Points the libraries to another directory if the temporary one forbids execution and a usable one exists. Must be
     * called before the first library is loaded.
     */
    public static void choose(Map<String, String> environment) {
        List<Path> candidates = candidates(environment);
        candidates.stream()
                .filter(NativeDirectory::allowsExecution)
                .findFirst()
                .filter(directory -> !directory.equals(candidates.getFirst()))
                .ifPresent(directory ->
                        PROPERTIES.forEach(name -> System.getProperties().putIfAbsent(name, directory.toString())));
    }

    /** Returns an error message with the cause and the remedy for a native library that failed to load. */
    public static String explain(LinkageError failure, Map<String, String> environment) {
        List<Path> candidates = candidates(environment);
        return "a native library cannot be loaded: " + failure + "\n  "
                + (candidates.stream().anyMatch(NativeDirectory::allowsExecution)
                        ? "Check the free space in " + System.getProperty(PROPERTIES.getFirst(), tempDirectory())
                                + ", and that this platform is supported."
                        : "None of " + candidates + " is writable and mounted without noexec.")
                + " To use another directory, set OMNIRELAY_SERVER_JAVA_OPTS=-Djava.io.tmpdir=DIR";
    }

    private static String tempDirectory() {
        return System.getProperty("java.io.tmpdir");
    }

    private static List<Path> candidates(Map<String, String> environment) {
        return Stream.of(
                        tempDirectory(),
                        environment.getOrDefault("XDG_RUNTIME_DIR", ""),
                        "/var/tmp",
                        System.getProperty("user.home", ""))
                .filter(name -> !name.isEmpty())
                .map(name -> Path.of(name).toAbsolutePath())
                .distinct()
                .toList();
    }

    /** Probes whether files in the directory can be executed. On a noexec mount none can, whatever its mode. */
    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "meshkit", ".probe");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return false;
        }
    }
}
