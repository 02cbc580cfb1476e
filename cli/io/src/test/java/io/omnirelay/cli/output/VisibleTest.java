package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VisibleTest {
    @ParameterizedTest
    @ValueSource(
            ints = {
                0, 7, 8, 0x1B, 0x7F, 0x85, 0x9B, 0xAD, 0x200B, 0x200E, 0x2028, 0x2029, 0x202E, 0x2066, 0xFEFF, 0xD800
            })
    void hidden_isWrittenAsInJson(int character) {
        assertThat(Visible.escapeLine("a" + (char) character + "b")).isEqualTo(String.format("a\\u%04xb", character));
    }

    @Test
    void lineBreaks_areEscapedInALine_andIndentedInAParagraph() {
        assertThat(Visible.escapeLine("a\nb\r\tc")).isEqualTo("a\\nb\\r\\tc");
        assertThat(Visible.escapeParagraph("a\nerror: b\n  c\r")).isEqualTo("a\n  error: b\n  c\\r");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain ~", "東京", "e\u0301", "👨‍👩‍👧", "می‌خواهم", "🏴󠁧󠁢󠁥󠁮󠁧󠁿", "ß → ≥"})
    void writing_staysAsItIs(String text) {
        assertThat(Visible.escapeLine(text)).isEqualTo(text);
    }

    @Test
    void tagsWithoutAFlag_areHiddenText() {
        assertThat(Visible.escapeLine("admin\udb40\udc61")).isEqualTo("admin\\udb40\\udc61");
    }

    @ParameterizedTest
    @CsvSource({"plain,5", "東京,4", "e\u0301a,2", "👨‍👩‍👧,2", "🇯🇵,2", "❤️,2", "ｶﾅ,2", "Ａ,2", "한국,4", "é–…,3"})
    void width_isByWhatAReaderTakesForACharacter(String text, int columns) {
        assertThat(Width.of(text)).isEqualTo(columns);
    }

    @Test
    void cut_neverHalvesACharacter() {
        assertThat(Width.truncate("東京都", 4)).isEqualTo("東…");
        assertThat(Width.truncate("東京", 4)).isEqualTo("東京");
        assertThat(Width.truncate("ae\u0301bc", 3)).isEqualTo("ae\u0301…");
    }
}
