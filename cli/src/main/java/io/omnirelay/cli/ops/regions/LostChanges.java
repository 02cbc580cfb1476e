package io.omnirelay.cli.ops.regions;

import com.google.common.collect.Iterators;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.StreamedDocument;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.internal.formats.YamlWriter;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Lists or saves the changes that a forced failover has lost: those that the former primary region accepted but had not
 * yet replicated. They are read from that region, one page at a time.
 */
public record LostChanges(Session session) {
    private record Row(AuditEntry entry, RecordChange change) {}

    // The "important" columns take precedence on a narrow terminal. VERB is the name of the RPC.
    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .important("TIME", row -> Names.format(row.entry().getTime()))
            .important("VERB", row -> row.entry().getVerb())
            .important("KIND", row -> row.change().getKind())
            .name("NAME", row -> row.change().getName())
            .text("ACTOR", row -> row.entry().getActor())
            .text("TICKET", row -> row.entry().getChangeTicket())
            .prose("REASON", row -> row.entry().getReason())
            .build();

    /** Returns the audit entries of the lost changes, oldest first. */
    public Iterator<AuditEntry> entries() {
        return Stream.iterate(
                        fetchPage(0),
                        page -> !page.isEmpty(),
                        page -> fetchPage(page.getLast().getOrigin().getAfter().getSequence()))
                .flatMap(List::stream)
                .iterator();
    }

    private List<AuditEntry> fetchPage(long afterSequence) {
        return session.call(
                        ReplicationServiceGrpc.getListLostChangesMethod(),
                        ListLostChangesRequest.newBuilder()
                                .setAfterSequence(afterSequence)
                                .build())
                .getEntriesList();
    }

    public void print(Streams streams) {
        TextTable<Row>.Printer printer = TABLE.printer(streams);
        for (Iterator<AuditEntry> iterator = entries();
                iterator.hasNext() && !streams.out().checkError(); ) {
            AuditEntry entry = iterator.next();
            entry.getChangesList().forEach(change -> printer.add(new Row(entry, change)));
        }
        printer.finish();
    }

    /**
     * Writes the changes as YAML to a new file, which is private to its owner and synced to disk.
     *
     * @return the number of record changes written
     */
    public long save(Path file, RegionState regionState) {
        AtomicLong changeCount = new AtomicLong();
        OutputFile.create(file, out -> {
            out.println("# Changes that this region had accepted, and that a forced failover has lost. Oldest first.");
            StreamedDocument document = new StreamedDocument(out, Format.YAML);
            document.printMember("region", YamlWriter.quoted(regionState.getRegion()));
            document.printMember("lostRecords", regionState.getLostRecords());
            Iterator<AuditEntry> listed = Iterators.transform(entries(), lostEntry -> {
                AuditEntry.Builder entry =
                        lostEntry.toBuilder().clearHash().clearTerm().clearLogIndex();
                entry.getOriginBuilder().clearRetry().clearCounters();
                // The replication sequence number advances by one for each replicated record change. The entry's list
                // of changes cannot be counted instead, because it may include approval records, which are not
                // replicated.
                changeCount.addAndGet(entry.getOrigin().getAfter().getSequence()
                        - entry.getOrigin().getBefore().getSequence());
                return entry.build();
            });
            document.printList("entries", listed, Defaults.OMIT);
            document.printMember("listedRecords", changeCount.get());
        });
        return changeCount.get();
    }
}
