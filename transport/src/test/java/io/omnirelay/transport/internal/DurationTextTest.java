package io.omnirelay.transport.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 ms",
        "PT0.25S, 250 ms",
        "PT30S, 30 s",
        "PT60.5S, 60.5 s",
        "PT2M, 2 min",
        "P2D, 48 h",
        "-PT0.5S, -0.5 s"
    })
    void of_usesAReadableUnit(Duration time, String text) {
        assertThat(DurationText.of(time)).isEqualTo(text);
    }
}
