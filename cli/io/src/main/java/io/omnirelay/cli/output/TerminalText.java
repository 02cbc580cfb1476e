package io.omnirelay.cli.output;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A print stream for a terminal that escapes control characters in all printed text, using {@link Visible}. Intended
 * escape sequences, such as colours, must be written with {@link #draw}.
 */
final class TerminalText extends PrintStream {
    private TerminalText(PrintStream out) {
        super(out, false, StandardCharsets.UTF_8);
    }

    static PrintStream wrap(PrintStream out) {
        return out instanceof TerminalText ? out : new TerminalText(out);
    }

    /** Writes text without escaping. Untrusted parts must already be escaped with {@link Visible}. */
    static void draw(PrintStream out, String text) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void print(String text) {
        super.print(Visible.escapeLines(String.valueOf(text)));
    }

    @Override
    public void print(Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }
}
