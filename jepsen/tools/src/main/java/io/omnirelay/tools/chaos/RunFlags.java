package io.omnirelay.tools.chaos;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code omnirelay chaos run} that select the fault-injection scenarios and the quorum (the cluster of
 * registry servers) to run them on.
 */
final class RunFlags {
    @Option(names = "--only", paramLabel = "ID|TAG", split = ",", description = "The scenarios to run. Default: all.")
    List<String> only = new ArrayList<>();

    @Option(
            names = "--context",
            paramLabel = "FILE|DIR",
            description =
                    "Run the experiments on this quorum. Default: a temporary quorum, regardless of the environment.")
    @Nullable
    Path context;

    @Option(names = "--yes", description = "Confirm that faults may be injected into the quorum of --context.")
    boolean yes;

    @Option(names = "--ticket", paramLabel = "TICKET", description = "The change ticket, for the audit history.")
    String ticket = "";

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Base port of the temporary quorum. Default: ${DEFAULT-VALUE}.")
    int basePort = 18440;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed for jepsen's operations and faults. Default: ${DEFAULT-VALUE}.")
    long seed = 42;

    List<Scenario> select(ScenarioFile file) {
        if (context != null && !yes) {
            throw RegistryException.invalid(
                    "injecting faults into the quorum of " + context + " requires confirmation", "Confirm with --yes.");
        }
        for (String name : only) {
            if (file.getScenariosList().stream().noneMatch(scenario -> hasIdOrTag(scenario, name))) {
                throw RegistryException.invalid(
                        "--only: no scenario has the id or tag " + name,
                        "To list the scenarios, run: omnirelay chaos list FILE");
            }
        }
        return file.getScenariosList().stream()
                .filter(scenario -> only.isEmpty() || only.stream().anyMatch(name -> hasIdOrTag(scenario, name)))
                .toList();
    }

    private static boolean hasIdOrTag(Scenario scenario, String name) {
        return scenario.getId().equals(name) || scenario.getTagsList().contains(name);
    }
}
