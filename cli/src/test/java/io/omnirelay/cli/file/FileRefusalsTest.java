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
    void wideEncoding_isRecognized_withOrWithoutItsMark(String charset) {
        for (String text : List.of("city=Köln\n", "\uFEFFcity=Köln\n")) {
            assertThat(ConfigContent.read("-", input(text, charset), note -> {}))
                    .isEqualTo("city=Köln\n");
            assertThat(YamlText.read("-", input(text, charset))).isEqualTo("city=Köln\n");
        }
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
                    a: 1;b: @version@       | malformed: line 2, column 4: a Maven placeholder
                    a: 1;# \u0092           | malformed: line 2, column 3: the control character
                    """)
    void malformedText_isRefusedWithItsCause(String lines, String message) {
        String text = lines.replace(';', '\n');

        assertThatThrownBy(() -> StructReader.parse("-", text)).hasMessageContaining(message);
        assertThatThrownBy(() -> records(input(text, "UTF-8"))).hasMessageContaining(message);
    }
}
