package io.omnirelay.cli.output;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A stream that implements {@code -o jsonpath=TEMPLATE} for all commands, as in kubectl. It buffers each top-level JSON
 * object or array that a command prints. When the value is complete, it applies the template and prints the result, so
 * a watch's values appear one by one. Once the command prints anything that is not JSON, all further output passes
 * through unchanged.
 */
public final class JsonPathOutput extends PrintStream {
    private final PrintStream target;
    private final ByteArrayOutputStream jsonBuffer = new ByteArrayOutputStream();
    private @Nullable JsonPathTemplate template;
    private int depth;
    private boolean inString;
    private boolean escaped;

    public JsonPathOutput(PrintStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    /** Sets the template. Until this is called, all output passes unchanged. */
    public synchronized void setTemplate(JsonPathTemplate newTemplate) {
        template = newTemplate;
    }

    @Override
    public synchronized void print(String text) {
        if (template == null) {
            // Pass the string, not its bytes, so that the target can escape control characters for a terminal.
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
    public synchronized void write(int nextByte) {
        if (template != null && depth == 0 && nextByte != '{' && nextByte != '[') {
            if (nextByte == ' ' || nextByte == '\n' || nextByte == '\r') {
                return;
            }
            template = null;
        }
        if (template == null) {
            target.write(nextByte);
            return;
        }
        jsonBuffer.write(nextByte);
        if (inString) {
            // A quote ends the string unless a backslash escapes it.
            inString = escaped || nextByte != '"';
            escaped = !escaped && nextByte == '\\';
        } else if (nextByte == '"') {
            inString = true;
        } else if (nextByte == '{' || nextByte == '[') {
            depth++;
        } else if ((nextByte == '}' || nextByte == ']') && --depth == 0) {
            target.print(template.apply(jsonBuffer.toString(StandardCharsets.UTF_8)));
            jsonBuffer.reset();
        }
    }
}
