package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConditionsTest {
    @Test
    void parse_fractions_areRepeatedInTheArguments() {
        Conditions conditions = Conditions.parse("40ms", "0.25ms", "0.001%", "2.5Mbit");

        assertThat(conditions).isEqualTo(new Conditions(Duration.ofMillis(40), Duration.ofNanos(250_000), 0.001, 2.5));
        assertThat(conditions.arguments())
                .containsExactly("--rtt=40ms", "--sync=0.25ms", "--loss=0.001%", "--bandwidth=2.5Mbit");
    }

    @Test
    void parse_zeros_selectNoEmulation() {
        assertThat(Conditions.parse("0", "0ms", "0%", "0")).isEqualTo(Conditions.NONE);
        assertThat(Conditions.NONE.arguments()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "40,0,0,--rtt",
        "-1ms,0,0,--rtt",
        "0,1001ms,0,--sync",
        "0,'',0,--sync",
        "0,0,0.01,--loss",
        "0,0,21%,--loss"
    })
    void parse_invalidValue_namesTheOption(String rtt, String sync, String loss, String option) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Conditions.parse(rtt, sync, loss, "0"))
                .withMessageStartingWith(option + ": ");
    }
}
