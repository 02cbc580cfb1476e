package io.omnirelay.cli.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.TransactRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.OversizedMessages;
import io.omnirelay.cli.input.YamlMessageReader;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Input of any length is streamed, and a record that is too large is refused with its line and its limit. */
@Slow
class LargeInputTest {
    private static final String HEAD = "apiVersion: meshkit.io/v1\nkind: Mesh\n";
    private static final String JSON_HEAD = "{\"apiVersion\": \"meshkit.io/v1\", \"kind\": \"Mesh\",\n";
    private static final int TOO_LONG = 17 << 20;

    private static InputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static Records open(String text) {
        return Records.open(List.of("-"), input(text), RecordAdapters.ALL, "", note -> {});
    }

    private static List<Message> list(Records records) {
        List<Message> list = new ArrayList<>();
        records.forEach((kind, record) -> list.add(record));
        return list;
    }

    private static String joined(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    private static String keys(int count) {
        return "{" + joined(count, i -> "\"key-" + i + "\": \"value\"\n") + "}";
    }

    private static Arguments row(String problem, Supplier<String> text) {
        return Arguments.of(problem, text);
    }

    static Stream<Arguments> tooLarge() {
        String text = HEAD + "config:\n- name: a\n  text:\n    content: ";
        String peer = HEAD + "peers:\n- {id: a}\n- id: b\n  ";
        return Stream.of(
                row(
                        "line 4: the record has more than 16777216 characters; a config document holds at most 512 KiB",
                        () -> text + "|\n" + "      0123456789\n".repeat(TOO_LONG / 17)),
                row("line 6: the line has more than 4194304 characters", () -> text + "x".repeat(TOO_LONG)),
                row(
                        "line 7: the line has more than 4194304 characters",
                        () -> MeshFile.FIRST_LINE + "\n" + text + "x".repeat(TOO_LONG)),
                row(
                        "line 3: the record has more than 16777216 characters",
                        () -> JSON_HEAD + "\"config\": [\n{\"name\": \"" + "x".repeat(TOO_LONG) + "\"}]}"),
                row(
                        "line 2: the record has more than 300000 keys and values",
                        () -> JSON_HEAD + "\"config\": [{\"document\": " + keys(150_000) + "}]}"),
                row(
                        "line 5: the record has more than 300000 keys and values",
                        () -> peer + "capabilities: [" + "a,\n".repeat(300_000) + "]"),
                row("the document has more than 300000 keys", () -> HEAD + "other: [" + "a,\n".repeat(300_000) + "]"),
                row(
                        "line 2: the record has more than 16777216 characters",
                        () -> "[\n{\"ServiceName\": \"" + "x".repeat(TOO_LONG) + "\"}]"),
                row(
                        "line 5: peer b: meta.labels has 60000 entries, but at most 64 are allowed",
                        () -> peer + "meta: {labels: " + keys(60_000) + "}"),
                row(
                        "meta.annotations has 2000000 bytes in a value, but at most 4096 are allowed",
                        () -> peer + "meta: {annotations: {a: " + "a b ".repeat(499_999) + "last}}"),
                row(
                        "its largest field is capabilities, with 100000 entries",
                        () -> peer + "capabilities: [" + "a-long-capability,\n".repeat(100_000) + "]"),
                row(
                        "line 4: config a: document has too many keys",
                        () -> HEAD + "config:\n- {name: a, document: " + keys(60_000) + "}"),
                row(
                        "text.content has 2000000 bytes, but at most 524288 are allowed",
                        () -> text + "|\n" + "      123456789\n".repeat(200_000)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("tooLarge")
    void recordBeyondALimit_isRefusedInOneLine(String problem, Supplier<String> text) {
        assertThatThrownBy(() -> open(text.get())).isInstanceOfSatisfying(RegistryException.class, error -> {
            assertThat(error.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
            assertThat(error.detail().getMessage())
                    .startsWith("-: line ")
                    .contains(problem)
                    .hasLineCount(1);
        });
    }

    @Test
    void largestDocument_isAccepted() {
        String values = (" ".repeat(70) + "- []\n").repeat(170_000);

        try (Records records = open(HEAD + "config:\n- name: a\n  document:\n    list:\n" + values)) {
            assertThat(records.size()).isOne();
        }
    }

    @Test
    void longFile_isParsedOnce_andItsRecordsComeByKindEveryTime(@TempDir Path directory) throws Exception {
        String content = "x".repeat(100_000);
        Path file = Files.writeString(
                directory.resolve("mesh.json"),
                JSON_HEAD + "\"config\": ["
                        + joined(200, i -> "{\"name\": \"c%d\", \"text\": {\"content\": \"%s\"}}".formatted(i, content))
                        + "], \"peers\": [{\"id\": \"p\"}]}");

        try (Records records = Records.open(List.of(file.toString()), input(""), RecordAdapters.ALL, "", note -> {})) {
            Files.delete(file);
            records.forEach((kind, record) -> kind != RecordAdapters.CONFIG);
            List<Message> all = list(records);

            assertThat(all.stream().map(RecordKinds::nameOf).collect(Collectors.joining(",")))
                    .isEqualTo("p," + joined(200, i -> "c" + i));
            assertThat(all.subList(1, 201))
                    .allMatch(config ->
                            ((ConfigDocument) config).getText().getContent().equals(content));
            assertThat(list(records).equals(all)).isTrue();
        }
    }

    @Test
    void consulServices_areLimitedOneByOne_inEachFormat() {
        int count = 50_000;
        String service = "{\"ID\": \"s%d\", \"Service\": \"pay\", \"Address\": \"a\", \"Port\": 80, \"Tags\": [1, 2]}";
        for (String text : List.of(
                "[" + joined(count, i -> "{\"Node\": {}, \"Service\": " + service.formatted(i) + "}") + "]",
                "{\"services\": [" + joined(count, service::formatted) + "]}",
                "{" + joined(count, i -> "\"s" + i + "\": " + service.formatted(i)) + "}")) {
            try (Records records = open(text)) {
                assertThat(records.size()).isEqualTo(count);
            }
        }
    }

    private static KeyValueExport export(String source, int count, IntFunction<String> value) {
        Base64.Encoder base64 = Base64.getEncoder();
        boolean isEtcd = source.equals("etcd");
        // The keys are in descending order.
        String entries = joined(count, i -> {
            String key = "k" + (999 - i);
            return "\n{\"key\": \"%s\", \"value\": \"%s\"}"
                    .formatted(
                            isEtcd ? base64.encodeToString(key.getBytes(UTF_8)) : key,
                            base64.encodeToString(value.apply(999 - i).getBytes(UTF_8)));
        });
        String text = isEtcd ? "{\"header\": {}, \"kvs\": [" + entries + "]}" : "[" + entries + "]";
        return new KeyValueExport("-", "", note -> {}).read(source, input(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul-kv", "etcd"})
    void longExport_givesEachKeyItsValue(String source) {
        try (Records records =
                export(source, 200, i -> ("k" + i).repeat(25_000)).documents(false)) {
            List<Message> all = list(records);

            assertThat(all.stream().map(RecordKinds::nameOf).toList())
                    .hasSize(200)
                    .isSorted();
            assertThat(all)
                    .allMatch(record -> ((ConfigDocument) record)
                            .getText()
                            .getContent()
                            .equals(RecordKinds.nameOf(record).repeat(25_000)));
            assertThat(list(records).equals(all)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul-kv", "etcd"})
    void exportBeyondALimit_isRefused(String source) {
        assertThatThrownBy(() -> export(source, 1, i -> "x".repeat(TOO_LONG)))
                .hasMessageContainingAll("-: line 2: ", "512 KiB");
        try (KeyValueExport export = export(source, 2, i -> "x".repeat(i == 999 ? 600_000 : 1))) {
            assertThatThrownBy(() -> export.documents(false)).hasMessageContaining("k999 has a value of 600000 bytes");
            assertThat(export.documents(true).size()).isOne();
        }
        try (KeyValueExport export = export(source, 6, i -> "x".repeat(100_000))) {
            assertThatThrownBy(() -> export.document("all", false)).hasMessageContaining("too large for one document");
        }
    }

    private static TransactRequest transaction(String operations) {
        return YamlMessageReader.readFile(
                        "-", input("{\"operations\": [" + operations + "]}"), TransactRequest.newBuilder())
                .build();
    }

    @Test
    void transactionBeyondALimit_isRefusedWithThatLimit() {
        String cordon = "{\"cordonPeer\": {\"id\": \"" + "p".repeat(100) + "\"}}";
        String put = "{\"putConfig\": {\"setLabels\": " + keys(60_000) + "}}";

        assertThatThrownBy(() -> transaction(" ".repeat(TOO_LONG))).hasMessageContaining("16777216 characters");
        assertThatThrownBy(() -> transaction(joined(100_000, i -> cordon))).hasMessageContaining("300000 keys");
        assertThatThrownBy(() -> OversizedMessages.check(transaction(joined(20_000, i -> cordon))))
                .hasMessageContaining("operations has 20000 entries, but at most 256");
        assertThatThrownBy(() -> OversizedMessages.check(transaction(put)))
                .hasMessageContaining("operations[0].putConfig.setLabels has 60000 entries, but at most 64");
    }
}
