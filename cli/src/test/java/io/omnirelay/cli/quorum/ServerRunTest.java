package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.installation.AotCache;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.quorum.process.NodeFlags;
import io.omnirelay.cli.quorum.process.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the launcher script starts a node, in a package whose {@code java} prints its arguments and one setting. */
class ServerRunTest {
    private static final Path LAUNCHER = Path.of("..", "omnirelay");

    private Path home;
    private AotCache cache;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        home = directory.toRealPath().resolve("my registry");
        write("bin/omnirelay", Files.readString(LAUNCHER));
        write("lib/meshkit-server.jar", "one");
        write("lib/omnirelay-cli.jar", "one");
        write("runtime/lib/modules", "");
        Path java = write("runtime/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\" $OMNIRELAY_NODE_ID\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        cache = new Installation(java.toString(), "", Optional.of(home))
                .aotCache(Installation.SERVER)
                .orElseThrow();
        write("aot/server.aot", "");
        write("aot/server.aot.made-of", cache.sources().fingerprint().orElseThrow());
    }

    @Test
    void run_hasFlagsAndCache_butLeavesTheHeapToTheUser() throws Exception {
        List<String> expected = new ArrayList<>(Installation.COMMON_JVM_FLAGS);
        expected.addAll(NodeFlags.build(cache.flags(Map.of())));
        expected.removeIf(flag -> flag.matches("-Xm[sx].*"));
        expected.addAll(List.of("-Xms2g", "-Da=b", "-cp", home + "/lib/*", Installation.SERVER, "--config=a b"));

        assertThat(run("--config=a b", Map.of(NodeProcess.OPTIONS_VARIABLE, "-Xms2g -Da=b")))
                .isEqualTo(expected)
                .contains("-XX:AOTCache=" + cache.file());
    }

    @Test
    void run_withTheUsersCollector_namesNoOther() throws Exception {
        assertThat(run("--config=a", Map.of(NodeProcess.OPTIONS_VARIABLE, "-XX:+UseZGC")))
                .filteredOn(flag -> flag.matches("-XX:\\+Use.*GC"))
                .containsExactly("-XX:+UseZGC");
    }

    @Test
    void run_afterAJarChanged_leavesTheCache_andTrainsOnceWithoutTheNodesSettings() throws Exception {
        write("lib/meshkit-server.jar", "two");
        Path log = home.resolve("aot/train.log");

        run("--check", Map.of());
        assertThat(log).doesNotExist();

        assertThat(run("--config=a", Map.of("OMNIRELAY_NODE_ID", "node-7")))
                .noneMatch(flag -> flag.startsWith("-XX:AOTCache"))
                .endsWith("node-7");
        assertThat(Files.readAllLines(log)).endsWith("quorum", "train");

        Files.delete(log);
        run("--config=a", Map.of());
        assertThat(log).doesNotExist();
    }

    private List<String> run(String argument, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", home + "/bin/omnirelay", "server", "run", argument)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return output.lines().toList();
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
