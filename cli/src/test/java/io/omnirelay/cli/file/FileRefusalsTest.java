package io.omnirelay.cli.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.cli.input.YamlText;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each reader of files names the line and the cause of a refusal. */
class FileRefusalsTest {
    private static InputStream input(String text, String charset) {
        return new ByteArrayInputStream(text.getBytes(Charset.forName(charset)));
    }

    private static void records(InputStream in) {
        Records.open(List.of("-"), in, RecordAdapters.ALL, "", note -> {}).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void configDocument_inAWideEncoding_isConverted(String charset) {
        assertThat(ConfigContent.read("-", input("\uFEFFcity=Köln\r\n", charset), note -> {}))
                .isEqualTo("city=Köln\r\n");
    }

    @Test
    void configDocument_inUtf8_keepsItsByteOrderMark() {
        assertThat(ConfigContent.read("-", input("\uFEFFcity=Köln\r\n", "UTF-8"), note -> {}))
                .isEqualTo("\uFEFFcity=Köln\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void wideEncoding_withoutAByteOrderMark_isRefused(String charset) {
        assertThatThrownBy(() -> ConfigContent.read("-", input("a: 1\n", charset), note -> {}))
                .hasMessageContaining("without a byte order mark");
        assertThatThrownBy(() -> YamlText.read("-", input("a: 1\n", charset)))
                .hasMessageContaining("without a byte order mark");
        assertThatThrownBy(() -> records(input("a: 1\n", charset))).hasMessageContaining("save the file as UTF-8");
    }

    @Test
    void utf32_isNotMistakenForUtf16() {
        assertThatThrownBy(() -> YamlText.read("-", input("\uFEFFa: 1\n", "UTF-32LE")))
                .hasMessageContaining("zero bytes");
        assertThatThrownBy(() -> records(input("\uFEFFa: 1\n", "UTF-32LE")))
                .hasMessageContaining("save the file as UTF-8");
    }

    @Test
    void otherEncoding_isRefusedWithItsLine_andIsNotGuessed() {
        String text = "# comment\n".repeat(10_000) + "title: 商店\n";
        List<ThrowingCallable> readers = List.of(
                () -> ConfigContent.read("-", input(text, "GBK"), note -> {}),
                () -> YamlText.read("-", input(text, "GBK")),
                () -> records(input(text, "GBK")));

        for (ThrowingCallable reader : readers) {
            assertThatThrownBy(reader)
                    .hasMessageContaining("not valid UTF-8 in line 10001")
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            e -> assertThat(e.detail().getHint()).contains("iconv -f ENCODING"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"a": 1 // one;}        | malformed: line 1, column 9: JSON does not allow comments
                    a: 1;b: @version@       | malformed: line 2, column 4: found character '@' that cannot start any token
                    a:;  <<: 1;  b: 2;c: 3  | malformed: line 2, column 7: the merge key << must refer to mappings
                    a: 1;# \u0092           | malformed: line 2, column 3: the control character
                    """)
    void malformedText_isRefusedWithItsCause(String lines, String message) {
        String text = lines.replace(';', '\n');

        assertThatThrownBy(() -> StructReader.parse("-", text)).hasMessageContaining(message);
        assertThatThrownBy(() -> records(input(text, "UTF-8"))).hasMessageContaining(message);
    }
}
