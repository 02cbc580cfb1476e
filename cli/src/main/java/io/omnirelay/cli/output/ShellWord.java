package io.omnirelay.cli.output;

/** Quotes text for commands that are shown to people. */
public final class ShellWord {
    private ShellWord() {}

    /** The text as one word of a POSIX shell. */
    public static String of(String text) {
        return text.matches("[\\w/.,:@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
