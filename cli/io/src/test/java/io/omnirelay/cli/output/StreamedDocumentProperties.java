package io.omnirelay.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.omnirelay.cli.input.StructReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.yaml.snakeyaml.Yaml;

/** The texts in an export are blocks wherever YAML allows one, and read back exactly. */
class StreamedDocumentProperties {
    private static final List<String> ALLOWED = List.of(
            "\n",
            "\n\n",
            " ",
            "   ",
            "\t",
            "a",
            "a: 1",
            "€",
            "😀",
            "東京",
            "\u00a0",
            "\u3000",
            "\u200d",
            "#",
            "# end",
            "---",
            "...",
            "- ",
            "|",
            "\"",
            "'",
            "\\",
            "%TAG",
            "$1",
            "😀".repeat(600));
    private static final List<String> NOT_ALLOWED =
            List.of("\r", "\r\n", "\0", "\u001b", "\u007f", "\u0085", "\u0092", "\u2028", "\u2029", "\ufeff", "\uffff");

    @Provide
    Arbitrary<String> texts() {
        Arbitrary<String> part = Arbitraries.of(ALLOWED).list().ofMaxSize(6).map(parts -> String.join("", parts));
        return part.flatMap(start -> part.map(end -> start + "\n" + end));
    }

    @Provide
    Arbitrary<String> notAllowed() {
        return Arbitraries.of(NOT_ALLOWED);
    }

    private static String export(List<Struct> records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new StreamedDocument(new PrintStream(bytes, true, UTF_8), Format.YAML)
                .printList("config", records.iterator(), Json::withoutDefaults);
        return bytes.toString(UTF_8);
    }

    /** Exports the text before another field, in a list, and at the end of a record and of the file. */
    private static String exportAndReadBack(String text) {
        Struct record = Structs.of(
                "first",
                Values.of(text),
                "list",
                Values.of(List.of(Values.of(text))),
                "text",
                Values.of(Structs.of("content", Values.of(text))));
        String yaml = export(List.of(record, record)) + "# end\n";

        assertThat(StructReader.parse("f", yaml))
                .isEqualTo(Structs.of("config", Values.of(List.of(Values.of(record), Values.of(record)))));
        var plain = Map.of("first", text, "list", List.of(text), "text", Map.of("content", text));
        assertThat(new Yaml().<Object>load(yaml)).isEqualTo(Map.of("config", List.of(plain, plain)));
        return yaml;
    }

    @Property(seed = "129", tries = 1_000)
    void textOfSeveralLines_isABlock_andReadsBack(@ForAll("texts") String text) {
        assertThat(exportAndReadBack(text)).contains("first: |", "  - |", "content: |");
    }

    @Property(seed = "129", tries = 200)
    void textThatNoBlockCanHold_isQuoted_andReadsBack(
            @ForAll("texts") String start, @ForAll("notAllowed") String middle, @ForAll("texts") String end) {
        assertThat(exportAndReadBack(start + middle + end)).contains("content: \"");
    }

    /** Without the 2, libyaml and the parsers derived from it take the tab for indentation. */
    @Example
    void leadingTab_statesTheIndentation_andEmptyLinesStayEmpty() {
        assertThat(export(List.of(Structs.of("text", Values.of("\ta \n\nb\n\n")))))
                .isEqualTo("config:\n  - text: |2+\n      \ta \n\n      b\n\n");
    }
}
