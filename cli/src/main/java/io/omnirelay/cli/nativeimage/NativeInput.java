package io.omnirelay.cli.nativeimage;

import com.google.gson.JsonArray;
import io.omnirelay.cli.startup.CommandLineJar;
import io.omnirelay.cli.startup.NativeLibraries;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the jar that native-image compiles: the {@link CommandLineJar} with its {@link NativeMetadata}. */
public final class NativeInput {
    private static final Pattern EXCLUDED_ENTRIES = Pattern.compile(
            // Netty's options would initialize it during the build, where it cannot load its native libraries.
            "META-INF/native-image/.*\\.properties"
                    // The other services are for logging and mail, which only commands on the JVM use.
                    + "|META-INF/services/(?!io\\.grpc\\.).+");

    private NativeInput() {}

    /** Takes the directory of the distribution and the jar to write. Also unpacks the native libraries. */
    public static void main(String[] args) throws IOException {
        Path library = Path.of(args[0], "lib");
        Path jar = Path.of(args[1]);
        NativeLibraries.unpack(library, library.resolveSibling("native"));
        CommandLineJar.build(library, jar);
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            adapt(entries.getPath("/"));
        }
    }

    private static void adapt(Path root) throws IOException {
        List<String> names;
        try (Stream<Path> files = Files.walk(root)) {
            names = files.map(file -> root.relativize(file).toString()).sorted().toList();
        }
        NativeMetadata metadata = new NativeMetadata();
        JsonArray reflection = new JsonArray();
        JsonArray jni = new JsonArray();
        for (String name : names) {
            if (EXCLUDED_ENTRIES.matcher(name).matches()) {
                Files.delete(root.resolve(name));
            } else if (name.endsWith(".class")) {
                String type = name.substring(0, name.lastIndexOf('.'));
                metadata.reflection(type).ifPresent(reflection::add);
                metadata.jni(type).ifPresent(jni::add);
            }
        }
        Path directory = Files.createDirectories(root.resolve("META-INF/native-image/io.meshkit/generated"));
        Files.writeString(directory.resolve("reflect-config.json"), reflection.toString());
        Files.writeString(directory.resolve("jni-config.json"), jni.toString());
    }
}
