package io.omnirelay.transport.internal.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class ParsedSizeTest {
    private static final ByteString EMPTY_VALUES = ListValue.newBuilder()
            .addAllValues(Collections.nCopies(1_000, Value.getDefaultInstance()))
            .build()
            .toByteString();

    @Test
    void protobuf_countsObjects_alsoUnknownOnes_andThoseBeforeAnError() {
        ByteString truncated = EMPTY_VALUES.substring(0, EMPTY_VALUES.size() - 1);

        assertThat(ParsedSize.ofProtobuf(EMPTY_VALUES, ListValue.getDescriptor()))
                .isGreaterThan(32_000);
        assertThat(ParsedSize.ofProtobuf(EMPTY_VALUES, Empty.getDescriptor())).isGreaterThan(32_000);
        assertThat(ParsedSize.ofProtobuf(truncated, ListValue.getDescriptor())).isGreaterThan(32_000);
    }

    @Test
    void text_addsLittle_whateverItContains() {
        Value text = Value.newBuilder().setStringValueBytes(EMPTY_VALUES).build();

        assertThat(ParsedSize.ofProtobuf(text.toByteString(), Value.getDescriptor()))
                .isLessThan(200);
        assertThat(ParsedSize.ofJson(("[\"\\\"" + "{},".repeat(1_000) + "\"]").getBytes(UTF_8)))
                .isLessThan(200);
        assertThat(ParsedSize.ofJson(("[\"\\\\\"," + "{},".repeat(1_000) + "0]").getBytes(UTF_8)))
                .isGreaterThan(32_000);
    }
}
