package io.omnirelay.transport.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FreeNumbersTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0",
                "-0",
                "8080",
                "1e3",
                "1.10",
                "-2.5E-3",
                "9007199254740992",
                "9007199254740994",
                "1234567890123456800",
                "0.10000000000000001",
                "0.1000000000000000055511151231257827021181583404541015625",
                "1e300",
                "0e999999999"
            })
    void kept(String text) {
        assertThat(FreeNumbers.parse(text)).isEqualTo(Double.parseDouble(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"9007199254740993", "1234567890123456789", "12345678901234567890", "3.14159265358979323846"})
    void changedByADouble_isRefused(String text) {
        assertThatThrownBy(() -> FreeNumbers.parse(text)).hasMessageContaining("put it in quotes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e999", "-1e309"})
    void beyondADouble_isRefused(String text) {
        assertThatThrownBy(() -> FreeNumbers.parse(text)).hasMessageContaining("range");
    }

    @Property(seed = "7")
    void everyDouble_isKeptAsItIsPrinted(@ForAll double number) {
        assertThat(FreeNumbers.parse(Double.toString(number))).isEqualTo(number);
    }
}
