package io.omnirelay.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people and their programs save them. */
class YamlTextTest {
    private static String read(byte[] bytes) {
        return YamlText.read("-", new ByteArrayInputStream(bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMark_saysHowItIsWritten(String name) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.writeBytes("\ufeffregion: Köln\r\n".getBytes(Charset.forName(name)));
        assertThat(read(file.toByteArray())).isEqualTo("region: Köln\r\n");
    }

    @Test
    void latin1_isRefused() {
        assertThatThrownBy(() -> read("Köln".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("UTF-8");
    }
}
