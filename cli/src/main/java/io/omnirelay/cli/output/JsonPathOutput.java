package io.omnirelay.cli.output;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Applies a template to each JSON object or list that a command prints, as soon as it is complete. Every command that
 * prints JSON thereby supports {@code -o jsonpath}, also in a watch. Output that is not JSON passes unchanged.
 */
public final class JsonPathOutput extends PrintStream {
    private final PrintStream target;
    private final ByteArrayOutputStream value = new ByteArrayOutputStream();
    private @Nullable JsonPathTemplate template;
    private int depth;
    private boolean inString;
    private boolean escaped;

    public JsonPathOutput(PrintStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    /** Until this is called, all output passes unchanged. */
    public synchronized void use(JsonPathTemplate wanted) {
        template = wanted;
    }

    @Override
    public synchronized void print(String text) {
        if (template == null) {
            // The target may have to make the text safe for a terminal.
            target.print(text);
        } else {
            super.print(text);
        }
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            write(bytes[i]);
        }
    }

    @Override
    public synchronized void write(int next) {
        if (template != null && depth == 0 && next != '{' && next != '[') {
            if (next == ' ' || next == '\n' || next == '\r') {
                return;
            }
            template = null;
        }
        if (template == null) {
            target.write(next);
            return;
        }
        value.write(next);
        if (inString) {
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
        } else if (next == '{' || next == '[') {
            depth++;
        } else if ((next == '}' || next == ']') && --depth == 0) {
            target.print(template.apply(value.toString(StandardCharsets.UTF_8)));
            value.reset();
        }
    }
}
