package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import org.junit.jupiter.api.Test;

class ReadHeapTest {
    @Test
    void largeReads_shareTheLimit_andSmallOnesAlwaysSucceed() {
        try (ReadHeap large = new ReadHeap();
                ReadHeap other = new ReadHeap()) {
            large.hold(ReadHeap.BYTES_MAX);
            other.hold(1_000);

            assertRefused(other, ErrorCode.OVERLOADED);
            assertRefused(large, ErrorCode.LIMIT_EXCEEDED);
        }
        try (ReadHeap later = new ReadHeap()) {
            later.hold(ReadHeap.BYTES_MAX);
        }
    }

    private static void assertRefused(ReadHeap read, ErrorCode code) {
        assertThatThrownBy(() -> read.hold(ReadHeap.BYTES_MAX / 2))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
