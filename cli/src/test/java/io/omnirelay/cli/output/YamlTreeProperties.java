package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.omnirelay.cli.input.StructReader;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.yaml.snakeyaml.Yaml;

/** What is written as YAML is read again as it was, here and by others. */
class YamlTreeProperties {
    private static Struct document(String name, String text) {
        return Struct.newBuilder()
                .putFields(name, Value.newBuilder().setStringValue(text).build())
                .putFields("after", Value.newBuilder().setStringValue("it").build())
                .build();
    }

    /** Words that some reader takes for something else, and characters that break lines or nothing. */
    @Provide
    Arbitrary<String> odd() {
        return Arbitraries.oneOf(
                Arbitraries.of(
                        "",
                        " ",
                        "~",
                        "null",
                        "NO",
                        "on",
                        "y",
                        "007",
                        "0755",
                        "1e3",
                        "72225e2",
                        "12:30",
                        "1.10",
                        "0x1F",
                        ".5",
                        "<<",
                        "=",
                        "- x",
                        "? x",
                        "a: b",
                        "a #b",
                        "#",
                        "'",
                        "\"",
                        "\\",
                        "|",
                        ">",
                        "%x",
                        "@x",
                        "`x`",
                        "*x",
                        "&x",
                        "!x",
                        "{}",
                        "[]",
                        "2026-01-31",
                        "don\u0092t",
                        "\u001b[31mred",
                        "a\u0085b",
                        "a\u2028b\u2029",
                        "\ufeffx",
                        "x\n\n\n",
                        "\r\n",
                        "\t",
                        "\u0000",
                        "\u007f",
                        "😀",
                        "東京",
                        "a, b",
                        "Infinity",
                        "---",
                        "..."),
                Arbitraries.strings()
                        .ofMaxLength(20)
                        .filter(text -> text.codePoints()
                                .noneMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)));
    }

    @Property(seed = "19")
    void text_comesBack(@ForAll("odd") String name, @ForAll("odd") String text) {
        Struct document = document(name, text);
        String yaml = Json.yaml(Json.indented(document));
        assertThat(StructReader.parse("f", yaml)).isEqualTo(document);
        Map<String, Object> elsewhere = new Yaml().load(yaml);
        assertThat(elsewhere).containsEntry(name, name.equals("after") ? "it" : text);
    }
}
