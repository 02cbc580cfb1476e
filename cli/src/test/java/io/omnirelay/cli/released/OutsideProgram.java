package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.omnirelay.cli.context.VersionCommand;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * The programs of somebody who has the SDK and what it depends on, and nothing else of ours.
 *
 * @param classes a directory or a jar
 */
record OutsideProgram(Path classes) {
    private static final Path SDK = Path.of("../client-sdk/target");
    private static final long LIMIT_SECONDS = 180;

    /** As their own build does it. */
    static OutsideProgram compile(Path sources, Path classes) throws IOException {
        List<String> args = new ArrayList<>(List.of("--release", "17", "-proc:none", "-cp", sdk(), "-d"));
        args.add(Files.createDirectories(classes).toString());
        try (Stream<Path> files = Files.list(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(args::add);
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, said, said, args.toArray(String[]::new));
        assertThat(status)
                .as("status of javac on %s: %s", sources, said.toString(StandardCharsets.UTF_8))
                .isZero();
        return new OutsideProgram(classes);
    }

    /** Whether these are the very same classes: what one does the other does. */
    boolean isSame(OutsideProgram other) throws IOException {
        return files().equals(other.files());
    }

    private Map<String, ByteString> files() throws IOException {
        if (Files.isDirectory(classes)) {
            return files(classes);
        }
        try (FileSystem jar = FileSystems.newFileSystem(classes)) {
            return files(jar.getPath("/"));
        }
    }

    private static Map<String, ByteString> files(Path root) throws IOException {
        Map<String, ByteString> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                files.put(root.relativize(file).toString(), ByteString.copyFrom(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    /** Runs one to its end, which must be good, and returns what it printed. */
    String run(Path directory, String main, String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"));
        command.add(classes.toAbsolutePath() + File.pathSeparator + sdk());
        command.add(main);
        command.addAll(List.of(args));
        Path out = directory.resolve(main + ".out");
        Path err = directory.resolve(main + ".err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("%s ends by itself", main)
                    .isTrue();
            assertThat(process.exitValue())
                    .as("exit code of %s: %s", main, Files.readString(err))
                    .isZero();
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }

    /** The SDK with its class path, which its build has written down. */
    private static String sdk() throws IOException {
        Path classPath = SDK.resolve("users.classpath");
        assertThat(classPath).as("made by: mvn -pl cli -am verify").exists();
        // By its exact name, because the jars of earlier versions stay in the directory until it is cleaned.
        Path jar = SDK.resolve("meshkit-client-sdk-" + VersionCommand.VERSION + ".jar");
        return jar.toAbsolutePath()
                + File.pathSeparator
                + Files.readString(classPath).strip();
    }
}
