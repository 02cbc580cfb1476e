package io.omnirelay.cli.probe;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.ProbeResult;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.tables.ProbeTexts;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code omnirelay probe}: runs a synthetic monitoring agent against a quorum (a cluster of registry servers), and
 * writes reports of its results. The agent acts as an ordinary client, and needs only the {@code mesh.read} permission.
 */
@Command(
        name = "probe",
        description = "Checks a quorum from outside, with mesh.read alone, and reports on it.",
        addMethodSubcommands = false)
public final class ProbeCommand {
    private static final String DATA_DESCRIPTION = "Directory for results and reports. Default: ${DEFAULT-VALUE}.";

    @Mixin
    GlobalOptions global = new GlobalOptions();

    private final Streams streams;

    public ProbeCommand(Streams streams) {
        this.streams = streams;
    }

    @Command(description = "Runs the probes of a file until Ctrl-C, and reloads the file when it changes.")
    @IgnoredOptions({"--consistency", "--node", "--timeout"})
    int run(
            @Option(
                            names = {"-f", "--config"},
                            paramLabel = "FILE",
                            required = true,
                            description = "probes.yaml.")
                    Path config,
            @Option(names = "--data", paramLabel = "DIR", defaultValue = "probe-data", description = DATA_DESCRIPTION)
                    Path data,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            defaultValue = "agent",
                            description = "Name of this agent in its results. Default: ${DEFAULT-VALUE}.")
                    String name,
            @Option(
                            names = "--listen",
                            paramLabel = "HOST:PORT",
                            description = "Serve /metrics and /omnirelay/control/probes, without authentication.")
                    @Nullable
                    String listen,
            @Option(
                            names = "--once",
                            description = "Run each probe once and show the results; exit code 6 if any fails.")
                    boolean once)
            throws IOException {
        try (Session session = Session.ofOneRegion(global, streams);
                ProbeScheduler scheduler = ProbeScheduler.start(name)) {
            ProbeAgent agent = new ProbeAgent(config, new SyntheticChecks(session), scheduler, streams);
            if (once) {
                List<ProbeResult> results = agent.runOnce();
                ProbeTexts.print(results, global, streams);
                return ProbeTexts.exitCode(results);
            }
            if (listen != null) {
                AgentHttpServer.serve(listen, scheduler);
            }
            try (Interrupt _ = new Interrupt(agent::stop, streams, ExitCode.OK)) {
                agent.runUntilStopped(new AgentFiles(data));
            }
            return 0;
        }
    }

    @Command(
            description =
                    "Writes the report of a day or a week so far, as HTML and JSON, and prints the path of the page.")
    @IgnoredOptions({
        "--context",
        "--timeout",
        "--consistency",
        "--node",
        "--transport",
        "--verbose",
        "--json",
        "--output"
    })
    int report(
            @Option(names = "--data", paramLabel = "DIR", defaultValue = "probe-data", description = DATA_DESCRIPTION)
                    Path data,
            @Option(
                            names = "--day",
                            paramLabel = "YYYY-MM-DD",
                            description = "The day to report on, in UTC. Default: today.")
                    @Nullable
                    String day,
            @Option(names = "--week", description = "Report on that day's week, starting on Monday.") boolean week)
            throws IOException {
        AgentFiles files = new AgentFiles(data);
        if (!Files.isDirectory(files.results())) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    data + " contains no probe results",
                    "Specify the same --data directory as for omnirelay probe run.");
        }
        Instant now = Instant.now();
        streams.out()
                .println(files.writeReport(
                        AgentFiles.Period.of(day == null ? AgentFiles.day(now) : parse(day), week), now));
        return 0;
    }

    private static LocalDate parse(String day) {
        try {
            return LocalDate.parse(day);
        } catch (DateTimeParseException e) {
            throw RegistryException.invalid(
                    "--day: " + day + " is not a valid date", "Specify a date such as 2026-12-24.");
        }
    }
}
