package io.omnirelay.cli.mesh.backup;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupCheck;
import io.omnirelay.cli.snapshot.BackupFile;
import java.nio.file.Path;
import java.util.List;

/**
 * Prints the metadata and verification results of backup files for {@code mesh backup}, as a table, JSON lines or YAML
 * documents. HISTORY is the id of the audit log that a series of backups shares, and QUORUM the id of the registry
 * cluster. A backup's kind is "full", "more" (incremental) or "unchanged" (no changes since the previous one).
 */
final class BackupView {
    private static final TextTable<BackupFile> FILES = TextTable.<BackupFile>builder()
            .name("FILE", BackupView::fileName)
            .text("KIND", BackupView::kind)
            .number("REVISION", file -> file.header().getRevision())
            .text("TIME", file -> Names.format(file.header().getTime()))
            .number("BYTES", BackupFile::sizeBytes)
            .text("HISTORY", file -> file.header().getHistoryId())
            .text("QUORUM", file -> file.header().getClusterId())
            .build();

    private BackupView() {}

    static String fileName(BackupFile file) {
        return String.valueOf(Path.of(file.name()).getFileName());
    }

    private static String kind(BackupFile file) {
        return file.header().getFull() ? "full" : file.isUnchanged() ? "unchanged" : "more";
    }

    static void print(List<BackupFile> files, Format format, Streams streams) {
        if (format == Format.TABLE) {
            FILES.print(files, streams);
        } else {
            files.forEach(file -> print(fields(file).build(), format, streams));
        }
    }

    static void print(Struct fields, Format format, Streams streams) {
        if (format == Format.JSON) {
            streams.out().println(Json.singleLine(fields));
        } else {
            streams.out().println("---");
            streams.out().print(Json.yamlWithDefaults(fields));
        }
    }

    static Struct.Builder fields(BackupFile file) {
        return Struct.newBuilder()
                .putFields("file", stringValue(file.name()))
                .putFields("kind", stringValue(kind(file)))
                .putFields("revision", stringValue(Long.toString(file.header().getRevision())))
                .putFields("time", stringValue(Names.format(file.header().getTime())))
                .putFields("bytes", numberValue(file.sizeBytes()))
                .putFields("history", stringValue(file.header().getHistoryId()))
                .putFields("quorum", stringValue(file.header().getClusterId()));
    }

    static void print(BackupCheck check, Format format, Streams streams) {
        BackupFile file = check.file();
        // Why the file cannot be restored, or null. It is only a warning for an intact older file whose chain of
        // incremental backups has a gap.
        String problem = check.problem();
        if (problem != null) {
            streams.err().println((check.isFailure() ? "error: " : "warning: ") + Visible.escapeLine(problem));
        } else if (format == Format.TABLE) {
            // An incremental backup has its changes in the entries, so "0 records" would mislead.
            String records = file.header().getFull() ? file.end().getRecords() + " records, " : "";
            streams.out()
                    .println(fileName(file) + ": intact, " + records
                            + file.end().getEntries() + " entries of history"
                            + (check.isCompared() ? "; the rebuilt records match the content hash" : ""));
        } else {
            Struct fields = fields(file)
                    .putFields("records", numberValue(file.end().getRecords()))
                    .putFields("entries", numberValue(file.end().getEntries()))
                    .putFields(
                            "contentCompared",
                            Value.newBuilder().setBoolValue(check.isCompared()).build())
                    .build();
            print(fields, format, streams);
        }
    }

    static Value numberValue(double value) {
        return Value.newBuilder().setNumberValue(value).build();
    }

    private static Value stringValue(String value) {
        return Value.newBuilder().setStringValue(value).build();
    }
}
