package io.omnirelay.cli.mesh.watch;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ResyncReason;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Screen;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Streams.Rows;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.output.Window;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Shows the records of {@code list --watch} as a table that is redrawn in place on a terminal. A watch sends OPENED,
 * the initial state in STATE messages, SYNCED, and then changes. The initial state is collected separately and swapped
 * in at SYNCED, so the last known state stays visible while the watch is disconnected or resyncing.
 */
public final class LiveTable implements WatchView {
    private static final long REDRAW_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The screen lines reserved for the heading, the count of hidden rows, and the status line. */
    private static final int LINES_RESERVED = 3;

    private final Streams streams;
    private final RecordGroup group;
    private final TextTable<Message> layout;
    private final Screen screen;
    private TreeMap<String, Message> records = new TreeMap<>();
    private TreeMap<String, Message> pendingRecords = new TreeMap<>();
    private boolean isSynced;
    private long revision;
    private String connectionStatus = "connecting";
    private boolean needsRedraw;
    private long drawnAtNanos;

    public LiveTable(Streams streams, RecordGroup group, Window window) {
        this.streams = streams;
        this.group = group;
        this.layout = group.table();
        this.screen = new Screen(streams, window);
    }

    @Override
    public void onMessage(WatchResponse message) {
        switch (message.getEventCase()) {
            case OPENED -> {
                pendingRecords = new TreeMap<>();
                return;
            }
            case STATE -> {
                message.getState().getRecordsList().forEach(record -> put(pendingRecords, record));
                return;
            }
            case SYNCED -> {
                records = pendingRecords;
                pendingRecords = new TreeMap<>();
                isSynced = true;
            }
            case CHANGE -> message.getChange().getEventsList().forEach(this::apply);
            default -> {}
        }
        revision = message.getRevision();
        requestRedraw();
    }

    private void apply(WatchEvent event) {
        if (event.getType() == WatchEventType.WATCH_EVENT_TYPE_PUT) {
            put(records, event.getRecord());
        } else {
            records.remove(event.getName());
        }
    }

    private void put(Map<String, Message> target, RegistryRecord record) {
        Message value = group.unwrap(record);
        target.put(RecordKinds.nameOf(value), value);
    }

    @Override
    public void onResync(ResyncReason reason, String detail) {
        connectionStatus = "resyncing: " + detail;
        requestRedraw();
    }

    @Override
    public void onConnected(String node) {
        connectionStatus = node;
        requestRedraw();
    }

    @Override
    public void onDisconnected(RegistryException cause) {
        connectionStatus = "connection lost, trying again: " + cause.detail().getMessage();
        requestRedraw();
    }

    private void requestRedraw() {
        needsRedraw = true;
        if (!screen.isDrawn() || System.nanoTime() - drawnAtNanos >= REDRAW_INTERVAL_NANOS) {
            draw();
        }
    }

    @Override
    public void onIdle() {
        needsRedraw |= screen.pollResize();
        if (needsRedraw) {
            draw();
        }
    }

    /** Reads the window's size, and schedules a redraw if it has changed. */
    void resize() {
        needsRedraw |= screen.resize();
    }

    @Override
    public void onEnd() {
        if (needsRedraw) {
            draw();
        }
    }

    private void draw() {
        if (!isSynced) {
            return;
        }
        ByteArrayOutputStream table = new ByteArrayOutputStream();
        String omittedColumns = renderTable(table);
        List<String> lines =
                new ArrayList<>(table.toString(StandardCharsets.UTF_8).lines().toList());
        int hiddenRows = records.size() - visibleRows();
        if (hiddenRows > 0) {
            lines.add("and " + hiddenRows + " more");
        }
        String status =
                "revision " + revision + ", " + records.size() + (records.size() == 1 ? " record, " : " records, ")
                        + connectionStatus + (omittedColumns.isEmpty() ? "" : "; columns not shown: " + omittedColumns);
        lines.add(Visible.escapeLine(status));
        screen.draw(lines);
        needsRedraw = false;
        drawnAtNanos = System.nanoTime();
    }

    private int visibleRows() {
        // One more line stays free for the cursor, so that the terminal does not scroll.
        return Math.min(records.size(), Math.max(1, screen.size().lines() - LINES_RESERVED - 1));
    }

    /** Renders the table into the buffer, and returns the headings of the columns that do not fit. */
    private String renderTable(ByteArrayOutputStream bytes) {
        try (PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            int width = streams.rows() == Rows.WIDE
                    ? Integer.MAX_VALUE
                    : screen.size().columns();
            TextTable<Message>.Printer printer = layout.printer(streams.withOut(out), width);
            records.values().stream().limit(visibleRows()).forEach(printer::add);
            printer.begin();
            return printer.omittedColumns();
        }
    }
}
