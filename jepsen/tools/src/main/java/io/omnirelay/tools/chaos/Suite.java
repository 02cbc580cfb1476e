package io.omnirelay.tools.chaos;

import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_SKIPPED;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_UNKNOWN;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_VALID;

import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.process.Omnirelay;
import io.meshkit.process.ScratchQuorum;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.SuiteResult;
import io.omnirelay.cli.common.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs chaos scenarios one at a time, and skips those whose prerequisite scenarios failed. A scenario that consists of
 * experiments (faults that the nodes inject into themselves) runs on the user's quorum if one was given, and otherwise
 * on a shared temporary quorum, which is replaced after a failure. Any other scenario is run by the {@code omnirelay
 * jepsen} tool, which creates its own quorum. Not thread-safe.
 */
final class Suite implements AutoCloseable {
    private final RunFlags flags;
    private final Path outputDirectory;
    private final List<String> failedIds = new ArrayList<>();
    private @Nullable ScratchQuorum temporaryQuorum;
    private int temporaryQuorumSize;

    Suite(RunFlags flags, Path outputDirectory) {
        this.flags = flags;
        this.outputDirectory = outputDirectory;
    }

    SuiteResult run(Scenario scenario) throws InterruptedException {
        ScenarioEvaluator evaluator = new ScenarioEvaluator(scenario);
        Optional<String> failedPrerequisite = scenario.getPrerequisites().getScenariosList().stream()
                .filter(failedIds::contains)
                .findFirst();
        try {
            if (failedPrerequisite.isPresent()) {
                evaluator.addFinding(
                        SUITE_VERDICT_SKIPPED, "its prerequisite " + failedPrerequisite.get() + " was not valid");
            } else if (!ScenarioLint.hasExperiments(scenario)) {
                close();
                SandboxScenario.run(scenario, flags.seed, outputDirectory.resolve(scenario.getId()), evaluator);
            } else if (flags.context != null && !failedIds.isEmpty()) {
                evaluator.addFinding(
                        SUITE_VERDICT_SKIPPED,
                        "no more faults are injected into a live quorum after the failure of " + failedIds.getFirst());
            } else {
                try (MeshKitClient client = MeshKitClient.open(Session.load(clientYamlFor(scenario)))) {
                    new LiveScenario(scenario, client, flags.ticket, evaluator)
                            .run(outputDirectory.resolve(scenario.getId()));
                }
            }
        } catch (IOException | RegistryException e) {
            evaluator.addFinding(SUITE_VERDICT_UNKNOWN, String.valueOf(e.getMessage()));
        }
        SuiteResult result = evaluator.result(outputDirectory);
        if (result.getVerdict() != SUITE_VERDICT_VALID) {
            failedIds.add(scenario.getId());
            close();
        }
        return result;
    }

    private Path clientYamlFor(Scenario scenario) throws IOException, InterruptedException {
        if (flags.context != null) {
            return flags.context;
        }
        if (temporaryQuorum == null || temporaryQuorumSize != ScenarioLint.nodeCount(scenario)) {
            close();
            temporaryQuorumSize = ScenarioLint.nodeCount(scenario);
            temporaryQuorum = ScratchQuorum.temporary(
                    outputDirectory.resolve(scenario.getId()).resolve("logs"), Omnirelay.ofThisInstallation());
            temporaryQuorum.up("--chaos", "--nodes=" + temporaryQuorumSize, "--base-port=" + flags.basePort);
        }
        return temporaryQuorum.clientConfigFile();
    }

    @Override
    public void close() {
        if (temporaryQuorum != null) {
            temporaryQuorum.close();
            temporaryQuorum = null;
        }
    }
}
