package io.omnirelay.cli.output;

import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.myers.MyersDiffWithLinearSpace;
import com.github.difflib.patch.DeltaType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the changed lines of a text with java-diff-utils, and bounds the work, which grows with the square of the
 * changes.
 *
 * <p>As in GNU diff, lines that only one text has are set aside first, which keeps the result minimal. If the rest
 * exceeds the bound, only the lines that occur once in each text are compared, and if those do too, none. The result
 * is then still correct, but shows some unchanged lines as replaced.
 */
final class LineChanges {
    /** In comparisons of equal lines. It allows a few thousand moved or repeated lines to change. */
    private static final int WORK_MAX = 200_000_000;

    /** After two lines that differ, the algorithm tries another path, which costs more than following one. */
    private static final int WORK_PER_MISMATCH = 20;

    private final List<Line> oldLines = new ArrayList<>();
    private final List<Line> newLines = new ArrayList<>();

    /** The positions of the lines that the comparison has found in both texts, in the same order. */
    private final BitSet oldMatches = new BitSet();

    private final BitSet newMatches = new BitSet();

    /** One instance stands for all equal lines, so that the cost of a comparison does not depend on their length. */
    private static final class Line {
        int oldCount;
        int newCount;
    }

    private LineChanges(List<String> oldTexts, List<String> newTexts) {
        Map<String, Line> lines = new HashMap<>();
        oldTexts.forEach(text -> oldLines.add(lines.computeIfAbsent(text, _ -> new Line())));
        newTexts.forEach(text -> newLines.add(lines.computeIfAbsent(text, _ -> new Line())));
        oldLines.forEach(line -> line.oldCount++);
        newLines.forEach(line -> line.newCount++);
    }

    /** Returns the changes in ascending order, with at least one unchanged line between them. */
    static List<Change> between(List<String> oldTexts, List<String> newTexts) {
        LineChanges lines = new LineChanges(oldTexts, newTexts);
        if (!lines.tryToMatch(line -> line.oldCount > 0 && line.newCount > 0)) {
            lines.tryToMatch(line -> line.oldCount == 1 && line.newCount == 1);
        }
        return lines.gapsBetweenMatches();
    }

    /** Compares only the selected lines. Returns false, and records nothing, if that exceeds the bound. */
    private boolean tryToMatch(Predicate<Line> isSelected) {
        int[] oldPositions = positions(oldLines, isSelected);
        int[] newPositions = positions(newLines, isSelected);
        List<Change> changes;
        try {
            changes = new MyersDiffWithLinearSpace<>(new BoundedEquality())
                    .computeDiff(select(oldLines, oldPositions), select(newLines, newPositions), null);
        } catch (BoundExceededException e) {
            return false;
        }
        Arrays.stream(oldPositions).forEach(oldMatches::set);
        Arrays.stream(newPositions).forEach(newMatches::set);
        for (Change change : changes) {
            Arrays.stream(oldPositions, change.startOriginal, change.endOriginal)
                    .forEach(oldMatches::clear);
            Arrays.stream(newPositions, change.startRevised, change.endRevised).forEach(newMatches::clear);
        }
        return true;
    }

    private static int[] positions(List<Line> lines, Predicate<Line> isSelected) {
        return IntStream.range(0, lines.size())
                .filter(i -> isSelected.test(lines.get(i)))
                .toArray();
    }

    private static List<Line> select(List<Line> lines, int[] positions) {
        return Arrays.stream(positions).mapToObj(lines::get).toList();
    }

    private List<Change> gapsBetweenMatches() {
        // A last match after the end of both texts closes the last gap.
        oldMatches.set(oldLines.size());
        newMatches.set(newLines.size());
        List<Change> changes = new ArrayList<>();
        int oldFrom = 0;
        int newFrom = 0;
        while (oldFrom <= oldLines.size()) {
            int oldTo = oldMatches.nextSetBit(oldFrom);
            int newTo = newMatches.nextSetBit(newFrom);
            addWithoutEqualEnds(changes, oldFrom, oldTo, newFrom, newTo);
            oldFrom = oldTo + 1;
            newFrom = newTo + 1;
        }
        return changes;
    }

    private void addWithoutEqualEnds(List<Change> changes, int oldFrom, int oldTo, int newFrom, int newTo) {
        while (oldFrom < oldTo && newFrom < newTo && oldLines.get(oldFrom) == newLines.get(newFrom)) {
            oldFrom++;
            newFrom++;
        }
        while (oldFrom < oldTo && newFrom < newTo && oldLines.get(oldTo - 1) == newLines.get(newTo - 1)) {
            oldTo--;
            newTo--;
        }
        if (oldFrom < oldTo || newFrom < newTo) {
            changes.add(new Change(DeltaType.CHANGE, oldFrom, oldTo, newFrom, newTo));
        }
    }

    /** Counts comparisons instead of time, so that the same texts always give the same diff. */
    private static final class BoundedEquality implements BiPredicate<Line, Line> {
        private int work;

        @Override
        public boolean test(Line one, Line other) {
            work += one == other ? 1 : WORK_PER_MISMATCH;
            if (work > WORK_MAX) {
                throw new BoundExceededException();
            }
            return one == other;
        }
    }

    private static final class BoundExceededException extends RuntimeException {}
}
