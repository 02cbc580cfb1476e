package io.meshkit.jepsen.cluster;

import io.meshkit.process.Jvm;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The programs of one version, run by name on this program's JVM.
 *
 * @param classPath of all of them
 * @param server    a jar that only servers of this version have open
 * @param cache     JVM flags by which its servers use an AOT cache; empty: there is none
 */
public record Distribution(String classPath, Path server, List<String> cache) {
    /** Has the flags of this version's cache, one on each line. */
    private static final String CACHE_PROPERTY = "omnirelay.server.cache";

    private static final String SERVER = "io.meshkit.server.RegistryServer";
    private static final String JEPSEN = "io.meshkit.jepsen.Main";
    private static final String SERVER_JAR = "meshkit-server-*.jar";

    private static final List<String> SERVER_FLAGS = List.of("-Xms128m", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError");

    /** The cache fits only such objects. To compile ahead what it has profiles of would take longer than the start. */
    private static final List<String> WITH_CACHE =
            List.of("-XX:+UseCompactObjectHeaders", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining");

    private static final List<String> JEPSEN_FLAGS = List.of("-Xms256m", "-Xmx2g");
    private static final List<String> APPLICATION_FLAGS = List.of("-Xms64m", "-Xmx256m");

    /** The distribution of this program. */
    public static Distribution own() {
        Path server = Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> entry.getFileSystem()
                        .getPathMatcher("glob:**/" + SERVER_JAR)
                        .matches(entry.toAbsolutePath()))
                .findFirst()
                .orElse(Path.of(SERVER_JAR));
        return new Distribution(
                Jvm.CLASS_PATH,
                server.toAbsolutePath().normalize(),
                System.getProperty(CACHE_PROPERTY, "").lines().toList());
    }

    /**
     * Another distribution.
     *
     * @param directory with {@code bin} and {@code lib}, as a build makes it in {@code cli/target/dist}
     * @throws IOException if there is none in the directory
     */
    public static Distribution in(Path directory) throws IOException {
        Path lib = directory.toAbsolutePath().normalize().resolve("lib");
        if (Files.isDirectory(lib)) {
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, SERVER_JAR)) {
                for (Path jar : jars) {
                    return new Distribution(lib + "/*", jar, List.of());
                }
            }
        }
        throw new IOException(directory + " is not a distribution: it has no lib/" + SERVER_JAR
                + "; a build leaves one in cli/target/dist");
    }

    /** The command line of a registry server. */
    public List<String> server(List<String> arguments) {
        List<String> flags = new ArrayList<>(SERVER_FLAGS);
        if (!cache.isEmpty()) {
            flags.addAll(WITH_CACHE);
            flags.addAll(cache);
        }
        String given =
                System.getenv().getOrDefault("OMNIRELAY_SERVER_JAVA_OPTS", "").strip();
        if (!given.isEmpty()) {
            flags.addAll(List.of(given.split("\\s+")));
        }
        return Jvm.command(flags, classPath, SERVER, arguments);
    }

    /** The command line of this program. */
    public static List<String> jepsen(List<String> arguments) {
        List<String> flags = new ArrayList<>(JEPSEN_FLAGS);
        flags.add(cacheProperty(own().cache()));
        return Jvm.command(flags, own().classPath(), JEPSEN, arguments);
    }

    /** The JVM flag that points this program to its servers' cache, which must be of the same jars. */
    public static String cacheProperty(List<String> cache) {
        return "-D" + CACHE_PROPERTY + "=" + String.join("\n", cache);
    }

    /** The command line of a program of this module that uses the client SDK, with the SDK of this version. */
    public List<String> application(Class<?> program, List<String> arguments) {
        Path module;
        try {
            module = Path.of(
                    program.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot determine where " + program + " was loaded from", e);
        }
        return Jvm.command(APPLICATION_FLAGS, module + File.pathSeparator + classPath, program.getName(), arguments);
    }

    /** Whether the process has this version's server jar open, according to the kernel. */
    boolean isRunBy(long pid) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path file : open) {
                if (isServer(file)) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The process has ended.
        }
        return false;
    }

    private boolean isServer(Path open) {
        try {
            return Files.isSameFile(Files.readSymbolicLink(open), server);
        } catch (IOException e) {
            return false; // Closed just now, or not a file.
        }
    }
}
