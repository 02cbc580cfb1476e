package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testkit.TestRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFilesIT {
    @TempDir
    Path directory;

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Path leftover(String pattern, boolean isOld) throws IOException {
        Path file = Files.createFile(
                directory.resolve(pattern.replace("*", UUID.randomUUID().toString())));
        return isOld ? Files.setLastModifiedTime(file, FileTime.fromMillis(0)) : file;
    }

    @Test
    void save_removesWhatAKilledSaveOfAnEarlierReleaseHasLeft() throws IOException {
        long running = ProcessHandle.current().pid();
        List<Path> abandoned = List.of(
                leftover("..saving-*.new-" + Integer.MAX_VALUE, false),
                leftover("..monday.backup.*.new-" + Integer.MAX_VALUE, false),
                leftover("..saving-*.new-" + running, true),
                leftover(".saving-*", true),
                leftover(".a.backup.*", true));
        List<Path> kept = List.of(
                leftover("..saving-*.new-" + running, false), leftover(".saving-*", false), leftover(".notes.*", true));

        try (TestRegistry registry = TestRegistry.start()) {
            Cli cli = new Cli(directory)
                    .with("OMNIRELAY_CONTEXT", registry.clientYaml().toString());
            cli.ok("mesh", "backup", "save", directory.toString());
            cli.ok("mesh", "backup", "save", directory.resolve("a.backup").toString());
        }

        assertThat(abandoned).noneMatch(Files::exists);
        assertThat(kept).allMatch(Files::exists);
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
