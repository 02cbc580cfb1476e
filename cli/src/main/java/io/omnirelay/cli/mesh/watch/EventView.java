package io.omnirelay.cli.mesh.watch;

import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.util.Locale;

/**
 * Prints the table output of {@code mesh events}, which watches records of any kind. It prints a "state" row for each
 * record of the watch's initial state, and then a row for each record that changes.
 */
public final class EventView extends AbstractWatchView {
    private record Row(long revision, WatchChange change, String event, String kind, String name) {}

    /** The columns. The VERB column shows the RPC that made the change. */
    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .number("REVISION", Row::revision)
            .important("EVENT", Row::event)
            .important("KIND", Row::kind)
            .name("NAME", Row::name)
            .text(
                    "TIME",
                    row -> row.change().hasTime() ? Names.format(row.change().getTime()) : "")
            .text("ACTOR", row -> row.change().getActor())
            .text("VERB", row -> row.change().getVerb())
            .text("TICKET", row -> row.change().getChangeTicket())
            .prose("REASON", row -> row.change().getReason())
            .build();

    private final TextTable<Row>.Printer printer;

    public EventView(Streams streams) {
        super(streams);
        this.printer = TABLE.printer(streams);
    }

    @Override
    public void onMessage(WatchResponse message) {
        switch (message.getEventCase()) {
            case STATE ->
                message.getState()
                        .getRecordsList()
                        .forEach(record -> printer.add(new Row(
                                message.getRevision(),
                                WatchChange.getDefaultInstance(),
                                "state",
                                record.getRecordCase().name().toLowerCase(Locale.ROOT),
                                RecordKinds.nameOf(record))));
            case CHANGE -> {
                WatchChange change = message.getChange();
                for (WatchEvent event : change.getEventsList()) {
                    printer.add(new Row(
                            message.getRevision(),
                            change,
                            Names.format(event.getType()),
                            event.getKind(),
                            event.getName()));
                }
                printer.finish();
            }
            default -> {}
        }
    }

    @Override
    public void onIdle() {
        printer.finishIfAny();
    }

    @Override
    public void onEnd() {
        printer.finish();
    }
}
