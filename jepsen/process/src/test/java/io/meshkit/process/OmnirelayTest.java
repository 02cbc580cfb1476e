package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OmnirelayTest {
    @TempDir
    Path directory;

    @Test
    void launcher_getsTheArgumentsThisJavaAndItsOwnState() throws Exception {
        Path launcher = Files.writeString(
                Files.createDirectory(directory.resolve("bin")).resolve("omnirelay"),
                "#!/bin/sh\nprintf '%s\\n' \"$OMNIRELAY_JAVA_HOME\" \"$OMNIRELAY_STATE_DIR\" \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));

        String printed =
                Omnirelay.launcherIn(directory).withStateDirectory(directory).run("mesh", "two words");

        assertThat(printed.lines())
                .containsExactly(System.getProperty("java.home"), directory.toString(), "mesh", "two words");
    }

    @Test
    void run_failure_hasTheOutputOfTheJvm() {
        assertThatIOException()
                .isThrownBy(() -> Omnirelay.onClassPath(directory.toString()).run("quorum", "status"))
                .withMessageStartingWith("omnirelay quorum status failed with exit code 1: ")
                .withMessageContaining("io.omnirelay.cli.Main");
    }
}
