package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicRevisionsTest {
    private final TopicRevisions touched = new TopicRevisions();

    private void shard(long revision, String name) {
        touched.recordTopics(new FeedItem(AuditEntry.newBuilder()
                .setRevision(revision)
                .addChanges(RecordChange.newBuilder().setKind("shard").setName(name))
                .build()));
    }

    @Test
    void last_isTheNewestRevisionAboutAnyOfTheTopics() {
        shard(1, "a/1");
        shard(2, "b/1");
        shard(3, "b/2");
        assertThat(touched.lastChanged(List.of("shard/a"))).isEqualTo(1);
        assertThat(touched.lastChanged(List.of("shard=b/1"))).isEqualTo(2);
        assertThat(touched.lastChanged(List.of("shard/a", "shard/b"))).isEqualTo(3);
        assertThat(touched.lastChanged(List.of("shard"))).isEqualTo(3);
        assertThat(touched.lastChanged(List.of("peer"))).isZero();
        assertThat(touched.lastChanged(List.of())).isZero();
    }

    @Test
    void last_ofWhatWasForgotten_isWhereItWasForgotten() {
        shard(1, "a/1");
        touched.forget(7);
        assertThat(touched.lastChanged(List.of("shard/a"))).isEqualTo(7);
        assertThat(touched.lastChanged(List.of("shard/never"))).isEqualTo(7);
        shard(8, "b/1");
        assertThat(touched.lastChanged(List.of("shard/a"))).isEqualTo(7);
    }

    @Test
    void topicsThatShareASlot_neverHideAChange() {
        for (int i = 1; i <= TopicRevisions.SLOTS + 1; i++) {
            shard(i, "n/" + i);
        }

        assertThat(IntStream.rangeClosed(1, TopicRevisions.SLOTS + 1))
                .allMatch(i -> touched.lastChanged(List.of("shard=n/" + i)) >= i);
    }
}
