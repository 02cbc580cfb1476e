package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's build restores the backups of a release into a new quorum. The releases take turns on the same ports. */
@Timeout(600)
@Execution(ExecutionMode.SAME_THREAD)
class ReleasedBackupIT {

    static List<Release> releases() {
        return Release.toOpen().stream().filter(Release::hasBackups).toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restore_chainOfBackups_givesTheRecordedExport(Release release, @TempDir Path scratch) throws Exception {
        try (Stream<Path> files = Files.list(release.backups())) {
            assertThat(files.map(file -> file.getFileName().toString()).sorted())
                    .map(name -> name.substring(name.lastIndexOf('-') + 1))
                    .containsExactly("full.backup", "more.backup", "more.backup");
        }
        try (NewQuorum quorum = new NewQuorum(scratch)) {
            quorum.ok("mesh", "backup", "verify", release.backups().toString());
            quorum.up();

            quorum.ok("mesh", "backup", "restore", release.backups().toString(), "--timeout", "60s");

            Json.parse(quorum.ok("mesh", "export", "--json")).assertSaysAll(release.export());
            quorum.ok("mesh", "audit", "verify");
        }
    }
}
