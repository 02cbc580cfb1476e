package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.ops.plan.ImportResult;
import io.omnirelay.cli.ops.plan.ImportSummary;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints what an import does: each change as it happens, then the differences that were kept, and the summary. For JSON
 * or YAML, it prints all of that as one document at the end. Not thread-safe.
 */
final class ImportReport {
    private final Streams streams;
    private final Format format;
    private final Progress progress;
    private final List<String> changes = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();

    ImportReport(Streams streams, Format format, Progress progress) {
        this.streams = streams;
        this.format = format;
        this.progress = progress;
    }

    void add(ImportResult result) {
        if (ImportChanges.isChange(result)) {
            if (format == Format.TABLE) {
                progress.clear();
                streams.out().print(ImportChanges.toText(result));
            } else {
                changes.add(ImportChanges.toJson(result));
            }
        }
        if (!result.kept().isEmpty()) {
            kept.add(format == Format.TABLE ? ImportChanges.keptToText(result) : ImportChanges.keptToJson(result));
        }
    }

    void finish(ImportSummary summary, String importId, boolean dryRun) {
        progress.clear();
        if (format == Format.TABLE) {
            kept.forEach(streams.out()::print);
            streams.out().println(summary.text(importId, dryRun));
        } else {
            streams.out().print(Json.format(format, summary.json(importId, dryRun, changes, kept)));
        }
    }
}
