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
import java.util.Set;
import java.util.stream.Stream;

/**
 * One installed version of the registry. It builds the command lines with which fault tests start that version's
 * server, or a test application with its SDK, on the current Java runtime. Upgrade tests use two versions.
 *
 * @param classPath the version's JARs
 * @param serverJar the server JAR, which identifies the processes that run this version
 * @param cacheFlags the JVM flags that enable the ahead-of-time (AOT) cache, which speeds up a server's start; empty if
 *     there is no cache
 * @param nativeNodes the nodes that run in the version's native binary
 */
public record Distribution(String classPath, Path serverJar, List<String> cacheFlags, Set<String> nativeNodes) {
    /** The system property with the JVM flags of this version's AOT cache, one per line. */
    private static final String CACHE_PROPERTY = "omnirelay.server.cache";

    private static final String SERVER_MAIN_CLASS = "io.meshkit.server.RegistryServer";
    private static final String JEPSEN_MAIN_CLASS = "io.meshkit.jepsen.Main";
    private static final String SERVER_JAR = "meshkit-server-*.jar";

    private static final List<String> SERVER_FLAGS = List.of("-Xms128m", "-Xmx512m", "-XX:+ExitOnOutOfMemoryError");

    /**
     * Extra JVM flags for the AOT cache, which was built with compact object headers. Compiling methods from its
     * recorded profiles is disabled, because that takes longer than the server's start.
     */
    private static final List<String> AOT_CACHE_FLAGS =
            List.of("-XX:+UseCompactObjectHeaders", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining");

    private static final List<String> JEPSEN_FLAGS = List.of("-Xms256m", "-Xmx2g");
    private static final List<String> APPLICATION_FLAGS = List.of("-Xms64m", "-Xmx256m");

    /** Returns the version to which this program belongs. */
    public static Distribution current() {
        Path serverJar = Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> entry.getFileSystem()
                        .getPathMatcher("glob:**/" + SERVER_JAR)
                        .matches(entry.toAbsolutePath()))
                .findFirst()
                .orElse(Path.of(SERVER_JAR));
        return new Distribution(
                Jvm.CLASS_PATH,
                serverJar.toAbsolutePath().normalize(),
                System.getProperty(CACHE_PROPERTY, "").lines().toList(),
                Set.of());
    }

    /**
     * Returns the version that is installed in a directory.
     *
     * @param directory contains {@code bin} and {@code lib}, like {@code cli/target/dist}
     * @throws IOException if it contains no server JAR
     */
    public static Distribution fromDirectory(Path directory) throws IOException {
        Path lib = directory.toAbsolutePath().normalize().resolve("lib");
        if (Files.isDirectory(lib)) {
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, SERVER_JAR)) {
                for (Path jar : jars) {
                    return new Distribution(lib + "/*", jar, List.of(), Set.of());
                }
            }
        }
        throw new IOException(directory + " is not a distribution: it has no lib/" + SERVER_JAR
                + "; a build leaves one in cli/target/dist");
    }

    /**
     * Returns a copy in which these nodes run in the native binary.
     *
     * @throws IOException if there is none, or if a name is not that of a node
     */
    public Distribution withNativeNodes(Set<String> nodes) throws IOException {
        if (!nodes.stream().allMatch(node -> node.matches("node-[1-9]\\d*"))) {
            throw new IOException("expected names such as node-1, but got " + nodes);
        }
        if (!nodes.isEmpty() && !Files.isExecutable(home().resolve("native/omnirelay"))) {
            throw new IOException(home() + " has no native binary; see docs/operations/install.md");
        }
        return new Distribution(classPath, serverJar, cacheFlags, Set.copyOf(nodes));
    }

    private Path home() {
        return serverJar.resolve("../..").normalize();
    }

    public List<String> serverCommand(String node, List<String> arguments) {
        if (nativeNodes.contains(node)) {
            String launcher = home().resolve("bin/omnirelay").toString();
            return Stream.concat(
                            Stream.of("env", "OMNIRELAY_NATIVE=all", launcher, "server", "run"), arguments.stream())
                    .toList();
        }
        List<String> flags = new ArrayList<>(SERVER_FLAGS);
        if (!cacheFlags.isEmpty()) {
            flags.addAll(AOT_CACHE_FLAGS);
            flags.addAll(cacheFlags);
        }
        String userFlags =
                System.getenv().getOrDefault("OMNIRELAY_SERVER_JAVA_OPTS", "").strip();
        if (!userFlags.isEmpty()) {
            flags.addAll(List.of(userFlags.split("\\s+")));
        }
        return Jvm.command(flags, classPath, SERVER_MAIN_CLASS, arguments);
    }

    /** Returns the command line that runs {@code omnirelay jepsen} in a new JVM. */
    public static List<String> jepsenCommand(List<String> arguments) {
        List<String> flags = new ArrayList<>(JEPSEN_FLAGS);
        flags.add(cacheProperty(current().cacheFlags()));
        return Jvm.command(flags, current().classPath(), JEPSEN_MAIN_CLASS, arguments);
    }

    /**
     * Returns the JVM flag that passes the AOT cache flags to a child JVM, whose JARs must be those the cache was built
     * from.
     */
    public static String cacheProperty(List<String> cacheFlags) {
        return "-D" + CACHE_PROPERTY + "=" + String.join("\n", cacheFlags);
    }

    /** Returns the command line that runs a main class of this module with this version's SDK. */
    public List<String> applicationCommand(Class<?> program, List<String> arguments) {
        Path module;
        try {
            module = Path.of(
                    program.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot determine where " + program + " was loaded from", e);
        }
        return Jvm.command(APPLICATION_FLAGS, module + File.pathSeparator + classPath, program.getName(), arguments);
    }

    /** Returns true if the process has this version's server JAR open. */
    boolean isRunBy(long pid) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (Path file : descriptors) {
                if (isServerJar(file)) {
                    return true;
                }
            }
        } catch (IOException e) {
            // The process has ended.
        }
        return false;
    }

    private boolean isServerJar(Path descriptorPath) {
        try {
            return Files.isSameFile(Files.readSymbolicLink(descriptorPath), serverJar);
        } catch (IOException e) {
            return false; // The descriptor has just been closed, or does not refer to a file.
        }
    }
}
