package io.omnirelay.cli.output;

import java.util.List;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;

/** The difference between two texts, in the format of {@code diff -u} and {@code patch}. */
public final class UnifiedDiff {
    private static final int CONTEXT_LINES = 3;

    private UnifiedDiff() {}

    /** Empty if the texts are equal. */
    public static String of(String oldName, String oldText, String newName, String newText) {
        // Each line keeps its ending, so that a change of the endings is a difference too.
        List<String> before = lines(oldText);
        var patch = DiffUtils.diff(before, lines(newText), new MyersDiffWithLinearSpace<>());
        StringBuilder diff = new StringBuilder();
        List<String> lines = UnifiedDiffUtils.generateUnifiedDiff(oldName, newName, before, patch, CONTEXT_LINES);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (i < 2 || line.startsWith("@@")) {
                // The library numbers an empty text from line 1, and patch expects 0.
                diff.append(i < 2 ? line : line.replace("-1,0 ", "-0,0 ").replace("+1,0 ", "+0,0 ")).append('\n');
            } else {
                diff.append(line).append(line.endsWith("\n") ? "" : "\n\\ No newline at end of file\n");
            }
        }
        return diff.toString();
    }

    private static List<String> lines(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)"));
    }

    /** Prints a diff, in colour on a terminal. */
    public static void print(String diff, Streams streams) {
        if (!streams.colours()) {
            streams.out().print(diff);
            return;
        }
        for (String line : lines(diff)) {
            Colour colour = line.startsWith("+") ? Colour.GREEN : line.startsWith("-") ? Colour.RED : Colour.NONE;
            streams.draw(colour.paint(Visible.lines(line.substring(0, line.length() - 1))) + "\n");
        }
    }
}
