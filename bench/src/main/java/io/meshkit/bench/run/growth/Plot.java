package io.meshkit.bench.run.growth;

import io.meshkit.report.Svg;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws line charts side by side in one self-contained SVG file, for {@code bench growth}. The x axis of each panel is
 * a count, such as the number of shards, on a logarithmic scale.
 */
final class Plot {
    /** Keeps a rounding error at an exact power of ten from adding a decade. */
    private static final double ROUNDING_MARGIN = 1e-9;

    private static final int PANEL_WIDTH = 430;
    private static final int HEIGHT = 320;
    private static final int MARGIN_LEFT = 62;
    private static final int MARGIN_RIGHT = 22;
    private static final int MARGIN_TOP = 74;
    private static final int MARGIN_BOTTOM = 46;
    private static final int TICKS_MAX = 5;

    /** A data point, with the count on the x axis and the value on the y axis. */
    record Point(double count, double value) {}

    /** A named line, whose points are in ascending order of count. */
    record Series(String name, List<Point> points) {}

    /**
     * One chart. Points that its axes cannot show are dropped.
     *
     * @param logarithmic whether the y axis is logarithmic
     */
    record Panel(String title, boolean logarithmic, List<Series> series) {
        Panel {
            series = series.stream()
                    .map(line -> new Series(
                            line.name,
                            line.points.stream()
                                    .filter(point -> Double.isFinite(point.value)
                                            && point.count > 0
                                            && (point.value > 0 || !logarithmic))
                                    .toList()))
                    .filter(line -> !line.points.isEmpty())
                    .toList();
        }
    }

    private Plot() {}

    /**
     * Returns the panels as an SVG file.
     *
     * @param counts the label of the x axis, for example {@code shards}
     */
    static String render(String counts, List<Panel> panels) {
        Svg svg = new Svg(PANEL_WIDTH * panels.size(), HEIGHT, "by number of " + counts);
        for (int i = 0; i < panels.size(); i++) {
            new PanelRenderer(svg, panels.get(i), i * PANEL_WIDTH).draw(counts);
        }
        return svg.asFile();
    }

    /** Returns the tick marks of a y axis. The first and last are the ends of the axis. */
    static List<Double> ticks(double min, double max, boolean logarithmic) {
        List<Double> ticks = new ArrayList<>();
        if (logarithmic) {
            int from = (int) Math.floor(Math.log10(min) + ROUNDING_MARGIN);
            int to = Math.max(from + 1, (int) Math.ceil(Math.log10(max) - ROUNDING_MARGIN));
            for (int exponent = from; exponent <= to; exponent++) {
                ticks.add(Math.pow(10, exponent));
            }
            return ticks;
        }
        // A linear axis uses the smallest step of 1, 2 or 5 times a power of ten that needs at most TICKS_MAX steps.
        double step = 1;
        if (max > 0) {
            double magnitude = Math.pow(10, Math.floor(Math.log10(max / TICKS_MAX)));
            step = magnitude * 10;
            for (double multiplier : new double[] {1, 2, 5}) {
                if (max / (multiplier * magnitude) <= TICKS_MAX) {
                    step = multiplier * magnitude;
                    break;
                }
            }
        }
        ticks.add(0.0);
        do {
            ticks.add(ticks.size() * step);
        } while (ticks.getLast() < max);
        return ticks;
    }

    /** Abbreviates a number, for example 1000 as 1k and 1000000 as 1M. */
    static String abbreviate(double number) {
        if (number >= 1e6) {
            return formatDecimal(number / 1e6) + "M";
        }
        return number >= 1e3 ? formatDecimal(number / 1e3) + "k" : formatDecimal(number);
    }

    private static String formatDecimal(double number) {
        return new BigDecimal(number)
                .setScale(3, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    /** Draws one panel at its horizontal offset. */
    private static final class PanelRenderer {
        private final Svg svg;
        private final Panel panel;
        private final int offsetX;
        private final List<Double> counts;
        private final List<Double> ticks;

        PanelRenderer(Svg svg, Panel panel, int offsetX) {
            this.svg = svg;
            this.panel = panel;
            this.offsetX = offsetX;
            this.counts = panel.series.stream()
                    .flatMap(line -> line.points.stream())
                    .map(Point::count)
                    .distinct()
                    .sorted()
                    .toList();
            double[] values = panel.series.stream()
                    .flatMap(line -> line.points.stream())
                    .mapToDouble(Point::value)
                    .sorted()
                    .toArray();
            this.ticks =
                    values.length == 0 ? List.of() : ticks(values[0], values[values.length - 1], panel.logarithmic);
        }

        void draw(String xAxisLabel) {
            svg.title(offsetX + MARGIN_LEFT, 20, panel.title);
            if (counts.isEmpty()) {
                svg.text(offsetX + MARGIN_LEFT, HEIGHT / 2.0, "start", "nothing is known");
                return;
            }
            drawAxes(xAxisLabel);
            svg.legend(
                    offsetX + MARGIN_LEFT,
                    34,
                    panel.series.stream().map(Series::name).toList());
            for (int i = 0; i < panel.series.size(); i++) {
                svg.line(dots(panel.series.get(i)), i);
            }
        }

        private void drawAxes(String xAxisLabel) {
            // Svg.rule draws a thin line: here a horizontal grid line, and below a tick mark of the x axis.
            for (double tick : ticks) {
                svg.gridLine(offsetX + MARGIN_LEFT, y(tick), offsetX + PANEL_WIDTH - MARGIN_RIGHT, y(tick));
                svg.text(offsetX + MARGIN_LEFT - 6, y(tick) + 4, "end", abbreviate(tick));
            }
            for (double count : counts) {
                svg.gridLine(x(count), y(ticks.getFirst()), x(count), y(ticks.getFirst()) + 4);
                svg.text(x(count), HEIGHT - MARGIN_BOTTOM + 18, "middle", abbreviate(count));
            }
            svg.text(offsetX + (MARGIN_LEFT + PANEL_WIDTH - MARGIN_RIGHT) / 2.0, HEIGHT - 10, "middle", xAxisLabel);
        }

        private List<Svg.Dot> dots(Series series) {
            return series.points.stream()
                    .map(point ->
                            new Svg.Dot(x(point.count), y(point.value), series.name + ": " + abbreviate(point.value)))
                    .toList();
        }

        /** Returns the x coordinate of a count. If there is only one count, it is centred. */
        private double x(double count) {
            double from = Math.log10(counts.getFirst());
            double to = Math.log10(counts.getLast());
            double fraction = to > from ? (Math.log10(count) - from) / (to - from) : 0.5;
            double inset = 16;
            return offsetX + MARGIN_LEFT + inset + fraction * (PANEL_WIDTH - MARGIN_LEFT - MARGIN_RIGHT - 2 * inset);
        }

        private double y(double value) {
            double fraction =
                    (scale(value) - scale(ticks.getFirst())) / (scale(ticks.getLast()) - scale(ticks.getFirst()));
            return HEIGHT - MARGIN_BOTTOM - fraction * (HEIGHT - MARGIN_TOP - MARGIN_BOTTOM);
        }

        private double scale(double value) {
            return panel.logarithmic ? Math.log10(value) : value;
        }
    }
}
