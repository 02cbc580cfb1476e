package io.meshkit.bench.run.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Labeled;
import io.meshkit.v1.Shard;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkPlanTest {
    @Test
    void cells_areEachWorkAtEachLoad() {
        BenchmarkPlan plan = new BenchmarkPlan(
                List.of(BenchmarkWorkload.PUT, BenchmarkWorkload.LIST),
                List.of(1, 64),
                /* arrivals= */ List.of(),
                Duration.ZERO,
                Duration.ofSeconds(1),
                0,
                Duration.ZERO,
                2,
                10,
                1024,
                100);
        assertThat(plan.cells())
                .containsExactly(
                        new BenchmarkPlan.Cell(BenchmarkWorkload.PUT, 1),
                        new BenchmarkPlan.Cell(BenchmarkWorkload.PUT, 64),
                        new BenchmarkPlan.Cell(BenchmarkWorkload.LIST, 1),
                        new BenchmarkPlan.Cell(BenchmarkWorkload.LIST, 64));
    }

    @Test
    void work_everyLabelNamesItsWork() {
        for (BenchmarkWorkload work : BenchmarkWorkload.values()) {
            assertThat(Labeled.parse(BenchmarkWorkload.values(), work.label())).isEqualTo(work);
        }
        assertThatThrownBy(() -> Labeled.parse(BenchmarkWorkload.values(), "puts"))
                .hasMessageContaining("'puts' is not one of put, read-linearizable");
    }

    @Test
    void shard_valueHasTheWantedSizeAndFitsTheLimitsOfARecord() {
        for (int bytes : new int[] {1, 15, 16, 17, 1024, 4096, 4097, Dataset.VALUE_BYTES_MAX}) {
            Shard shard = Dataset.of("bench", 10, bytes).shard(3, 42);
            assertThat(shard.getMeta().getAnnotationsMap().values().stream()
                            .mapToInt(String::length)
                            .sum())
                    .isEqualTo(bytes);
            assertThat(shard.getMeta().getAnnotationsMap().values())
                    .allMatch(value -> value.length() <= 4096)
                    .hasSizeLessThanOrEqualTo(64);
        }
    }

    @Test
    void shard_nextStamp_isAnotherValue() {
        Dataset dataset = Dataset.of("bench", 10, 1024);
        assertThat(dataset.shard(3, 42)).isNotEqualTo(dataset.shard(3, 43)).isNotEqualTo(dataset.shard(3, 42 + 64));
        assertThat(dataset.shard(3, 42)).isEqualTo(dataset.shard(3, 42));
    }
}
