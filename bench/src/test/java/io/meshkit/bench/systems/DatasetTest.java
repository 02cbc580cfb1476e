package io.meshkit.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

class DatasetTest {
    @Test
    void value_ofEveryKind_hasTheRequestedSize() {
        for (ValueKind kind : ValueKind.values()) {
            for (int size : new int[] {1, 17, Dataset.VALUE_BYTES_MAX}) {
                assertThat(Dataset.of("bench", 1, size, kind).value(12_345).getBytes(StandardCharsets.UTF_8))
                        .hasSize(size);
            }
        }
    }

    @Test
    void textValues_ofOneList_doNotRepeatAndCompressModerately() throws IOException {
        Dataset dataset = Dataset.of("bench", 1, 1024, ValueKind.TEXT);
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(compressed)) {
            for (int stamp = 0; stamp < Driver.LIST_RECORDS; stamp++) {
                out.write(dataset.value(stamp).getBytes(StandardCharsets.UTF_8));
            }
        }

        assertThat(1024.0 * Driver.LIST_RECORDS / compressed.size()).isBetween(3.0, 5.0);
        assertThat(IntStream.range(0, Driver.LIST_RECORDS)
                        .mapToObj(stamp -> dataset.value(stamp).substring(16)))
                .doesNotHaveDuplicates();
    }
}
