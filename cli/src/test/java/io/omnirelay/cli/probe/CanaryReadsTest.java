package io.omnirelay.cli.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Timestamps;
import io.meshkit.probes.Probe;
import io.meshkit.v1.RecordMeta;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class CanaryReadsTest {
    /** @param revisions local reads at a and b, then linearizable ones */
    private static Probe.Outcome of(long ageMs, Integer... revisions) {
        Iterator<Integer> next = List.of(revisions).iterator();
        return new CanaryReads(
                        List.of("a", "b"),
                        (node, level) -> RecordMeta.newBuilder()
                                .setModRevision(next.next())
                                .setUpdatedAt(Timestamps.fromMillis(System.currentTimeMillis() - ageMs))
                                .build(),
                        Duration.ofHours(1))
                .run();
    }

    @Test
    void onlyALinearizableRead_mustNotGoBack() {
        assertThat(of(0, 7, 5, 7, 8).ok()).isTrue();
        assertThat(of(0, 7, 5, 8, 7).message()).isEqualTo("not linearizable: b shows revision 7 after 8 was read");
        assertThat(of(0, 5, 7, 6, 7).ok()).isFalse();
    }

    @Test
    void canaryThatNobodyWrites_provesNothing() {
        assertThat(of(7_200_000, 7, 7, 7, 7).ok()).isFalse();
    }
}
