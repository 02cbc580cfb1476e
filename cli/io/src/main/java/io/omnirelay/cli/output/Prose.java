package io.omnirelay.cli.output;

import java.io.PrintStream;

/** Prints text word-wrapped to 80 columns, with control characters escaped. */
public final class Prose {
    private static final int WIDTH = 80;

    private Prose() {}

    /** Prints the text with the given indent, and continuation lines indented by two more spaces. */
    public static void wrap(String text, String indent, PrintStream out) {
        wrap(text, indent, indent + "  ", out);
    }

    /** Prints the text after a prefix, such as a bullet, and aligns continuation lines with its start. */
    public static void wrapAfter(String prefix, String text, PrintStream out) {
        wrap(text, prefix, " ".repeat(prefix.length()), out);
    }

    private static void wrap(String text, String firstPrefix, String continuationPrefix, PrintStream out) {
        String linePrefix = firstPrefix;
        for (String paragraph : Visible.escapeLines(text).split("\n")) {
            StringBuilder line = new StringBuilder(linePrefix);
            for (String word : paragraph.strip().split(" +")) {
                if (line.length() + 1 + word.length() > WIDTH && line.length() > linePrefix.length()) {
                    out.println(line);
                    linePrefix = continuationPrefix;
                    line = new StringBuilder(linePrefix);
                }
                line.append(line.length() == linePrefix.length() ? "" : " ").append(word);
            }
            out.println(line);
            linePrefix = continuationPrefix;
        }
    }
}
