package io.meshkit.bench.run.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.systems.SystemKind;
import io.meshkit.process.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class DetectionBenchmarkIT {
    private static final int FIRST_PORT = 7_000;
    private static final int CONSUL_PORTS = 16;

    @TempDir
    Path directory;

    @Test
    void run_onConsul_measuresEachFaultAndLeavesNoProcess() throws Exception {
        int port = FreePorts.reserveBlock(CONSUL_PORTS + 2, FIRST_PORT);
        BenchProgress progress = new BenchProgress(new PrintWriter(new StringWriter()));
        try (DiscoverySystem consul = new ConsulDiscovery(directory, port, Duration.ofSeconds(1))) {
            List<DetectionResult> results = new DetectionBenchmark("consul", consul, Duration.ofMinutes(1), progress)
                    .run(List.of(InstanceFault.KILLED, InstanceFault.FAILING), 1, directory, port + CONSUL_PORTS);

            assertThat(results).extracting(DetectionResult::fault).containsExactly("failing", "killed");
            assertThat(consul.callableIds()).doesNotContain("service-1");
        } catch (SystemKind.NotInstalledException e) {
            Assumptions.abort(e.getMessage() + ": " + e.installCommand());
        }
        assertThat(ProcessHandle.current().children()).noneMatch(this::runsInDirectory);
    }

    private boolean runsInDirectory(ProcessHandle process) {
        try {
            return Files.isSameFile(Path.of("/proc/" + process.pid() + "/cwd"), directory);
        } catch (IOException e) {
            return false;
        }
    }
}
