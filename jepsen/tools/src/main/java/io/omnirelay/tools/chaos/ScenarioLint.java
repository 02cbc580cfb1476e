package io.omnirelay.tools.chaos;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ExperimentPlans;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.nemesis.Nemeses;
import io.meshkit.jepsen.run.RunFaultTestCommand;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioFile;
import io.meshkit.v1.ScenarioObjectives;
import io.meshkit.v1.ScenarioStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validates a file of chaos scenarios before any of them runs, and returns all problems that it finds. A scenario's
 * steps are either all <em>experiments</em> (faults that the nodes inject into themselves), or all faults that the
 * jepsen test tool injects from outside. Workloads generate the client load, and checkers verify its results.
 */
final class ScenarioLint {
    private static final int UNSET = 0;

    private final List<String> problems = new ArrayList<>();
    private final Set<String> earlierIds = new HashSet<>();
    private String id = "";

    private ScenarioLint() {}

    static List<String> validate(ScenarioFile file) {
        ScenarioLint lint = new ScenarioLint();
        file.getScenariosList().forEach(lint::check);
        return file.getScenariosCount() == 0 ? List.of("there are no scenarios") : lint.problems;
    }

    static boolean hasExperiments(Scenario scenario) {
        return scenario.getStepsList().stream().anyMatch(ScenarioStep::hasExperiment);
    }

    static List<String> workloads(Scenario scenario) {
        return scenario.getWorkloadsCount() == 0 ? List.of("register") : scenario.getWorkloadsList();
    }

    static int nodeCount(Scenario scenario) {
        return Math.max(3, scenario.getPrerequisites().getNodes());
    }

    private void check(Scenario scenario) {
        id = scenario.getId();
        require(
                id.matches("[a-z0-9][a-z0-9-]{0,62}"),
                "its id must be 1 to 63 lower-case letters, digits or hyphens, and not begin with a hyphen");
        scenario.getPrerequisites()
                .getScenariosList()
                .forEach(prerequisite -> require(
                        earlierIds.contains(prerequisite),
                        "its prerequisite " + prerequisite + " is not an earlier scenario"));
        require(earlierIds.add(id), "two scenarios have this id");
        require(
                List.of(UNSET, 3, 5, 7).contains(scenario.getPrerequisites().getNodes()),
                "prerequisites.nodes must be 3, 5 or 7");
        require(scenario.getRate() >= UNSET && scenario.getRate() <= 10_000, "its rate must be 1 to 10000");
        require(scenario.getStepsCount() > 0, "it has no steps");
        if (hasExperiments(scenario)) {
            require(workloads(scenario).equals(List.of("register")), "experiments support only the register workload");
            require(
                    !scenario.getRollback().hasWithin()
                            || isUpTo(scenario.getRollback().getWithin(), 60),
                    "rollback.within must be at most 60s");
            scenario.getStepsList().forEach(step -> checkExperiment(step, nodeCount(scenario)));
        } else {
            require(
                    !scenario.hasRollback(),
                    "rollback applies only to experiments; jepsen faults are healed automatically, with"
                            + " 60s to recover");
            scenario.getStepsList().forEach(step -> checkFault(step, workloads(scenario)));
        }
        checkObjectives(scenario.getObjectives(), workloads(scenario));
    }

    private void checkExperiment(ScenarioStep step, int nodes) {
        if (require(
                step.hasExperiment() && step.getFault().isEmpty() && !step.hasDuration(),
                "its steps must be all experiments, or all jepsen faults")) {
            ExperimentPlans.check(step.getExperiment(), (field, problem) -> require(false, problem));
            require(
                    2 * step.getExperiment().getNodesCount() < nodes,
                    "an experiment may affect only a minority; raise prerequisites.nodes");
        }
    }

    private void checkFault(ScenarioStep step, List<String> workloads) {
        require(isUpTo(step.getDuration(), 3_600), step.getFault() + " needs a duration of up to 1h");
        require(
                !step.getFault().contains(Nemeses.UPGRADE),
                "scenarios do not support the upgrade fault; use omnirelay jepsen run --former");
        // create() throws for an unknown fault.
        try {
            for (String workload : Nemeses.create(step.getFault()).requiredWorkloads()) {
                require(workloads.contains(workload), step.getFault() + " needs the workload " + workload);
            }
        } catch (IllegalArgumentException e) {
            require(false, String.valueOf(e.getMessage()));
        }
    }

    private void checkObjectives(ScenarioObjectives objectives, List<String> workloads) {
        require(
                objectives.getOkPercentMin() >= 0 && objectives.getOkPercentMin() <= 100,
                "objectives.okPercentMin must be 0 to 100");
        if (require(
                RunFaultTestCommand.runnableWorkloads().containsAll(workloads)
                        && Set.copyOf(workloads).size() == workloads.size(),
                "its workloads must be distinct, and among " + RunFaultTestCommand.runnableWorkloads())) {
            List<String> availableCheckers = workloads.stream()
                    .flatMap(workload -> Checkers.forWorkload(workload).stream())
                    .map(Checker::name)
                    .toList();
            objectives
                    .getCheckersList()
                    .forEach(checker -> require(
                            availableCheckers.contains(checker),
                            "its workloads have no checker " + checker + ", only " + availableCheckers));
        }
    }

    private static boolean isUpTo(com.google.protobuf.Duration time, long seconds) {
        return Durations.toMillis(time) > 0 && Durations.toMillis(time) <= seconds * 1_000;
    }

    private boolean require(boolean condition, String problem) {
        if (!condition) {
            problems.add(id + ": " + problem);
        }
        return condition;
    }
}
