package io.omnirelay.cli.mesh.watch;

import com.google.protobuf.Message;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.util.function.Function;

/** Prints {@code list --watch} when the output is not a terminal: a table row per initial record and per change. */
public final class RowView extends AbstractWatchView {
    private record Row(String event, Message record) {}

    private final Function<RegistryRecord, Message> unwrap;
    private final TextTable<Row>.Printer printer;

    public RowView(Streams streams, RecordGroup group) {
        super(streams);
        this.unwrap = group::unwrap;
        // Prepend an EVENT column to the record kind's own columns.
        this.printer = group.table()
                .withLeadingColumn("EVENT", Row::event, Row::record)
                .printer(streams);
    }

    @Override
    public void onMessage(WatchResponse message) {
        switch (message.getEventCase()) {
            case STATE -> message.getState().getRecordsList().forEach(record -> add("state", record));
            // The initial records are complete. finish() flushes the buffered rows; more can follow.
            case SYNCED -> printer.finish();
            case CHANGE -> {
                for (WatchEvent event : message.getChange().getEventsList()) {
                    add(Names.format(event.getType()), event.hasRecord() ? event.getRecord() : event.getPrevious());
                }
                printer.finish();
            }
            default -> {}
        }
    }

    private void add(String event, RegistryRecord record) {
        printer.add(new Row(event, unwrap.apply(record)));
    }

    @Override
    public void onEnd() {
        printer.finish();
    }
}
