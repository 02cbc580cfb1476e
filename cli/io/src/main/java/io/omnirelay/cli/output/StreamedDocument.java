package io.omnirelay.cli.output;

import com.google.protobuf.Message;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import io.omnirelay.transport.json.JsonText;
import io.omnirelay.transport.json.ProtoJson;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints a JSON object or a YAML mapping one member at a time, so that a list of any length needs the memory of a few
 * items. Not thread-safe.
 */
public final class StreamedDocument {
    /** Items are printed in batches of about this size, because each check of the stream flushes it. */
    private static final int BATCH_BYTES = 32 << 10;

    private final PrintStream out;
    private final boolean isJson;
    private String separator = "{";

    /** @param format JSON for JSON; any other format gives YAML */
    public StreamedDocument(PrintStream out, Format format) {
        this.out = out;
        this.isJson = format == Format.JSON;
    }

    public void printMember(String name, Object scalar) {
        out.print(isJson ? nextJsonKey(name) + JsonWriter.compact(scalar) : YamlWriter.print(Mapping.of(name, scalar)));
    }

    /** Prints a list, and stops early if the stream has failed. */
    public void printList(String name, Iterator<? extends Message> items, Defaults defaults) {
        boolean isEmpty = !items.hasNext();
        out.print(isJson ? nextJsonKey(name) + "[" : name + (isEmpty ? ": []\n" : ":\n"));
        for (String before = "\n"; items.hasNext() && !out.checkError(); before = ",\n") {
            List<Message> batch = nextBatch(items);
            out.print(isJson ? before + jsonItems(batch, defaults) : YamlWriter.printItems(batch, defaults));
        }
        if (isJson) {
            out.print(isEmpty ? "]" : "\n  ]");
        }
    }

    private static List<Message> nextBatch(Iterator<? extends Message> items) {
        List<Message> batch = new ArrayList<>();
        for (int bytes = 0;
                bytes < BATCH_BYTES && items.hasNext();
                bytes += 1 + batch.getLast().getSerializedSize()) {
            batch.add(items.next());
        }
        return batch;
    }

    private static String jsonItems(List<Message> items, Defaults defaults) {
        return items.stream()
                .map(item -> JsonText.indented(json -> ProtoJson.print(item, defaults, json)))
                .map(json -> json.indent(4).stripTrailing())
                .collect(Collectors.joining(",\n"));
    }

    /** Ends the document. Without this call, JSON stays malformed, so a reader notices that it is incomplete. */
    public void finish() {
        if (isJson) {
            out.println("\n}");
        }
    }

    private String nextJsonKey(String name) {
        String key = separator + "\n  " + Json.quote(name) + ": ";
        separator = ",";
        return key;
    }
}
