package io.omnirelay.cli.output;

import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.Patch;
import java.util.List;

/** Computes and prints the difference between two texts, in the format of {@code diff -u} and {@code patch}. */
public final class UnifiedDiff {
    private static final int CONTEXT_LINES = 3;

    private UnifiedDiff() {}

    /** Returns the diff, or "" if the texts are equal. It is minimal unless that would take too long to compute. */
    public static String diff(String oldName, String oldText, String newName, String newText) {
        // Each line keeps its ending, so that a change of the endings is a difference too.
        List<String> oldLines = splitKeepingEndings(oldText);
        List<String> newLines = splitKeepingEndings(newText);
        Patch<String> patch = Patch.generate(oldLines, newLines, LineChanges.between(oldLines, newLines));
        StringBuilder diff = new StringBuilder();
        List<String> lines = UnifiedDiffUtils.generateUnifiedDiff(oldName, newName, oldLines, patch, CONTEXT_LINES);
        lines.stream().limit(2).forEach(header -> diff.append(header).append('\n'));
        lines.stream().skip(2).forEach(line -> diff.append(formatLine(line)));
        return diff.toString();
    }

    private static String formatLine(String line) {
        if (line.startsWith("@@")) {
            // The library numbers an empty text from line 1, and patch expects 0.
            return line.replace("-1,0 ", "-0,0 ").replace("+1,0 ", "+0,0 ") + "\n";
        }
        return line.endsWith("\n") ? line : line + "\n\\ No newline at end of file\n";
    }

    private static List<String> splitKeepingEndings(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)"));
    }

    /** Prints a diff, in colour on a terminal. */
    public static void print(String diff, Streams streams) {
        if (!streams.supportsColour()) {
            streams.out().print(diff);
            return;
        }
        for (String line : splitKeepingEndings(diff)) {
            Colour colour = line.startsWith("+") ? Colour.GREEN : line.startsWith("-") ? Colour.RED : Colour.NONE;
            streams.draw(colour.paint(Visible.escapeLines(line.substring(0, line.length() - 1))) + "\n");
        }
    }
}
