package io.omnirelay.transport.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InvalidTimesTest {
    @ParameterizedTest
    @CsvSource({
        "1798000000000, 0, 9999-12-31T23:59:59Z, 315576000000s",
        "9223372036854775807, 2147483647, 9999-12-31T23:59:59Z, 315576000000s",
        "-9223372036854775808, -2147483648, 0001-01-01T00:00:00Z, -315576000000s",
        "1, 1500000000, 1970-01-01T00:00:02.500Z, 2.500s",
        "1, -500000000, 1970-01-01T00:00:00.500Z, 0.500s",
        "-2, 1500000000, 1969-12-31T23:59:59.500Z, -0.500s"
    })
    void print_invalidTime_givesTheNearestValidOne(long seconds, int nanos, String timestamp, String duration) {
        Timestamp time =
                Timestamp.newBuilder().setSeconds(seconds).setNanos(nanos).build();
        Duration length =
                Duration.newBuilder().setSeconds(seconds).setNanos(nanos).build();

        assertThat(ProtoJson.printToString(time, Defaults.OMIT)).isEqualTo('"' + timestamp + '"');
        assertThat(ProtoJson.printToString(length, Defaults.OMIT)).isEqualTo('"' + duration + '"');
    }
}
