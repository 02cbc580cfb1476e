package io.omnirelay.tools.chaos;

import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_SKIPPED;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_UNKNOWN;

import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.run.ChildRun;
import io.meshkit.v1.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a chaos scenario in a sandbox, that is, on a temporary cluster of registry servers. Each step of the scenario
 * names a fault that the {@code omnirelay jepsen} tool can inject. This class translates the scenario into one jepsen
 * run in a child process, which creates the cluster, injects and heals the faults, and removes the cluster. The
 * {@link ScenarioEvaluator} then derives the scenario's verdict from the run's results.
 */
final class SandboxScenario {
    /** The fault-free time before the first fault and after each one. */
    private static final long QUIET_MS = 5_000;

    private static final int RATE_DEFAULT = 100;

    private SandboxScenario() {}

    static void run(Scenario scenario, long seed, Path directory, ScenarioEvaluator evaluator)
            throws IOException, InterruptedException {
        long seconds = Math.ceilDiv(
                QUIET_MS
                        + scenario.getStepsList().stream()
                                .mapToLong(step -> Durations.toMillis(step.getDuration()) + QUIET_MS)
                                .sum(),
                1_000);
        List<String> arguments = new ArrayList<>(List.of(
                "run",
                "--workload=" + String.join(",", ScenarioLint.workloads(scenario)),
                "--nodes=" + ScenarioLint.nodeCount(scenario),
                "--rate=" + (scenario.getRate() == 0 ? RATE_DEFAULT : scenario.getRate()),
                "--time-limit=" + seconds,
                "--quiet=" + QUIET_MS,
                "--seed=" + seed,
                "--out=" + directory));
        scenario.getStepsList()
                .forEach(step -> arguments.addAll(
                        List.of("--nemesis=" + step.getFault(), "--steps=" + Durations.toMillis(step.getDuration()))));
        Path log = directory.resolveSibling(scenario.getId() + ".txt");
        ChildRun.run(arguments, log, seconds);
        // A completed run writes the TEST report file. A skipped run writes its reason to the SKIPPED file.
        if (Files.exists(directory.resolve(Report.TEST))) {
            evaluator.read(directory);
        } else if (Files.exists(directory.resolve(Report.SKIPPED))) {
            evaluator.addFinding(
                    SUITE_VERDICT_SKIPPED,
                    Files.readString(directory.resolve(Report.SKIPPED)).strip());
        } else {
            evaluator.addFinding(SUITE_VERDICT_UNKNOWN, "jepsen could not run the scenario; see " + log.getFileName());
        }
    }
}
