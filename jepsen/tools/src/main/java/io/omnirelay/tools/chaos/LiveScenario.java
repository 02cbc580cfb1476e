package io.omnirelay.tools.chaos;

import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_INVALID;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_SKIPPED;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_UNKNOWN;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.client.MeshKitClient;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.report.Fault;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.report.RunResult;
import io.meshkit.jepsen.report.TestInfo;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.ExperimentState;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioStep;
import io.omnirelay.cli.mesh.experiments.Experimenter;
import io.omnirelay.cli.output.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a chaos scenario whose steps are experiments (faults that the nodes inject into themselves) on a running quorum.
 * It generates load meanwhile, checks the recorded history of operations for consistency, and writes the same files as
 * a jepsen run.
 */
record LiveScenario(Scenario scenario, MeshKitClient client, String changeTicket, ScenarioEvaluator evaluator) {
    private static final long NO_SEED = 0;
    private static final List<TestInfo.Skipped> NO_SKIPPED_FAULTS = List.of();
    private static final int RATE_DEFAULT = 20;

    void run(Path directory) throws IOException, InterruptedException {
        List<String> members = client.quorum().status().getMembersList().stream()
                .map(QuorumMember::getNode)
                .toList();
        if (members.size() < ScenarioLint.nodeCount(scenario)) {
            evaluator.addFinding(SUITE_VERDICT_SKIPPED, "it needs " + ScenarioLint.nodeCount(scenario) + " nodes");
            return;
        }
        MutationOptions options = MutationOptions.newBuilder()
                .setReason("scenario " + scenario.getId())
                .setChangeTicket(changeTicket)
                .build();
        int rate = scenario.getRate() == 0 ? RATE_DEFAULT : scenario.getRate();
        Path file = Files.createDirectories(directory).resolve(Report.HISTORY);
        Instant startTime = Instant.now();
        List<Fault> faults = new ArrayList<>();
        try (HistoryWriter history = HistoryWriter.open(file);
                RegisterLoad _ = new RegisterLoad(client, options, history, rate)) {
            for (ScenarioStep step : scenario.getStepsList()) {
                if (!runExperiment(step.getExperiment(), options, faults)) {
                    break;
                }
            }
        }
        History history = History.read(file);
        TestInfo test = new TestInfo(
                scenario.getId(),
                ScenarioLint.workloads(scenario),
                faults.stream().map(Fault::name).toList(),
                members,
                NO_SEED,
                Duration.between(startTime, Instant.now()).toSeconds(),
                rate,
                RegisterLoad.CLIENTS,
                startTime.toString(),
                "omnirelay chaos run FILE --only " + scenario.getId(),
                NO_SKIPPED_FAULTS,
                new TreeMap<>());
        Report.write(
                directory, new RunResult(test, history, Checkers.check(test.workloads(), history), faults, List.of()));
        // Evaluates the files just written against the scenario's objectives.
        evaluator.read(directory);
    }

    /** Runs one experiment, and adds it to the faults. Returns false if it did not complete. */
    private boolean runExperiment(ExperimentPlan declaredPlan, MutationOptions options, List<Fault> faults)
            throws InterruptedException {
        Experimenter experimenter = new Experimenter(client);
        ExperimentPlan plan = experimenter.resolveTargets(declaredPlan);
        Experiment startedExperiment = client.call(
                        ExperimentServiceGrpc.getStartExperimentMethod(), experimenter.confirmedRequest(plan, options))
                .getExperiment();
        long startNanos = System.nanoTime();
        Thread stopExperimentHook = new Thread(() -> experimenter.stop(startedExperiment), "rollback");
        Runtime.getRuntime().addShutdownHook(stopExperimentHook);
        Experiment endedExperiment;
        try {
            endedExperiment = experimenter.awaitEnd(startedExperiment);
        } finally {
            Runtime.getRuntime().removeShutdownHook(stopExperimentHook);
        }
        if (endedExperiment.getState() != ExperimentState.EXPERIMENT_STATE_COMPLETED) {
            evaluator.addFinding(
                    endedExperiment.getState() == ExperimentState.EXPERIMENT_STATE_ABORTED
                            ? SUITE_VERDICT_INVALID
                            : SUITE_VERDICT_UNKNOWN,
                    Experimenter.describe(plan) + ": " + endedExperiment.getOutcome());
            return false;
        }
        faults.add(new Fault(
                Names.format(plan.getFault()),
                String.join(",", plan.getNodesList()),
                startNanos,
                startNanos + Durations.toNanos(plan.getDuration()),
                new TreeMap<>(Map.of("effects", endedExperiment.getEffects()))));
        if (scenario.getRollback().hasWithin()) {
            evaluator.requireAtMost(
                    "the time to recover",
                    Timestamps.between(
                            endedExperiment.getEndsAt(),
                            endedExperiment.getMeta().getUpdatedAt()),
                    scenario.getRollback().getWithin());
        }
        return true;
    }
}
