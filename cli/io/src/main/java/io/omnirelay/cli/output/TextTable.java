package io.omnirelay.cli.output;

import io.omnirelay.cli.output.Streams.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Defines the columns of a text table for records of type {@code E}, and prints it. Column widths are measured from the
 * first rows, so that a long list can be printed as it arrives; a later, wider cell shifts only its own row.
 *
 * <p>If the terminal is too narrow, whole columns are omitted and named below the table (see {@link TableFit}), because
 * a truncated id is useless.
 */
public final class TextTable<E> {
    private static final int ROWS_MEASURED = 500;
    private static final String GAP = "  ";

    /** The priority of a column when not all columns fit, from highest to lowest. */
    public enum Priority {
        /** Identifies the record. It is always shown, and never truncated. */
        NAME,
        /** Takes precedence over ordinary columns. */
        HEAVY,
        /** An ordinary column. Those further left take precedence. */
        USUAL,
        /** Free text, which may be truncated to fit. */
        PROSE
    }

    /**
     * One column.
     *
     * @param heading the heading, in upper case
     * @param cell returns a record's text; an empty text is shown as a dash
     * @param isRightAligned true to align the text to the right
     * @param isState true to colour the text with {@link Colour#ofState}
     */
    public record Column<E>(
            String heading, Function<E, String> cell, Priority priority, boolean isRightAligned, boolean isState) {}

    /** Collects columns from left to right. */
    public static final class Builder<E> {
        private final List<Column<E>> columns = new ArrayList<>();

        private Builder() {}

        /** Adds a column that is part of the record's name. Without one, the first column counts as the name. */
        public Builder<E> name(String heading, Function<E, String> cell) {
            return add(heading, cell, Priority.NAME, false, false);
        }

        public Builder<E> text(String heading, Function<E, String> cell) {
            return add(heading, cell, Priority.USUAL, false, false);
        }

        /** Adds a text column that takes precedence over ordinary columns on a narrow terminal. */
        public Builder<E> important(String heading, Function<E, String> cell) {
            return add(heading, cell, Priority.HEAVY, false, false);
        }

        /** Adds a column of free text, such as a reason or a description, which may be truncated. */
        public Builder<E> prose(String heading, Function<E, String> cell) {
            return add(heading, cell, Priority.PROSE, false, false);
        }

        public Builder<E> number(String heading, Function<E, Object> cell) {
            return add(heading, e -> String.valueOf(cell.apply(e)), Priority.USUAL, true, false);
        }

        public Builder<E> state(String heading, Function<E, String> cell) {
            return add(heading, cell, Priority.HEAVY, false, true);
        }

        private Builder<E> add(
                String heading, Function<E, String> cell, Priority priority, boolean isRightAligned, boolean isState) {
            columns.add(new Column<>(heading, cell, priority, isRightAligned, isState));
            return this;
        }

        public TextTable<E> build() {
            if (columns.stream().noneMatch(column -> column.priority() == Priority.NAME)) {
                Column<E> first = columns.get(0);
                columns.set(
                        0,
                        new Column<>(
                                first.heading(), first.cell(), Priority.NAME, first.isRightAligned(), first.isState()));
            }
            return new TextTable<>(List.copyOf(columns));
        }
    }

    private final List<Column<E>> columns;

    private TextTable(List<Column<E>> columns) {
        this.columns = columns;
    }

    public static <E> Builder<E> builder() {
        return new Builder<>();
    }

    /** Returns a table for rows that wrap a record: a new first column, followed by this table's columns. */
    public <R> TextTable<R> withLeadingColumn(String heading, Function<R, String> first, Function<R, E> record) {
        Builder<R> builder = TextTable.<R>builder().important(heading, first);
        for (Column<E> column : columns) {
            builder.add(
                    column.heading(),
                    row -> column.cell().apply(record.apply(row)),
                    column.priority(),
                    column.isRightAligned(),
                    column.isState());
        }
        return builder.build();
    }

    /**
     * Returns a printer that accepts records one by one. It buffers them until {@link Printer#finish}, or until it has
     * 500.
     */
    public Printer printer(Streams streams) {
        return new Printer(streams, streams.width());
    }

    /** Prints a whole table. */
    public void print(Iterable<? extends E> rows, Streams streams) {
        Printer printer = printer(streams);
        rows.forEach(printer::add);
        printer.finish();
    }

    /** Returns a printer for the given line width. */
    public Printer printer(Streams streams, int width) {
        return new Printer(streams, width);
    }

    /** Prints one table. Not thread-safe. */
    public final class Printer {
        private final Streams streams;
        private final int widthMax;
        private final List<E> bufferedRows = new ArrayList<>();
        private boolean isLayoutFixed;
        private boolean omissionReported;
        private List<Column<E>> visibleColumns = List.of();
        private List<Integer> widths = List.of();

        private Printer(Streams streams, int widthMax) {
            this.streams = streams;
            this.widthMax = widthMax;
        }

        /** Prints or buffers a record. If the user asked for names only, it prints just the record's name. */
        public void add(E record) {
            if (streams.rows() == Rows.NAMES) {
                streams.out().println(name(record));
                return;
            }
            if (isLayoutFixed) {
                printRow(record);
                return;
            }
            bufferedRows.add(record);
            if (bufferedRows.size() == ROWS_MEASURED) {
                begin();
            }
        }

        /** Calls {@link #finish} if any rows are buffered. */
        public void finishIfAny() {
            if (!bufferedRows.isEmpty()) {
                finish();
            }
        }

        /**
         * Prints the heading and the buffered rows, and names the omitted columns once. More rows may be added later.
         */
        public void finish() {
            if (streams.rows() == Rows.NAMES) {
                return;
            }
            begin();
            if (!omissionReported && !omittedColumns().isEmpty()) {
                streams.out().flush();
                streams.err().println("columns not shown: " + omittedColumns() + " (all: -o wide)");
            }
            omissionReported = true;
        }

        /** Returns the headings of the columns that do not fit. Valid only after {@link #begin}. */
        public String omittedColumns() {
            if (visibleColumns.size() == columns.size()) {
                return "";
            }
            return columns.stream()
                    .filter(column -> !visibleColumns.contains(column))
                    .map(Column::heading)
                    .collect(Collectors.joining(", "));
        }

        /** Fixes the layout from the buffered rows, and prints them with the heading. Later calls do nothing. */
        public void begin() {
            if (isLayoutFixed) {
                return;
            }
            isLayoutFixed = true;
            int[] preferredWidths = columns.stream()
                    .mapToInt(column -> bufferedRows.stream()
                            .mapToInt(record -> Width.of(cell(column, record)))
                            .reduce(column.heading().length(), Math::max))
                    .toArray();
            TableFit fit = TableFit.choose(
                    columns.stream().map(Column::priority).toList(), preferredWidths, GAP.length(), widthMax);
            visibleColumns = fit.columns().stream().map(columns::get).toList();
            widths = fit.widths();
            if (streams.headers()) {
                printLine(visibleColumns.stream().map(Column::heading).toList(), column -> Colour.BOLD);
            }
            bufferedRows.forEach(this::printRow);
            bufferedRows.clear();
        }

        private void printRow(E record) {
            printLine(
                    visibleColumns.stream().map(column -> cell(column, record)).toList(),
                    column -> visibleColumns.get(column).isState()
                            ? Colour.ofState(cell(visibleColumns.get(column), record))
                            : Colour.NONE);
        }

        private String name(E record) {
            return columns.stream()
                    .filter(column -> column.priority() == Priority.NAME)
                    .map(column -> column.cell().apply(record))
                    .collect(Collectors.joining("/"));
        }

        private String cell(Column<E> column, E record) {
            String text = column.cell().apply(record);
            return text.isEmpty() ? "-" : Visible.escapeLine(text);
        }

        private void printLine(List<String> cells, Function<Integer, Colour> colours) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < cells.size(); i++) {
                boolean isTruncatable =
                        visibleColumns.get(i).priority() == Priority.PROSE && widthMax != Integer.MAX_VALUE;
                String text = isTruncatable ? Width.truncate(cells.get(i), widths.get(i)) : cells.get(i);
                String padding = " ".repeat(Math.max(0, widths.get(i) - Width.of(text)));
                String colouredText =
                        streams.supportsColour() ? colours.apply(i).paint(text) : text;
                if (i > 0) {
                    line.append(GAP);
                }
                line.append(visibleColumns.get(i).isRightAligned() ? padding + colouredText : colouredText + padding);
            }
            streams.draw(line.toString().stripTrailing() + System.lineSeparator());
        }
    }
}
