package io.omnirelay.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.file.Records;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Long, empty and non-ASCII values survive every output format. */
class OutputFormatProperties {
    @Provide
    Arbitrary<String> texts() {
        Arbitrary<String> pieces = Arbitraries.of(
                "",
                "a",
                "key: 1.10",
                " ",
                "\n",
                "\n",
                "\r\n",
                "\t",
                "#",
                "# end",
                "---",
                "\"",
                "\\",
                "}",
                "é",
                "東京",
                "😀",
                "\u0085",
                "\u001b[2J",
                "\uFEFF",
                "x".repeat(20_000),
                "word ".repeat(2_000));
        return pieces.list().ofMaxSize(8).map(parts -> String.join("", parts));
    }

    private static ConfigDocument document(String text) {
        return ConfigDocument.newBuilder()
                .setName("a")
                .setText(ConfigText.newBuilder()
                        .setFormat(ConfigFormat.CONFIG_FORMAT_TEXT)
                        .setContent(text))
                .build();
    }

    private static String printed(Consumer<Streams> print) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8);
        print.accept(new Streams(InputStream.nullInputStream(), out, out, false, false, false, Map.of()));
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Property(seed = "47", tries = 200)
    void exports_inYamlAndJson_areReadBackExactly(@ForAll("texts") String text) {
        ConfigDocument config = document(text);
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        new StreamedDocument(new PrintStream(list, true, UTF_8), Format.YAML)
                .printList("config", List.of(config).iterator(), Defaults.OMIT);
        String yaml = "apiVersion: meshkit.io/v1\nkind: Mesh\n" + list.toString(UTF_8) + "# end\n";
        String json = "{\"apiVersion\": \"meshkit.io/v1\", \"kind\": \"Mesh\", \"config\": [" + Json.singleLine(config)
                + "]}";
        for (String export : List.of(yaml, json)) {
            List<Message> read = new ArrayList<>();
            InputStream input = new ByteArrayInputStream(export.getBytes(StandardCharsets.UTF_8));
            try (Records records = Records.open(List.of("-"), input, List.of(RecordAdapters.CONFIG), "", note -> {})) {
                records.forEach((kind, record) -> read.add(record));
            }
            assertThat(read).containsExactly(config);
        }
    }

    @Property(seed = "47", tries = 200)
    void jsonPath_printsTheExactValue_ofEachObject(@ForAll("texts") String text) {
        assertThat(printed(streams -> {
                    JsonPathOutput out = new JsonPathOutput(streams.out());
                    out.setTemplate(JsonPathTemplate.parse("{.text.content};"));
                    out.println(Json.indented(document(text)));
                    out.println(Json.singleLine(document(text)));
                }))
                .isEqualTo(text + ";" + text + ";");
    }

    @Property(seed = "47", tries = 200)
    void tablesAndDetails_keepTheirRows_andShowNoControlCharacters(@ForAll("texts") String text) {
        TextTable<String> table = TextTable.<String>builder()
                .name("NAME", row -> "row")
                .prose("TEXT", row -> row)
                .build();
        String rows = printed(streams -> table.print(List.of(text, text), streams));
        String details = printed(streams -> Details.print(document(text), streams));

        assertThat(rows.lines().skip(1)).hasSize(2).allMatch(line -> line.startsWith("row"));
        assertThat(details.lines().skip(2)).allMatch(line -> line.startsWith("  "));
        assertThat(rows + details).doesNotContainPattern("[\\p{Cc}&&[^\\n]]");
    }

    @Property(seed = "47", tries = 200)
    void unifiedDiff_isEmptyExactlyForEqualTexts_andItsLinesAreMarked(
            @ForAll("texts") String old, @ForAll("texts") String next) {
        String diff = UnifiedDiff.diff("a", old, "b", next);

        assertThat(diff.isEmpty()).isEqualTo(old.equals(next));
        assertThat(diff.isEmpty() ? List.<String>of() : List.of(diff.split("\n")))
                .allMatch(line -> "-+@ \\".indexOf(line.charAt(0)) >= 0);
    }
}
