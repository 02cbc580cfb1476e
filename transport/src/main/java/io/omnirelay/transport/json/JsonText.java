package io.omnirelay.transport.json;

import io.omnirelay.transport.internal.UnicodeLineBreaks;
import java.io.StringWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/**
 * Helpers for writing JSON that is not a protobuf message: they run a Jackson generator into a string, or quote a
 * single string.
 */
public final class JsonText {
    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonText() {}

    /** A callback that writes one JSON value to the generator. */
    @FunctionalInterface
    public interface Value {
        void write(JsonGenerator json);
    }

    /** Returns the value as JSON indented by two spaces, with {@code \n} line ends on every platform. */
    public static String indented(Value value) {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(
                        Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER))
                .withObjectIndenter(indenter)
                .withArrayIndenter(indenter);
        return text(printer, value);
    }

    /** Returns the value as JSON on one line. */
    public static String text(Value value) {
        return text(null, value);
    }

    /** Returns the value as JSON with the printer's layout, or on one line if there is no printer. */
    public static String text(@Nullable PrettyPrinter printer, Value value) {
        ObjectWriteContext layout = new ObjectWriteContext.Base() {
            @Override
            public @Nullable PrettyPrinter getPrettyPrinter() {
                return printer;
            }
        };
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(layout, text)) {
            value.write(json);
        }
        return text.toString();
    }

    /** Returns the text as a JSON string literal. */
    public static String quote(String text) {
        return quote(new StringBuilder(text.length() + 2), text).toString();
    }

    /** Appends the text as a JSON string literal (RFC 8259 §7). */
    public static StringBuilder quote(StringBuilder out, String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (c < 0x20 || UnicodeLineBreaks.contains(c)) {
                        out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        return out.append('"');
    }
}
