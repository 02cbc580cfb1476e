package io.omnirelay.tools.chaos;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.v1.NotifyTargets;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioFile;
import io.meshkit.v1.SuiteResult;
import io.meshkit.v1.SuiteRun;
import io.omnirelay.cli.Main;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.report.MessageLines;
import io.omnirelay.cli.report.Receiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code omnirelay chaos}: validates and runs the fault-injection scenarios of a YAML file, writes reports, and sends
 * notifications. It runs as a separate program, because it depends on the jepsen module.
 */
@Command(
        name = "omnirelay chaos",
        description = "Runs fault scenarios and checks the results against their objectives.",
        footer = {"", "Exit code: 0 all valid, 1 any invalid, 2 any unknown or skipped, or an error."})
public final class ChaosCommand {
    private static final String FILE_DESCRIPTION = "chaos-scenarios.yaml";
    private static final String HISTORY_DESCRIPTION =
            "History file, with one line per run. Default: history.jsonl beside the run's directory.";
    private static final int SEND_ATTEMPTS = 3;

    private static final TextTable<Scenario> SCENARIOS = TextTable.<Scenario>builder()
            .name("ID", Scenario::getId)
            .text("TAGS", scenario -> String.join(",", scenario.getTagsList()))
            .prose("DESCRIPTION", Scenario::getDescription)
            .build();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "Print this help.")
    boolean help;

    private final Streams streams;

    private ChaosCommand(Streams streams) {
        this.streams = streams;
    }

    public static void main(String[] args) {
        Streams streams = Streams.ofProcess();
        Main.silenceLibraryLogs(streams);
        System.exit(execute(streams, args));
    }

    public static int execute(Streams streams, String... args) {
        int exitCode = new CommandLine(new ChaosCommand(streams))
                .setExecutionExceptionHandler((e, command, parseResult) -> {
                    Main.printFailure(e, command.getCommandSpec(), false, streams);
                    return Verdict.UNKNOWN.exitCode();
                })
                .execute(args);
        streams.flush();
        return exitCode;
    }

    @Command(description = "Validates a scenario file without running it.")
    int lint(@Parameters(paramLabel = "FILE", description = FILE_DESCRIPTION) Path file) {
        streams.out().println(read(file).getScenariosCount() + " scenarios, no problems");
        return 0;
    }

    @Command(description = "Lists the scenarios of a file.")
    int list(@Parameters(paramLabel = "FILE", description = FILE_DESCRIPTION) Path file) {
        SCENARIOS.print(read(file).getScenariosList(), streams);
        return 0;
    }

    @Command(description = "Runs scenarios, writes reports, and notifies the receivers that the file lists.")
    int run(
            @Parameters(paramLabel = "FILE", description = FILE_DESCRIPTION) Path file,
            @Mixin RunFlags flags,
            @Option(
                            names = "--out",
                            paramLabel = "DIR",
                            description = "A new directory for the results. Default: chaos-runs/TIME.")
                    @Nullable
                    Path requestedDirectory,
            @Option(names = "--history", paramLabel = "FILE", description = HISTORY_DESCRIPTION) @Nullable Path history)
            throws IOException, InterruptedException {
        ScenarioFile scenarioFile = read(file);
        List<Scenario> scenarios = flags.select(scenarioFile);
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Path outputDirectory = (requestedDirectory == null
                        ? Path.of("chaos-runs", now.toString().replace(":", ""))
                        : requestedDirectory)
                .toAbsolutePath()
                .normalize();
        try (Stream<Path> existingFiles = Files.list(Files.createDirectories(outputDirectory))) {
            if (existingFiles.findAny().isPresent()) {
                throw RegistryException.invalid(
                        outputDirectory + " is not empty", "Specify a new directory with --out.");
            }
        }
        SuiteRun.Builder run = SuiteRun.newBuilder()
                .setStartedAt(Timestamps.fromMillis(now.toEpochMilli()))
                .setSeed(flags.seed);
        try (Suite suite = new Suite(flags, outputDirectory)) {
            for (Scenario scenario : scenarios) {
                SuiteResult result = suite.run(scenario);
                run.addResults(result);
                streams.out().println(SuiteReport.formatLine(result));
                streams.flush();
            }
        }
        return publish(
                new SuiteReport(run.build()),
                outputDirectory,
                history,
                Receiver.createAll(scenarioFile.getNotify(), file));
    }

    @Command(description = "Writes the same reports for results of any suite, beside their file.")
    int report(
            @Parameters(paramLabel = "RESULTS", description = "Results in the format of a run's report.json.")
                    Path results,
            @Option(names = "--history", paramLabel = "FILE", description = HISTORY_DESCRIPTION) @Nullable Path history,
            @Option(
                            names = "--notify",
                            paramLabel = "FILE",
                            description = "Notify the receivers in the notify section of this scenario file.")
                    @Nullable
                    Path notify)
            throws IOException, InterruptedException {
        SuiteRun run = YamlMessageReader.readFile(results.toString(), streams.in(), SuiteRun.newBuilder())
                .build();
        List<Receiver> receivers = notify == null
                ? List.of()
                : Receiver.createAll(
                        YamlMessageReader.readFile(notify.toString(), streams.in(), NotifyTargets.newBuilder())
                                .build(),
                        notify);
        run.getResultsList().forEach(result -> streams.out().println(SuiteReport.formatLine(result)));
        return publish(
                new SuiteReport(run), results.toAbsolutePath().normalize().resolveSibling(""), history, receivers);
    }

    private ScenarioFile read(Path file) {
        ScenarioFile scenarioFile = YamlMessageReader.readFile(file.toString(), streams.in(), ScenarioFile.newBuilder())
                .build();
        List<String> problems = ScenarioLint.validate(scenarioFile);
        if (!problems.isEmpty()) {
            throw RegistryException.invalid(
                    file + ":\n" + String.join("\n", problems),
                    "For the fields of a scenario, see docs/operations/chaos.md");
        }
        // Validate the notify section too.
        var unused = Receiver.createAll(scenarioFile.getNotify(), file);
        return scenarioFile;
    }

    private int publish(SuiteReport report, Path outputDirectory, @Nullable Path history, List<Receiver> receivers)
            throws IOException, InterruptedException {
        Path page = report.write(
                outputDirectory,
                new MessageLines(history == null ? outputDirectory.resolveSibling("history.jsonl") : history));
        streams.out().println(report.summary() + "; " + page);
        Receiver.Notice notice = new Receiver.Notice(
                "Scenarios " + report.summary(),
                report.run().getResultsList().stream()
                        .map(SuiteReport::formatLine)
                        .toList(),
                report.run());
        for (Receiver receiver : receivers) {
            send(receiver, notice);
        }
        return report.verdict().exitCode();
    }

    /** Sends with retries. A failure only prints a note, so that it does not change the exit code. */
    private void send(Receiver receiver, Receiver.Notice notice) throws InterruptedException {
        for (int attempt = 0; attempt < SEND_ATTEMPTS; attempt++) {
            TimeUnit.SECONDS.sleep(attempt);
            try {
                receiver.send(notice);
                return;
            } catch (IOException e) {
                streams.err().println(Visible.escapeLine("note: " + receiver + " was not notified: " + e));
            }
        }
    }
}
