package io.omnirelay.cli.output;

import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Prints a JSON object or a YAML mapping one member at a time, so that a list of any length needs the memory of one
 * item. Not thread-safe.
 */
public final class StreamedDocument {
    /** How often to call checkError(). It flushes the stream, so a call per item would slow down a large export. */
    private static final int ITEMS_PER_CHECK = 100;

    private static final Pattern BEFORE_FILLED_LINE = Pattern.compile("\n(?=[^\n])");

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

    /**
     * Prints a list, and stops early if the stream has failed.
     *
     * @param toJson converts an item to indented JSON
     */
    public <T> void printList(String name, Iterator<T> items, Function<T, String> toJson) {
        boolean isEmpty = !items.hasNext();
        out.print(isJson ? nextJsonKey(name) + "[" : name + (isEmpty ? ": []\n" : ":\n"));
        for (long i = 0; items.hasNext() && (i % ITEMS_PER_CHECK != 0 || !out.checkError()); i++) {
            String item = toJson.apply(items.next());
            if (isJson) {
                out.print((i == 0 ? "\n" : ",\n") + item.indent(4).stripTrailing());
            } else {
                // Blanks and empty lines at the end may belong to a block of text.
                out.print("  - " + BEFORE_FILLED_LINE.matcher(Json.yaml(item)).replaceAll("\n    "));
            }
        }
        if (isJson) {
            out.print(isEmpty ? "]" : "\n  ]");
        }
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
