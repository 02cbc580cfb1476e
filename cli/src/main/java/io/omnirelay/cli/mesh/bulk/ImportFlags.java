package io.omnirelay.cli.mesh.bulk;

import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.plan.ApplyOptions;
import io.omnirelay.cli.ops.plan.ImportId;
import io.omnirelay.cli.ops.plan.ImportSummary;
import io.omnirelay.cli.ops.plan.Overrides;
import io.omnirelay.cli.ops.plan.Planner.OnExisting;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that {@code mesh import}, {@code apply}, {@code diff} and {@code config import} share.
 */
@IgnoredOptions("--consistency")
final class ImportFlags {
    private static final Duration RECORD_TIMEOUT_DEFAULT = Duration.ofSeconds(60);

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
        /** A preview that a credential which can only read gets too. */
        DIFF,
        PREVIEW_CHANGES,
        APPLY_AND_PRINT_CHANGES,
        APPLY;

        boolean isPreview() {
            return this == DIFF || this == PREVIEW_CHANGES;
        }
    }

    /**
     * What a command imports, and how.
     *
     * @param description names the input in the default audit reason
     * @param source opens the input
     * @param apply null for an import, which does not consider who owns a field
     */
    record Job(
            String description,
            Supplier<Records> source,
            List<RecordAdapter> kinds,
            OnExisting onExisting,
            Overrides overrides,
            @Nullable ApplyOptions apply) {}

    ImportSummary run(MeshCommand mesh, String file, Supplier<Records> source, ImportMode mode, Action action) {
        Job job = new Job(file, source, RecordAdapters.ALL, mode.onExisting(), mode.overrides(), null);
        return run(mesh, job, mode.dryRun ? Action.PREVIEW_CHANGES : action);
    }

    ImportSummary apply(MeshCommand mesh, RecordsFile file, ApplyFlags apply, Action action) {
        ApplyOptions options = apply.options();
        Job job = new Job(
                file.describe(),
                () -> file.open(mesh.streams()),
                file.kinds(),
                OnExisting.UPDATE,
                apply.overrides(),
                options);
        return run(mesh, job, action);
    }

    /** Runs the import, prints its results, and returns the counts by outcome. */
    private ImportSummary run(MeshCommand mesh, Job job, Action action) {
        if (concurrency < 1 || concurrency > 1024) {
            throw OptionValues.invalid("--concurrency", Integer.toString(concurrency), "a number from 1 to 1024");
        }
        Streams streams = mesh.streams();
        ImportId id = new ImportId(importId == null ? UUID.randomUUID().toString() : importId, importId != null);
        try (Records records = job.source().get();
                Session session = Session.open(mesh.global(), streams, RECORD_TIMEOUT_DEFAULT)
                        .requiringSupportedQuorum()) {
            return new ImportJob(session, streams, mesh.global().format(), records, action)
                    .run(job, options(job.description(), id.text()), id, concurrency);
        }
    }

    private MutationOptions options(String file, String id) {
        return MutationOptions.newBuilder()
                .setReason(reason == null ? "import of " + file : reason)
                .setChangeTicket(ticket == null ? "import-" + id : ticket)
                .build();
    }
}
