package io.omnirelay.cli.mesh.diagnostics;

import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.StorageUsage;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.doctor.Quantity;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh capacity}: prints one registry node's usage against its limits, for records, shards, the
 * journal (the stored change history), disk, concurrent calls and watches.
 */
@Command(name = "capacity", description = "Shows a node's usage, load and limits.")
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
public final class CapacityCommand implements Callable<Integer> {
    /** The usage of one resource. A limit of 0 means unlimited. */
    private record Row(String resource, long used, long limit, boolean isBytes) {
        String formatAmount(long amount) {
            return isBytes
                    ? Quantity.formatBytes(amount).replace(" bytes", "B").replace(" ", "")
                    : Long.toString(amount);
        }
    }

    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .name("RESOURCE", Row::resource)
            .number("USED", row -> row.formatAmount(row.used()))
            .number("LIMIT", row -> row.limit() == 0 ? "" : row.formatAmount(row.limit()))
            .number("USE%", row -> row.limit() == 0 ? "" : row.used() * 100 / row.limit() + "%")
            .build();

    @ParentCommand
    MeshCommand mesh;

    @Override
    public Integer call() {
        // Makes the RPC and prints the response as a table, or in the format that -o selects.
        return mesh.view(
                QuorumServiceGrpc.getGetCapacityMethod(), GetCapacityRequest.getDefaultInstance(), this::printTable);
    }

    private void printTable(GetCapacityResponse capacity) {
        List<Row> rows = new ArrayList<>();
        capacity.getRecordsList()
                .forEach(kind ->
                        rows.add(countRow("records/" + kind.getKind(), kind.getRecords(), kind.getRecordsMax())));
        capacity.getNamespacesList()
                .forEach(namespaceUsage -> rows.add(countRow(
                        "shards/" + namespaceUsage.getNamespace(),
                        namespaceUsage.getShards(),
                        namespaceUsage.getShardsMax())));
        var journal = capacity.getJournal();
        long revisions =
                journal.getOldestRevision() == 0 ? 0 : journal.getNewestRevision() - journal.getOldestRevision() + 1;
        // Revision numbers jump ahead when a backup is restored, and the range then overstates the number of entries.
        // Omit the row if that is evident, because the journal would have more entries than bytes.
        if (revisions <= journal.getBytes()) {
            rows.add(countRow("journal/revisions", revisions, journal.getRevisionsMax()));
        }
        rows.add(new Row("journal/size", journal.getBytes(), journal.getBytesMax(), true));
        addUsage(rows, "record-bytes/", capacity.getRecordBytes());
        addUsage(rows, "journal-per-hour/", capacity.getJournalBytes());
        rows.add(new Row("disk", capacity.getDataBytes(), capacity.getDataBytes() + capacity.getDiskFreeBytes(), true));
        rows.add(countRow(
                "calls",
                capacity.getAdmission().getCalls(),
                capacity.getAdmission().getCallsMax()));
        rows.add(countRow("watches", capacity.getWatches(), capacity.getWatchesMax()));
        TABLE.print(rows, mesh.streams());
        mesh.streams().flush();
        mesh.streams()
                .note("measured on " + capacity.getNode() + " at revision " + capacity.getRevision()
                        + (capacity.getMoreNamespaces() ? "; more namespaces exist" : "")
                        + "; -o yaml shows all limits");
    }

    private static void addUsage(List<Row> rows, String prefix, StorageUsage usage) {
        usage.getPrincipalsList()
                .forEach(each ->
                        rows.add(new Row(prefix + each.getPrincipal(), each.getBytes(), usage.getBytesMax(), true)));
    }

    private static Row countRow(String resource, long used, long limit) {
        return new Row(resource, used, limit, false);
    }
}
