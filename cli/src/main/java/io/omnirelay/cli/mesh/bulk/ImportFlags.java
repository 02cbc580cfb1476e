package io.omnirelay.cli.mesh.bulk;

import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.QuorumLevel;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.doctor.FailoverChecks;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.services.RoleNotes;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import io.omnirelay.cli.ops.imports.ImportRun;
import io.omnirelay.cli.ops.imports.ImportSummary;
import io.omnirelay.cli.ops.imports.Importer;
import io.omnirelay.cli.ops.imports.Importer.OnExisting;
import io.omnirelay.cli.ops.imports.RecordClient;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that {@code mesh import}, {@code apply}, {@code diff} and {@code config import} share, and the code that
 * runs the import and prints its progress and summary.
 */
@IgnoredOptions("--consistency")
final class ImportFlags {
    private static final Duration RECORD_TIMEOUT_DEFAULT = Duration.ofSeconds(60);

    /** The exit code of a command that was interrupted by Ctrl-C. */
    private static final int INTERRUPTED_EXIT_CODE = 130;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Maximum records in flight, 1 to 1024. Default: ${DEFAULT-VALUE}.")
    int concurrency = 256;

    @Option(
            names = "--import-id",
            paramLabel = "ID",
            description = "Id of the import; reuse it to resume an interrupted one. Default: a new id.")
    @Nullable
    String importId;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason recorded in the audit history. Default: import of FILE.")
    @Nullable
    String reason;

    @Option(
            names = "--ticket",
            paramLabel = "TICKET",
            description = "Change ticket, which changes to clusters require. Default: import-ID.")
    @Nullable
    String ticket;

    /** Whether an import changes the registry, and whether it prints each change besides the summary. */
    enum Action {
        PREVIEW_CHANGES,
        APPLY_AND_PRINT_CHANGES,
        APPLY
    }

    ImportSummary run(MeshCommand mesh, RecordsFile file, OnExisting onExisting, Action action) {
        return run(mesh, file.name(), () -> file.open(mesh.streams()), onExisting, action);
    }

    /**
     * Runs the import, prints its results, and returns the counts by outcome.
     *
     * @param file the file name for the default audit reason
     * @param source opens the file
     */
    ImportSummary run(MeshCommand mesh, String file, Supplier<Records> source, OnExisting onExisting, Action action) {
        if (concurrency < 1 || concurrency > 1024) {
            throw OptionValues.invalid("--concurrency", Integer.toString(concurrency), "a number from 1 to 1024");
        }
        boolean dryRun = action == Action.PREVIEW_CHANGES;
        boolean printChanges = action != Action.APPLY;
        Streams streams = mesh.streams();
        Format format = mesh.global().format();
        String id = importId == null ? UUID.randomUUID().toString() : importId;
        ImportSummary summary = new ImportSummary();
        List<String> changes = new ArrayList<>();
        try (Records records = source.get();
                Session session = Session.open(mesh.global(), streams, RECORD_TIMEOUT_DEFAULT)) {
            RecordClient recordClient = new RecordClient(session.client(), session.settings());
            boolean isFirstFeatureLevel = QuorumLevel.mayBeAtFirstLevel(session);
            // In balanced namespaces the registry assigns shard owners, so existing shards keep theirs. requireLimits
            // rejects a record with a restriction that the quorum's feature level would not enforce.
            Importer importer = new Importer(
                    recordClient,
                    options(file, id, dryRun),
                    id,
                    onExisting,
                    // Whether to create records without reading them first. Not at level 1, where servers would
                    // overwrite an existing one.
                    !dryRun && !isFirstFeatureLevel,
                    isFirstFeatureLevel ? Set.of() : recordClient.balancedNamespaces(),
                    record -> QuorumLevel.requireRestrictionsSupported(session, record));
            Progress progress = new Progress(streams);
            ImportRun run = new ImportRun(importer, concurrency, summary, result -> {
                if (printChanges && ImportChanges.isChange(result)) {
                    if (format == Format.TABLE) {
                        progress.clear();
                        streams.out().print(ImportChanges.toText(result));
                    } else {
                        changes.add(ImportChanges.toJson(result));
                    }
                }
                progress.show(dryRun ? "comparing" : "importing", summary.total(), records.size());
            });
            try (Interrupt interrupt = new Interrupt(run::stop, streams, INTERRUPTED_EXIT_CODE)) {
                run.run(records);
                summary.addNotTried(records.size() - summary.total());
                progress.clear();
                report(streams, format, summary, id, dryRun, changes);
                if (run.endedEarly()) {
                    streams.err()
                            .println("The import stopped early, with "
                                    + (summary.count(Outcome.NOT_TRIED) + summary.count(Outcome.UNANSWERED))
                                    + " records left. To resume, repeat the command with --import-id " + id);
                } else {
                    // Warn if an imported peer's role, which is also its service name, is invalid or taken in service
                    // discovery.
                    run.roles().forEach(role -> RoleNotes.print(session.client(), role, streams::note));
                    if (!dryRun) {
                        FailoverChecks.note(session, run.automaticClusters(), streams::note);
                    }
                }
            }
        }
        return summary;
    }

    private MutationOptions options(String file, String id, boolean dryRun) {
        return MutationOptions.newBuilder()
                .setReason(reason == null ? "import of " + file : reason)
                .setChangeTicket(ticket == null ? "import-" + id : ticket)
                .setDryRun(dryRun)
                .build();
    }

    private static void report(
            Streams streams, Format format, ImportSummary summary, String id, boolean dryRun, List<String> changes) {
        if (format == Format.TABLE) {
            streams.out().println(summary.text(id, dryRun));
        } else {
            streams.out().print(Json.format(format, summary.json(id, dryRun, changes)));
        }
    }
}
