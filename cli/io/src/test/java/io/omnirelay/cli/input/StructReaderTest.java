package io.omnirelay.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import io.omnirelay.cli.output.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A document says the same to every reader, or is refused. */
class StructReaderTest {
    private static String read(String text) {
        Struct document = StructReader.parse("f", text);
        return Json.singleLine(document);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "8080 | 8080",
                "-1.5 | -1.5",
                "true | true",
                "FALSE | false",
                "~ | null",
                "Null | null",
                "'NO' | \"NO\"",
                "'007' | \"007\"",
                "2.8.1 | \"2.8.1\"",
                "2026-01-31 | \"2026-01-31\"",
                "1e3 | 1000",
                "1e-7 | 1.0E-7",
                "a: b | fault"
            })
    void unquoted_isWhatAllReadersTakeItFor(String yaml, String json) {
        if (json.equals("fault")) {
            assertThatThrownBy(() -> read("a: " + yaml)).hasMessageContaining("line 1");
        } else {
            assertThat(read("a: " + yaml)).isEqualTo("{\"a\":" + json + "}");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NO",
                "yes",
                "on",
                "0755",
                "0o755",
                "01234",
                "007",
                "1.10",
                "3.20",
                "0x1F",
                "72225e2",
                "12e03",
                "09",
                "12:30",
                "1_000",
                ".5",
                "+1",
                ".inf",
                ".nan",
                "NaN",
                "-Infinity"
            })
    void unquoted_thatReadersDisagreeOn_isRefusedWithItsPlace(String yaml) {
        assertThatThrownBy(() -> read("b: 1\na: " + yaml))
                .hasMessageContaining("line 2, column 4: a: " + yaml)
                .hasMessageContaining("quote it");
        assertThat(read("a: \"" + yaml + "\"")).isEqualTo("{\"a\":\"" + yaml + "\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1234567890123456789", "9007199254740993", "12345678901234567890"})
    void numberThatWouldChange_isRefused_inYamlAndJson(String number) {
        assertThatThrownBy(() -> read("id: " + number)).hasMessageContaining("line 1, column 5: id: " + number);
        assertThatThrownBy(() -> read("{\"id\": " + number + "}")).hasMessageContaining("in quotes");
    }

    @Test
    void trailingZero_isRefusedOnlyWhereItMayBeAVersion() {
        assertThatThrownBy(() -> read("apiVersion: 2.0")).hasMessageContaining("2.0 would become 2: quote it");
        assertThat(read("ratio: 1.0\nsmall: 0.00000010")).isEqualTo("{\"ratio\":1,\"small\":1.0E-7}");
        assertThat(read("{\"version\": 1.10}")).isEqualTo("{\"version\":1.1}");
    }

    @Test
    void json_isReadByItsOwnRules() {
        assertThat(read("{\"a\": 1e3, \"b\": \"\\/x\\ud83d\\ude00\"}")).isEqualTo("{\"a\":1000,\"b\":\"/x😀\"}");
    }

    @Test
    void mergeKeys_bringTheirMembers_andWhatStandsThereComesFirst() {
        assertThat(read("d: &d {t: 500, r: 1}\nc: {<<: *d, r: 5}\nm: {<<: [{t: 1}, *d]}\n\"<<\": x"))
                .isEqualTo(
                        "{\"<<\":\"x\",\"c\":{\"r\":5,\"t\":500},\"d\":{\"r\":1,\"t\":500},\"m\":{\"r\":1,\"t\":1}}");
        assertThatThrownBy(() -> read("a: {<<: 7}")).hasMessageContaining("must refer to mappings");
    }

    @Test
    void anchorsThatWouldFillTheMemory_areRefused() {
        StringBuilder text = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 10; i++) {
            text.append("a%d: &a%d [".formatted(i, i))
                    .append(("*a" + (i - 1) + ", ").repeat(9))
                    .append("x]\n");
        }
        assertThatThrownBy(() -> read(text.toString())).hasMessageContaining("aliases");
        assertThatThrownBy(() -> read("a: &a [*a]")).hasMessageContaining("contains itself");
    }
}
