package io.omnirelay.cli.doctor;

import static io.omnirelay.cli.doctor.Finding.Result.UNKNOWN;
import static io.omnirelay.cli.doctor.Finding.Result.WARNING;
import static io.omnirelay.cli.doctor.Finding.Result.WELL;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.doctor.DiskChecks.SyncTimes;
import io.omnirelay.cli.doctor.Finding.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks of a machine, its disks and the settings of its nodes. */
class MachineTest {
    private static final long MIB = 1L << 20;

    @ParameterizedTest
    @CsvSource({"1, 5, WELL", "15, 190, WELL", "25, 30, WARNING", "1, 250, WARNING"})
    void diskSpeed(long medianMs, long p99Ms, Result result) {
        SyncTimes times = new SyncTimes(Duration.ofMillis(medianMs), Duration.ofMillis(p99Ms));

        assertThat(DiskChecks.checkSyncLatency("node-1", times, 1_000).result()).isEqualTo(result);
    }

    @Test
    void syncTimes_areThoseInTheMiddleAndAtTheEnd() {
        long[] nanos = new long[100];
        Arrays.setAll(nanos, i -> (100 - i) * 1_000_000L);

        assertThat(SyncTimes.of(nanos)).isEqualTo(new SyncTimes(Duration.ofMillis(51), Duration.ofMillis(100)));
        assertThat(SyncTimes.of(new long[] {7}).p99()).isEqualTo(Duration.ofNanos(7));
    }

    @Test
    void room_forTwiceWhatMustBeFree() {
        assertThat(DiskChecks.checkFreeSpace("a", 1_024 * MIB, 512 * MIB).result())
                .isEqualTo(WELL);
        assertThat(DiskChecks.checkFreeSpace("a", 1_023 * MIB, 512 * MIB).result())
                .isEqualTo(WARNING);
        assertThat(DiskChecks.checkInodes("a", 95).result()).isEqualTo(WARNING);
        assertThat(DiskChecks.checkInodes("a", null).result()).isEqualTo(WELL);
    }

    @ParameterizedTest
    @CsvSource({"ext4, WELL", "xfs, WELL", "overlay, WELL", "tmpfs, WARNING", "nfs4, WARNING"})
    void fileSystem(String type, Result result) {
        assertThat(DiskChecks.checkFileSystem("a", type).result()).isEqualTo(result);
    }

    @Test
    void probe_ofADirectoryThatIsNotThereYet_leavesNothing(@TempDir Path directory) {
        List<Finding> findings = new DiskMeasurement("a", directory.resolve("b/c"), 0, 1_000).probe();

        assertThat(findings)
                .extracting(Finding::check)
                .containsExactly(
                        DoctorCheck.DISK_ROOM, DoctorCheck.FILE_SYSTEM, DoctorCheck.DISK_FILES, DoctorCheck.DISK_SPEED);
        assertThat(findings)
                .filteredOn(finding -> finding.check() == DoctorCheck.DISK_SPEED)
                .noneMatch(finding -> finding.result() == UNKNOWN);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void memory() {
        assertThat(MachineChecks.checkMemory(8_192 * MIB, 4_096 * MIB, 4_000 * MIB)
                        .result())
                .isEqualTo(WELL);
        assertThat(MachineChecks.checkMemory(8_192 * MIB, 100 * MIB, 4_000 * MIB)
                        .result())
                .isEqualTo(WARNING);
        assertThat(MachineChecks.checkMemory(2_048 * MIB, 1_024 * MIB, 4_000 * MIB)
                        .observation())
                .contains("may use up to 3.9 GiB");
        assertThat(MachineProbe.maxHeapBytes(List.of("-Xms128m", "-Xmx1g", "-Xmx256m")))
                .isEqualTo(256 * MIB);
        assertThat(MachineChecks.checkSwap("a", 65 * MIB).result()).isEqualTo(WARNING);
    }

    @Test
    void openFiles() {
        String limits =
                "Max processes             1024   1024   processes\nMax open files            %s   4096   files\n";

        assertThat(MachineProbe.parseOpenFileLimit(limits.formatted("1024"))).hasValue(1_024);
        assertThat(MachineProbe.parseOpenFileLimit(limits.formatted("unlimited")))
                .hasValue(Long.MAX_VALUE);
        assertThat(MachineProbe.parseOpenFileLimit("")).isEmpty();
        assertThat(MachineChecks.checkOpenFiles("a", 1_024, Map.of()).result()).isEqualTo(WARNING);
        assertThat(MachineChecks.checkOpenFiles("a", 1_024, Map.of("limits.connections-max", "500"))
                        .result())
                .isEqualTo(WELL);
    }

    @ParameterizedTest
    @CsvSource({"yes, WELL", "no, WARNING", "'', UNKNOWN"})
    void clock(String reported, Result result) {
        assertThat(MachineChecks.checkClockSync(reported).result()).isEqualTo(result);
    }

    private static List<String> dangerous(String settings) {
        return EffectiveSettings.check("a", EffectiveSettings.parse(settings)).stream()
                .filter(Finding::isWarning)
                .map(finding -> finding.observation().split(" ")[0])
                .toList();
    }

    @Test
    void settings_thatAreDangerous() {
        String defaults = """
            listen.cors-origins:                    # default
            tls.reload-interval-ms: 10000           # default
            storage.free-bytes-min: 536870912       # default
            node.initial-state: new                 # /srv/a #1.yaml
            """;

        assertThat(dangerous(defaults)).isEmpty();
        assertThat(dangerous("""
                        listen.cors-origins: *                  # a.yaml
                        tls.reload-interval-ms: 0               # a.yaml
                        storage.free-bytes-min: 1_000           # OMNIRELAY_STORAGE_FREE_BYTES_MIN
                        raft.election-timeout-min-ms: 100       # --set
                        bootstrap.issuer.key: /srv/issuer.key   # a.yaml
                        bootstrap.issuer.issued-only: false     # default
                        """))
                .containsExactly(
                        "storage.free-bytes-min",
                        "listen.cors-origins",
                        "tls.reload-interval-ms",
                        "raft.election-timeout-min-ms",
                        "bootstrap.issuer.issued-only");
    }

    @Test
    void socketBuffers_thatTheKernelCaps_areReported_withoutLoweringTheOtherLimit() {
        assertThat(MachineChecks.checkSocketBuffers(4 << 20, 4 << 20).isWarning())
                .isFalse();
        assertThat(MachineChecks.checkSocketBuffers(4 << 20, 212_992).command())
                .isEqualTo("sysctl net.core.rmem_max=4194304 net.core.wmem_max=2097152");
    }
}
