package io.meshkit.jepsen.run;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.client.Transports;
import io.meshkit.jepsen.nemesis.Nemeses;
import io.meshkit.jepsen.run.Matrix.RunMode;
import io.meshkit.process.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code omnirelay jepsen matrix}, which tests every workload with every fault (nemesis). By default all
 * workloads run together, once per fault or group of faults. The command starts each run as a child process, skips runs
 * whose results already exist, and writes a table of the verdicts.
 */
@Command(
        name = "matrix",
        description = "Runs every workload with every fault, and writes a table of the verdicts.",
        footer = {
            "",
            "One run per fault, in which all workloads share the rate: each operation of each meets the fault. With",
            "--apart each pair has a run of its own.",
            "",
            "DIR gets one directory per run, matrix.md and matrix.json, which are written after each run; runs that",
            "DIR already has are not repeated.",
            "",
            "Exit code: 0 all valid, 1 any invalid, 2 any unknown or skipped."
        })
@SuppressWarnings("NullAway.Init") // The spec and the directory are set by picocli.
public final class MatrixCommand implements Callable<Integer> {
    private static final int USAGE_WIDTH = 100;

    /** Limited because the run's directory name contains the names of all its faults. */
    private static final int FAULTS_PER_RUN_MAX = 8;

    @Spec
    CommandSpec spec;

    @Mixin
    final ConditionOptions conditions = new ConditionOptions();

    @Option(names = "--workload", paramLabel = "NAME", split = ",", description = "The workloads to run. Default: all.")
    List<String> workloads = new ArrayList<>();

    @Option(
            names = "--nemesis",
            paramLabel = "NAME",
            split = ",",
            description = "Default: all but upgrade, which needs a former version, and those of the workload own.")
    List<String> nemeses = new ArrayList<>();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "Duration of the load for each fault; install gets at least 50. Default: ${DEFAULT-VALUE}.")
    int timeLimit = 60;

    @Option(names = "--rate", paramLabel = "N", description = "Operations per second. Default: ${DEFAULT-VALUE}.")
    double rate = 300;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed of every run. Default: ${DEFAULT-VALUE}.")
    long seed = 42;

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            description = "Transport of the clients. Default: ${DEFAULT-VALUE}.")
    String transport = "mixed";

    @Option(names = "--apart", description = "Give each pair its own run.")
    boolean separateRuns;

    @Option(
            names = "--faults-per-run",
            paramLabel = "N",
            description = "How many faults take turns in one run, 1 to " + FAULTS_PER_RUN_MAX
                    + "; the slow ones still run alone. Default: ${DEFAULT-VALUE}.")
    int faultsPerRun = 1;

    @Option(names = "--out", paramLabel = "DIR", required = true, description = "Directory for the results.")
    Path out;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    static CommandLine commandLine() {
        return new CommandLine(new MatrixCommand())
                .setCommandName("omnirelay jepsen matrix")
                .setUsageHelpWidth(USAGE_WIDTH)
                .setExitCodeExceptionMapper(failure -> 2);
    }

    /** Returns the exit code. */
    public static int run(String... args) {
        return commandLine().execute(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> selectedWorkloads = workloads.isEmpty() ? RunFaultTestCommand.runnableWorkloads() : workloads;
        List<String> selectedFaults = nemeses.isEmpty() ? Nemeses.namesForAnyWorkload() : nemeses;
        for (String workload : selectedWorkloads) {
            if (!RunFaultTestCommand.runnableWorkloads().contains(workload)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "unknown workload '" + workload + "'; expected one of "
                                + String.join(", ", RunFaultTestCommand.runnableWorkloads()));
            }
        }
        if (faultsPerRun < 1 || faultsPerRun > FAULTS_PER_RUN_MAX) {
            throw new ParameterException(spec.commandLine(), "--faults-per-run must be 1 to " + FAULTS_PER_RUN_MAX);
        }
        try {
            selectedFaults.forEach(Nemeses::create);
            Transports.parse(transport);
            if (!conditions.parse().isNone()) {
                // Reports a missing prerequisite once, instead of in the log of every run.
                Sandbox.open(conditions.parse()).close();
            }
        } catch (IOException e) {
            System.out.println("UNKNOWN: cannot run here: " + e.getMessage());
            return Verdict.UNKNOWN.exitCode();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Path directory = Files.createDirectories(out.toAbsolutePath().normalize());
        Matrix matrix = new Matrix(
                selectedWorkloads,
                selectedFaults,
                separateRuns ? RunMode.APART : RunMode.TOGETHER,
                faultsPerRun,
                timeLimit,
                rate,
                seed,
                conditions.parse());
        for (FaultGroup group : FaultGroup.partition(selectedFaults, faultsPerRun)) {
            for (String workload : selectedWorkloads) {
                Path runDirectory = directory.resolve((separateRuns ? workload : "together") + "-" + group.name());
                if (!Files.exists(runDirectory)) {
                    runOne(separateRuns ? workload : String.join(",", selectedWorkloads), group, runDirectory);
                }
                for (String nemesis : group.faults()) {
                    Matrix.Cell cell = Matrix.read(workload, nemesis, runDirectory);
                    matrix.add(cell);
                    System.out.println(workload + " × " + nemesis + ": " + cell.text());
                }
                matrix.write(directory);
            }
        }
        return matrix.exitCode();
    }

    private void runOne(String workloadNames, FaultGroup group, Path runDirectory)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(
                "run",
                "--workload=" + workloadNames,
                String.format(Locale.ROOT, "--rate=%s", rate),
                "--seed=" + seed,
                "--transport=" + transport,
                "--out=" + runDirectory));
        arguments.addAll(group.options(timeLimit));
        arguments.addAll(conditions.parse().arguments());
        ChildRun.run(
                arguments,
                runDirectory.resolveSibling(runDirectory.getFileName() + ".txt"),
                group.loadSeconds(timeLimit));
    }
}
