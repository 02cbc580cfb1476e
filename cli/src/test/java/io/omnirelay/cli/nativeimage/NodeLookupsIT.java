package io.omnirelay.cli.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.installation.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The metadata of the native binary has everything that nodes on the JVM look up by reflection. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "The native binary is only for Linux.")
@Tag("nightly")
@Timeout(600)
class NodeLookupsIT {
    @TempDir
    Path directory;

    @Test
    void whatNodesLookUp_isRegistered() throws Exception {
        Path lookups = directory.resolve("lookups");
        String options = Cli.NODE_OPTIONS + " -javaagent:" + agent() + "=" + lookups;
        new RarePaths(
                        new Cli(directory).with("OMNIRELAY_AOT", "off").with("OMNIRELAY_SERVER_JAVA_OPTS", options),
                        directory)
                .run();

        Path jar = directory.resolve("input.jar");
        NativeInput.main(new String[] {
            System.getProperty("omnirelay.home") + "/lib",
            directory.resolve("native").toString(),
            jar.toString()
        });
        Registered reflection = new Registered(jar, "reflect-config.json");
        List<String> lines = Files.readAllLines(lookups);
        assertThat(lines.stream().map(line -> line.split(" ")[0]).filter(name -> name.contains("ReplicaRpcType")))
                .as("a lookup that the agent must see")
                .isNotEmpty();
        assertThat(lines.stream().sorted().distinct())
                .filteredOn(line -> !NamedMembers.LEFT_OUT.matcher(line).matches())
                .filteredOn(line -> !reflection.contains(line.split(" ")[0]))
                .as("what is missing in META-INF/native-image, and who looks it up")
                .isEmpty();
        assertThat(Installation.NATIVE_PROGRAMS).allMatch(program -> reflection.contains(program + "#main"));
        // The JVM does not report lookups by JNI. These are what RocksDB creates for an error and for a list of files.
        assertThat(List.of(
                        "org.rocksdb.Status#<init>",
                        "org.rocksdb.RocksDBException#<init>",
                        "org.rocksdb.LiveFileMetaData#<init>"))
                .allMatch(new Registered(jar, "jni-config.json")::contains);
    }

    private Path agent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", LookupRecorder.class.getName());
        Path jar = directory.resolve("agent.jar");
        String name = LookupRecorder.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = LookupRecorder.class.getResourceAsStream("/" + name)) {
            out.putNextEntry(new JarEntry(name));
            in.transferTo(out);
        }
        return jar;
    }
}
