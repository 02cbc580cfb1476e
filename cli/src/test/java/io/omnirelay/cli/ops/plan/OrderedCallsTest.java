package io.omnirelay.cli.ops.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Shard;
import org.junit.jupiter.api.Test;

class OrderedCallsTest {
    @Test
    void limit_fallsAsRecordsGrow() {
        assertThat(OrderedCalls.limit(shardOf(1_000), 256)).isEqualTo(256);
        assertThat(OrderedCalls.limit(shardOf(500_000), 256)).isEqualTo(4);
        assertThat(OrderedCalls.limit(shardOf(3_000_000), 256)).isOne();
    }

    private static Shard shardOf(int bytes) {
        return Shard.newBuilder()
                .setMeta(RecordMeta.newBuilder().putAnnotations("a", "x".repeat(bytes)))
                .build();
    }
}
