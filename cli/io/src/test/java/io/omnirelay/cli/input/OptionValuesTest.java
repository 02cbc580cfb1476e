package io.omnirelay.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnirelay.transport.json.WellKnownReader;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OptionValuesTest {
    @ParameterizedTest
    @CsvSource({"90, PT90S", "1h30m, PT90M", "1.5h, PT90M", "0.25s, PT0.25S", "1d12h, PT36H", "500ms, PT0.5S"})
    void duration_hasTheUsualSpellings(String text, Duration expected) {
        assertThat(OptionValues.duration("--wait", text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "0h0m", "-5s", "1h30", "1..5h", "h", "5 m", "10001d"})
    void duration_thatIsUnclearOrOutOfRange_isRefused(String text) {
        assertThatThrownBy(() -> OptionValues.duration("--wait", text)).hasMessageContaining("--wait");
    }

    @Test
    void percentageAndOffset_mayBeWrittenAsPeopleDo() {
        assertThat(OptionValues.percentage("--steps", "50%")).isEqualTo(50);
        assertThat(WellKnownReader.withStandardOffset("2027-01-31T12:00:00+0530"))
                .isEqualTo("2027-01-31T12:00:00+05:30");
    }
}
