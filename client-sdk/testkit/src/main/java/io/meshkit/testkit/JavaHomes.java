package io.meshkit.testkit;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a Java installation on which the testkit can run the registry server. The server needs Java 25, while the
 * application's tests may run on an older version.
 */
final class JavaHomes {
    static final int VERSION_MIN = 25;

    /** The system property that selects an installation explicitly. */
    static final String PROPERTY = "meshkit.testkit.java-home";

    private static final Pattern VERSION = Pattern.compile("\"?(\\d+).*");
    private static final Pattern TOOLCHAIN = Pattern.compile("<jdkHome>\\s*([^<]+?)\\s*</jdkHome>");

    private JavaHomes() {}

    /**
     * Returns the installation from the system property, or else the first suitable one of this JVM,
     * OMNIRELAY_JAVA_HOME, JAVA_HOME and the PATH, or else the newest one installed.
     *
     * @throws IOException if none is new enough
     */
    static Path findSuitable() throws IOException {
        String configuredHome = System.getProperty(PROPERTY);
        if (configuredHome != null) {
            if (version(Path.of(configuredHome)) < VERSION_MIN) {
                throw new IOException(
                        "-D" + PROPERTY + "=" + configuredHome + " is not Java " + VERSION_MIN + " or newer");
            }
            return Path.of(configuredHome);
        }
        List<Path> preferredHomes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
        for (String variable : List.of("OMNIRELAY_JAVA_HOME", "JAVA_HOME")) {
            String home = System.getenv(variable);
            if (home != null && !home.isBlank()) {
                preferredHomes.add(Path.of(home));
            }
        }
        preferredHomes.addAll(onPath(Objects.requireNonNullElse(System.getenv("PATH"), "")));
        for (Path home : preferredHomes) {
            if (version(home) >= VERSION_MIN) {
                return home;
            }
        }
        Path newest = newest(listInstalled(Path.of(System.getProperty("user.home"))));
        if (newest == null) {
            throw new IOException("the server needs Java " + VERSION_MIN
                    + " or newer, but none was found (the tests can keep running on Java "
                    + System.getProperty("java.version")
                    + "). Install one, for example from https://adoptium.net, or specify its path: -D" + PROPERTY
                    + "=/path/to/jdk-" + VERSION_MIN);
        }
        return newest;
    }

    static @Nullable Path newest(List<Path> homes) {
        Path newest = null;
        int newestVersion = VERSION_MIN - 1;
        for (Path home : homes) {
            int version = version(home);
            if (version > newestVersion) {
                newest = home;
                newestVersion = version;
            }
        }
        return newest;
    }

    /** Returns the installations whose {@code java} is in a directory of this search path, or is linked from one. */
    static List<Path> onPath(String searchPath) {
        List<Path> homes = new ArrayList<>();
        for (String directory : searchPath.split(File.pathSeparator, -1)) {
            for (String name : List.of("java", "java.exe")) {
                try {
                    homes.add(Path.of(directory, name)
                            .toRealPath()
                            .resolve("../..")
                            .normalize());
                } catch (IOException | InvalidPathException e) {
                    // There is no such program in this directory.
                }
            }
        }
        return homes;
    }

    /** Lists the places where operating systems, version managers and build tools install Java. */
    private static List<Path> listInstalled(Path userHome) {
        List<Path> homes = new ArrayList<>(toolchains(userHome.resolve(".m2").resolve("toolchains.xml")));
        for (Path directory : List.of(
                Path.of("/usr/lib/jvm"),
                Path.of("/opt"),
                userHome.resolve(".sdkman/candidates/java"),
                userHome.resolve(".jdks"),
                userHome.resolve(".gradle/jdks"),
                Path.of("/Library/Java/JavaVirtualMachines"),
                Path.of("C:\\Program Files\\Java"),
                Path.of("C:\\Program Files\\Eclipse Adoptium"))) {
            homes.addAll(candidatesIn(directory));
        }
        return homes;
    }

    private static List<Path> candidatesIn(Path directory) {
        List<Path> homes = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    homes.add(entry);
                    homes.add(entry.resolve("Contents").resolve("Home"));
                }
            } catch (IOException e) {
                // It is not readable by this user, so skip it.
            }
        }
        return homes;
    }

    static List<Path> toolchains(Path file) {
        List<Path> homes = new ArrayList<>();
        if (Files.isRegularFile(file)) {
            try {
                Matcher matcher = TOOLCHAIN.matcher(Files.readString(file));
                while (matcher.find()) {
                    homes.add(Path.of(matcher.group(1)));
                }
            } catch (IOException e) {
                // It is not readable by this user, so skip it.
            }
        }
        return homes;
    }

    /** Returns the feature version from the {@code release} file, or 0 if this is not a Java installation. */
    static int version(Path home) {
        Path release = home.resolve("release");
        if (!Files.isRegularFile(release)) {
            return 0;
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(release)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException e) {
            return 0;
        }
        Matcher version = VERSION.matcher(properties.getProperty("JAVA_VERSION", ""));
        return version.matches() ? Integer.parseInt(version.group(1)) : 0;
    }
}
