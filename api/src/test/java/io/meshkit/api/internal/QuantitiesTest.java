package io.meshkit.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantitiesTest {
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
    void format_usesAReadableUnit(Duration time, String text) {
        assertThat(Quantities.format(time)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"0, 0s", "999, 999ms", "5400000, 1h 30m", "86400001, 1d 1ms", "-61000, -1m 1s"})
    void formatMs_isExact(long ms, String expected) {
        assertThat(Quantities.formatMs(ms)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1023, 1023 bytes", "1536, 1.5 KiB", "1048576, 1 MiB", "1048577, 1.1 MiB", "4294967296, 4 GiB"})
    void formatBytes_roundsUp(long bytes, String expected) {
        assertThat(Quantities.formatBytes(bytes)).isEqualTo(expected);
    }
}
