package io.omnirelay.cli.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.PeerStatus;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.JsonPathTemplate;
import io.omnirelay.cli.output.Names;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Input that is nested deeply or expands far gets an error, and what an earlier release stored can still be handled. */
class InputLimitsTest {
    private static final String HEAD = "apiVersion: meshkit.io/v1\nkind: Mesh\n";

    private final List<String> notes = new ArrayList<>();

    private static InputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private List<Message> records(String text) {
        List<Message> records = new ArrayList<>();
        try (Records file = Records.open(List.of("-"), input(HEAD + text), RecordAdapters.ALL, "", notes::add)) {
            file.forEach((kind, record) -> records.add(record));
        }
        return records;
    }

    private static String chain(int length) {
        StringBuilder chain = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i <= length; i++) {
            chain.append("a%d: &a%d [*a%d]\n".formatted(i, i, i - 1));
        }
        return chain.toString();
    }

    static Stream<Arguments> documents() {
        return Stream.of(
                Arguments.of(chain(200), "more than 64 levels"),
                Arguments.of("a: &a " + "x".repeat(10_000) + "\nb: [" + "*a,".repeat(2_000) + "]", "characters"),
                Arguments.of("a: &a {<<: *a}", "contains itself"),
                Arguments.of("a: &a [" + "x,".repeat(900) + "]\nb: [" + "*a,".repeat(900) + "]", "250000 values"),
                Arguments.of("%TAG !e! " + "x".repeat(2_000) + "\n--- {a: !e!b c}", "a line has more than"),
                Arguments.of("a: 0." + "1".repeat(10_000) + "0", "too many digits"),
                Arguments.of("{\"a\": 1e99999999999}", "is ambiguous"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("documents")
    void documentBeyondALimit_isRefused(String text, String problem) {
        assertThatThrownBy(() -> StructReader.parse("file", text))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining(problem);
    }

    @Test
    void import_limitsTheAliasesOfAllItemsTogether() {
        String first = "peers:\n- {id: a, x: &a [" + "x,".repeat(900) + "], y: &b [" + "*a,".repeat(200) + "]}\n";

        assertThatThrownBy(() -> records(first + "- {id: b, x: *b}\n".repeat(100)))
                .hasMessageContaining("too many values for a file of this size");
        assertThatThrownBy(() -> records(chain(10_000) + "config:\n- {name: a, document: {a: *a10000}}"))
                .hasMessageContaining("more than 64 levels");
    }

    @Test
    void import_longFileWhoseItemsShareDefaults_isNotLimitedLikeOneDocument() {
        String first = "config:\n- {name: a, document: &defaults {list: [" + "x,".repeat(100) + "], b: 1}}\n";
        StringBuilder text = new StringBuilder(first);
        for (int i = 0; i < 3_000; i++) {
            text.append("- {name: a%d, document: {<<: *defaults, b: 2}}\n".formatted(i));
        }

        List<Message> records = records(text.toString());

        assertThat(records).hasSize(3_001);
        Struct last = ((ConfigDocument) records.getLast()).getDocument();
        assertThat(last.getFieldsMap()).containsOnlyKeys("list", "b").containsEntry("b", Values.of(2));
    }

    @Test
    void import_documentsThatOnlyEarlierReleasesAccepted_keepTheirContentAsText() {
        String deep = "{\"a\":".repeat(32) + "1" + "}".repeat(32);

        List<Message> records = records("config:\n- {name: deep, document: " + deep + "}\n"
                + "- {name: many, text: {format: yaml, content: \"" + "---\\n".repeat(10_001) + "\"}}");

        assertThat(records)
                .extracting(record -> ((ConfigDocument) record).getText().getFormat())
                .containsExactly(ConfigFormat.CONFIG_FORMAT_JSON, ConfigFormat.CONFIG_FORMAT_TEXT);
        assertThat(((ConfigDocument) records.getFirst()).getText().getContent()).isEqualTo(deep);
        assertThat(notes).hasSize(2);
    }

    @Test
    void keyWithManyFolders_isRefused() {
        KeyValueExport export = new KeyValueExport("-", "", notes::add)
                .read("consul-kv", input("[{\"key\": \"" + "a/".repeat(50_000) + "b\", \"value\": \"eA==\"}]"));

        assertThatThrownBy(() -> export.document("app", false)).hasMessageContaining("31 levels deep");
    }

    @Test
    void jsonPath_withNestedRanges_ends() {
        JsonPathTemplate template =
                JsonPathTemplate.parse("{range $[*]}".repeat(12) + "x".repeat(10_000) + "{end}".repeat(12));

        assertThatThrownBy(() -> template.apply("[1,2,3,4,5,6,7,8,9]")).hasMessageContaining("selects too many values");
    }

    @Test
    void unusualStoredValues_arePrinted() {
        Struct longKey = Structs.of("k".repeat(60_000), Values.of(1));

        assertThat(StructReader.parse("export", Json.yaml(longKey))).isEqualTo(longKey);
        assertThat(Names.format(
                        Timestamp.newBuilder().setSeconds(Long.MAX_VALUE).build()))
                .isEqualTo("9999-12-31T23:59:59Z");
        assertThat(Names.format(PeerStatus.UNRECOGNIZED)).isEqualTo("unknown");
    }
}
