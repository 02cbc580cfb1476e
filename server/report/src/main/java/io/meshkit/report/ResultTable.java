package io.meshkit.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a table of results, which can be shown as text, as Markdown or on a page. A value that is not known is
 * shown as a dash.
 *
 * @param <R> the result in one row
 */
public final class ResultTable<R> {
    private static final String UNKNOWN = "–";

    /** Keeps rows aligned that are printed one by one. */
    private static final int WIDTH_MIN = 8;

    private record Column<R>(String heading, boolean isNumber, Function<R, @Nullable Object> cell) {
        Object valueOf(R row) {
            return Objects.requireNonNullElse(cell.apply(row), UNKNOWN);
        }
    }

    private final List<Column<R>> columns = new ArrayList<>();

    /** Adds a left-aligned column. On a page, its values may also be {@link HtmlPage.StatusCell}s. */
    public ResultTable<R> text(String heading, Function<R, @Nullable Object> value) {
        columns.add(new Column<>(heading, false, value));
        return this;
    }

    /** Adds a right-aligned column of whole numbers. */
    public ResultTable<R> count(String heading, Function<R, @Nullable Number> value) {
        return number(heading, "%.0f", value);
    }

    /** Adds a right-aligned column, with a format for a double such as {@code %.2f}. */
    public ResultTable<R> number(String heading, String format, Function<R, @Nullable Number> value) {
        columns.add(new Column<>(heading, true, row -> format(format, value.apply(row))));
        return this;
    }

    public static String format(String format, @Nullable Number value) {
        return value == null || !Double.isFinite(value.doubleValue())
                ? UNKNOWN
                : String.format(Locale.ROOT, format, value.doubleValue());
    }

    public HtmlPage addTo(HtmlPage page, Collection<R> rows) {
        return page.table(
                headings(),
                rows.stream()
                        .map(row -> columns.stream()
                                .map(column -> column.valueOf(row))
                                .toList())
                        .toList());
    }

    public String toMarkdown(Collection<R> rows) {
        StringBuilder table = new StringBuilder("| " + String.join(" | ", headings()) + " |\n");
        columns.forEach(column -> table.append(column.isNumber() ? "|--:" : "|---"));
        table.append("|\n");
        rows.forEach(row -> table.append("| " + String.join(" | ", cells(row)) + " |\n"));
        return table.toString();
    }

    /** Returns the headings and the rows as aligned lines, without a final line break. */
    public String toText(Collection<R> rows) {
        List<List<String>> lines = Stream.concat(
                        Stream.of(headings()), rows.stream().map(this::cells))
                .toList();
        return lines.stream().map(line -> align(line, lines)).collect(Collectors.joining("\n"));
    }

    /** Returns the line of one row, to be printed below the text of the empty table as soon as it is measured. */
    public String toLine(R row) {
        return align(cells(row), List.of(headings(), cells(row)));
    }

    private String align(List<String> cells, List<List<String>> allLines) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            int width = WIDTH_MIN;
            for (List<String> line : allLines) {
                width = Math.max(width, line.get(i).length());
            }
            String padding = " ".repeat(width - cells.get(i).length());
            text.append(columns.get(i).isNumber() ? padding + cells.get(i) : cells.get(i) + padding)
                    .append("  ");
        }
        // Not every terminal can show the long dash.
        return text.toString().replace(UNKNOWN, "-").stripTrailing();
    }

    private List<String> headings() {
        return columns.stream().map(Column::heading).toList();
    }

    private List<String> cells(R row) {
        return columns.stream().map(column -> column.valueOf(row).toString()).toList();
    }
}
