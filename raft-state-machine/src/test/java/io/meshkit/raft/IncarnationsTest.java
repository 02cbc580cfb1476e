package io.meshkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.identity.StartsFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncarnationsTest {
    @TempDir
    Path directory;

    @Test
    void starts_outlastTheProcessAndKeepTheLastOnes() throws Exception {
        assertThat(StartsFile.readHistory(directory)).isEqualTo(Incarnations.empty(0));
        Incarnations many = Incarnations.empty(7);
        for (long id = 1; id <= Incarnations.IDS_KEPT + 10; id++) {
            many = many.withStart(-id);
        }
        StartsFile.writeHistory(directory, many);
        Incarnations read = StartsFile.readHistory(directory);
        assertThat(read).isEqualTo(many);
        assertThat(read.ids()).hasSize(Incarnations.IDS_KEPT);
        assertThat(read.containsStart(read.count(), -read.count())).isTrue();
        assertThat(read.containsStart(read.count(), 5)).isFalse();
        // Too long ago to say.
        assertThat(read.containsStart(3, 5)).isTrue();
        assertThat(read.containsStart(read.count() + 1, 5)).isFalse();
        assertThat(List.of(read.removalIndex(), read.count())).containsExactly(7L, Incarnations.IDS_KEPT + 10L);
    }
}
