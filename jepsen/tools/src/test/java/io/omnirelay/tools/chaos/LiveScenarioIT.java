package io.omnirelay.tools.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.FreePorts;
import io.meshkit.process.Omnirelay;
import io.meshkit.process.ScratchQuorum;
import io.meshkit.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a scenario of experiments on a quorum of real processes. */
@Timeout(300)
@Tag("nightly")
class LiveScenarioIT {
    /** The range of the command line's tests, which have ended before this module is built. */
    private static final int FIRST_PORT = 21_000;

    @Test
    void scenario_isJudgedByJepsensChecker_andLeavesNothing(@TempDir Path directory) throws Exception {
        Omnirelay omnirelay =
                Omnirelay.launcherIn(Path.of("../../cli/target/dist")).withStateDirectory(directory.resolve("state"));
        Path file = Files.writeString(directory.resolve("scenarios.yaml"), """
                scenarios:
                - id: a
                  objectives: {checkers: [linearizable]}
                  steps: [{experiment: {fault: restart, nodes: [follower], duration: 6s, tolerance: 30s}}]
                """);
        try (ScratchQuorum quorum = ScratchQuorum.inDirectory(directory, omnirelay)) {
            quorum.up("--chaos", "--base-port=" + FreePorts.reserveBlock(30, FIRST_PORT));
            String context = "--context=" + quorum.dataDirectory();
            // On a busy machine, the quorum needs some time to become healthy enough for an experiment.
            String[] dryRun = {"mesh", "experiments", "start", "restart", "--reason=test", "--dry-run", context};
            Await.every(200)
                    .until(() -> omnirelay.tryRun(dryRun).output(), said -> said.contains("dry run, would change"));

            assertThat(omnirelay.run(
                            "chaos", "run", "--yes", file.toString(), context, "--out=" + directory.resolve("runs/1")))
                    .contains("a: valid");
            assertThat(omnirelay.run("mesh", "config", "list", context)).doesNotContain("meshkit-chaos");
        }
    }
}
