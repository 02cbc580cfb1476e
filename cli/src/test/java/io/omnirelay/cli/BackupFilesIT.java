package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testkit.TestRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFilesIT {
    @TempDir
    Path directory;

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void newBackups_arePrivate_andAReplacedFileKeepsItsMode() throws IOException {
        Path backups = directory.resolve("backups");
        Path fresh = directory.resolve("new.backup");
        Path shared = Files.createFile(directory.resolve("shared.backup"));
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rw-r-----"));

        try (TestRegistry registry = TestRegistry.start()) {
            Cli cli = new Cli(directory)
                    .with("OMNIRELAY_CONTEXT", registry.clientYaml().toString());
            cli.ok("mesh", "backup", "save", backups + "/");
            cli.ok("mesh", "peers", "create", "a");
            cli.ok("mesh", "backup", "save", backups.toString());
            cli.ok("mesh", "backup", "save", fresh.toString());
            cli.ok("mesh", "backup", "save", shared.toString());
        }

        assertThat(mode(backups)).isEqualTo("rwx------");
        try (Stream<Path> files = Files.list(backups)) {
            assertThat(files)
                    .hasSize(2)
                    .allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-------"));
        }
        assertThat(mode(fresh)).isEqualTo("rw-------");
        assertThat(mode(shared)).isEqualTo("rw-r-----");
    }
}
