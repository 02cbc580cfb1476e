package io.omnirelay.cli.output;

/** Quotes arguments for the shell commands that the CLI suggests in its hints, so that they can be pasted. */
public final class ShellWord {
    private ShellWord() {}

    /** Returns the text as one POSIX shell word, in single quotes unless all its characters are safe. */
    public static String quote(String text) {
        return text.matches("[\\w/.,:@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
