package io.omnirelay.cli.output;

import io.omnirelay.cli.output.TextTable.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Chooses which columns of a {@link TextTable} fit the terminal's width, by their importance, and how wide each is.
 *
 * @param columns the indexes of the chosen columns, from left to right
 * @param widths the widths of those columns
 */
record TableFit(List<Integer> columns, List<Integer> widths) {
    /** The minimum width of a free-text column. Anything shorter would be useless. */
    private static final int PROSE_WIDTH_MIN = 12;

    /**
     * Chooses the columns. Name columns are always included. The others are added if they fit, by priority and then
     * from left to right. Free-text (PROSE) columns may be narrowed, and receive the remaining width.
     *
     * @param preferredWidths the width that each column needs
     * @param widthMax the width of the whole line
     */
    static TableFit choose(List<Priority> priorities, int[] preferredWidths, int gap, int widthMax) {
        int[] minWidths = preferredWidths.clone();
        for (int i = 0; i < minWidths.length; i++) {
            if (priorities.get(i) == Priority.PROSE) {
                minWidths[i] = Math.min(preferredWidths[i], PROSE_WIDTH_MIN);
            }
        }
        TreeSet<Integer> chosenColumns = new TreeSet<>();
        long usedWidth = -gap;
        for (Priority priority : Priority.values()) {
            for (int i = 0; i < minWidths.length; i++) {
                if (priorities.get(i) == priority
                        && (priority == Priority.NAME || usedWidth + gap + minWidths[i] <= widthMax)) {
                    chosenColumns.add(i);
                    usedWidth += gap + minWidths[i];
                }
            }
        }
        List<Integer> widths = new ArrayList<>();
        for (int column : chosenColumns) {
            int extraWidth =
                    (int) Math.max(0, Math.min(preferredWidths[column] - minWidths[column], widthMax - usedWidth));
            widths.add(minWidths[column] + extraWidth);
            usedWidth += extraWidth;
        }
        return new TableFit(List.copyOf(chosenColumns), widths);
    }
}
