package io.omnirelay.cli.report;

import com.google.common.html.HtmlEscapers;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.Visible;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An HTML page of tables that needs no other file. Every text is escaped. */
public final class Page {
    private static final String HEAD = """
            <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <style>
            :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
            body { margin: 2rem }
            table { border-collapse: collapse; font-variant-numeric: tabular-nums }
            th, td { padding: .3rem .8rem; border-bottom: 1px solid #8885; text-align: left; vertical-align: top }
            .good { background: #2a52 }
            .bad { background: #e334; font-weight: 600 }
            </style>
            """;

    private final StringBuilder html = new StringBuilder(HEAD);

    /** A cell that is coloured. */
    public record Marked(String text, boolean good) {}

    /** A cell of links. @param paths relative to the page */
    public record Links(List<String> paths) {}

    public Page(String title) {
        element("title", title).element("h1", title);
    }

    public Page text(String text) {
        return element("p", text);
    }

    public Page table(String heading, List<String> columns, Stream<List<Object>> rows) {
        element("h2", heading);
        List<List<Object>> all = rows.toList();
        if (all.isEmpty()) {
            return text("Nothing.");
        }
        html.append("<table><tr>");
        columns.forEach(column -> element("th", column));
        for (List<Object> row : all) {
            html.append("<tr>");
            row.forEach(this::cell);
        }
        html.append("</table>\n");
        return this;
    }

    private void cell(Object value) {
        switch (value) {
            case Marked marked ->
                html.append(marked.good() ? "<td class=good>" : "<td class=bad>")
                        .append(escaped(marked.text()));
            case Links links ->
                html.append(links.paths().stream().map(Page::link).collect(Collectors.joining(" ", "<td>", "")));
            case Double number -> element("td", String.format(Locale.ROOT, "%.1f", number));
            case Timestamp time ->
                element("td", Instant.ofEpochSecond(time.getSeconds()).toString());
            default -> element("td", value.toString());
        }
    }

    private static String link(String path) {
        return "<a href=\"./"
                + URLEncoder.encode(path, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("%2F", "/") + "\">" + escaped(path.substring(path.lastIndexOf('/') + 1)) + "</a>";
    }

    private Page element(String name, String text) {
        html.append("<" + name + ">" + escaped(text) + "</" + name + ">\n");
        return this;
    }

    private static String escaped(String text) {
        return HtmlEscapers.htmlEscaper().escape(Visible.line(text));
    }

    /** Writes NAME.json and then NAME.html, each whole or not at all. @return the page's file */
    public Path write(Path directory, String name, Message data) throws IOException {
        Files.createDirectories(directory);
        OutputFile.write(directory.resolve(name + ".json"), out -> out.println(Json.of(data)));
        Path page = directory.resolve(name + ".html");
        OutputFile.write(page, out -> out.print(html));
        return page;
    }
}
