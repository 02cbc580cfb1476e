package io.meshkit.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Builds an SVG chart from text, bars and lines at given coordinates, for the reports of benchmarks and test tools. The
 * result can be embedded in an HTML page or saved as a file. A series number, from 0, selects a colour. All text is
 * escaped.
 */
public final class Svg {
    private static final List<String> COLOURS =
            List.of("#1664c0", "#e07b39", "#3f8f4f", "#8b5fbf", "#b3261e", "#5b6b7b");

    /** A point of a line, with the text that is shown when the pointer is over it. */
    public record Dot(double x, double y, String title) {}

    private final StringBuilder svg = new StringBuilder();

    /**
     * Starts a chart of this size in pixels.
     *
     * @param label describes the chart to screen readers
     */
    public Svg(int width, int height, String label) {
        add(
                "<svg viewBox=\"0 0 %d %d\" width=\"%d\" height=\"%d\" role=\"img\""
                        + " aria-label=\"%s\" font-family=\"system-ui,sans-serif\" font-size=\"11\" fill=\"#1c2733\">",
                width, height, width, height, HtmlPage.escape(label));
        add("<rect width=\"100%%\" height=\"100%%\" fill=\"#ffffff\"/>");
    }

    /**
     * Draws text.
     *
     * @param anchor its horizontal alignment: start, middle or end
     */
    public void text(double x, double y, String anchor, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, HtmlPage.escape(text));
    }

    public void title(double x, double y, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" font-size=\"13\" font-weight=\"600\">%s</text>", x, y, HtmlPage.escape(text));
    }

    /** Draws a legend of the series in one row. */
    public void legend(double left, double top, List<String> names) {
        double x = left;
        for (int series = 0; series < names.size(); series++) {
            bar(x, top, 11, 11, series);
            text(x + 15, top + 10, "start", names.get(series));
            // Leave room for the colour swatch, a gap, and about 6.2 pixels per character.
            x += 34 + 6.2 * names.get(series).length();
        }
    }

    public void bar(double x, double y, double width, double height, int series) {
        add(
                "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>",
                x, y, width, height, colour(series));
    }

    /** Draws a grid line or an axis. */
    public void gridLine(double x1, double y1, double x2, double y2) {
        add("<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#dde3ea\"/>", x1, y1, x2, y2);
    }

    public void line(List<Dot> dots, int series) {
        String points = dots.stream()
                .map(dot -> String.format(Locale.ROOT, "%.1f,%.1f", dot.x(), dot.y()))
                .collect(Collectors.joining(" "));
        add("<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>", points, colour(series));
        for (Dot dot : dots) {
            add(
                    "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"><title>%s</title></circle>",
                    dot.x(), dot.y(), colour(series), HtmlPage.escape(dot.title()));
        }
    }

    private static String colour(int series) {
        return COLOURS.get(series % COLOURS.size());
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    /** Returns the chart as a standalone file, which unlike an embedded element must declare its XML namespace. */
    public String asFile() {
        return toString().replaceFirst("<svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"");
    }

    @Override
    public String toString() {
        return svg + "</svg>\n";
    }
}
