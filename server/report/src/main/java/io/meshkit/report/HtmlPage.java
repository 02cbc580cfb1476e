package io.meshkit.report;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds a self-contained HTML page of headings, text, tables and charts, for the reports of benchmarks and test tools.
 * All text is escaped.
 */
public final class HtmlPage {
    private static final String HEAD = """
            <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <style>
            :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
            body { margin: 2rem }
            table { border-collapse: collapse; font-variant-numeric: tabular-nums; margin-bottom: 1.5rem }
            th, td { padding: .3rem .8rem; border-bottom: 1px solid #8885; text-align: left; vertical-align: top }
            svg { display: block; margin-bottom: 1rem }
            .good { background: #2a52 }
            .bad { background: #e334; font-weight: 600 }
            </style>
            """;

    private final StringBuilder html = new StringBuilder(HEAD);

    /** A table cell that is coloured green if it is good, and red otherwise. */
    public record StatusCell(String text, boolean good) {}

    /** A table cell of links, whose paths are relative to the page. */
    public record Links(List<String> paths) {}

    public HtmlPage(String title) {
        element("title", title).element("h1", title);
    }

    public HtmlPage heading(String text) {
        return element("h2", text);
    }

    public HtmlPage text(String text) {
        return element("p", text);
    }

    public HtmlPage chart(Svg chart) {
        html.append(chart);
        return this;
    }

    /** Adds a table. A cell is a {@link StatusCell}, a {@link Links}, or any other object, which is shown as a string. */
    public HtmlPage table(List<String> columns, List<? extends List<?>> rows) {
        html.append("<table><tr>");
        columns.forEach(column -> html.append("<th>" + escape(column) + "</th>"));
        for (List<?> row : rows) {
            html.append("\n<tr>");
            row.forEach(value -> html.append(cell(value)).append("</td>"));
        }
        html.append("</table>\n");
        return this;
    }

    private static String cell(Object value) {
        return switch (value) {
            case StatusCell statusCell ->
                (statusCell.good() ? "<td class=good>" : "<td class=bad>") + escape(statusCell.text());
            case Links links -> links.paths().stream().map(HtmlPage::link).collect(Collectors.joining(" ", "<td>", ""));
            default -> "<td>" + escape(value.toString());
        };
    }

    private static String link(String path) {
        return "<a href=\"./"
                + URLEncoder.encode(path, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("%2F", "/") + "\">" + escape(path.substring(path.lastIndexOf('/') + 1)) + "</a>";
    }

    private HtmlPage element(String name, String text) {
        html.append("<" + name + ">" + escape(text) + "</" + name + ">\n");
        return this;
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    @Override
    public String toString() {
        return html.toString();
    }
}
