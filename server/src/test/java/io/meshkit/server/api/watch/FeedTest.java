package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeedTest {
    @Test
    void burst_isFreedAfterAQuietInterval() {
        Feed feed = new Feed(100, () -> Long.MAX_VALUE);
        for (int revision = 1; revision <= 10; revision++) {
            feed.add(AuditEntry.newBuilder().setRevision(revision).build(), Feed.QUIET_BYTES_MAX / 2, true);
        }

        feed.shrinkIfQuiet();
        assertThat(feed.size()).isEqualTo(10);
        feed.shrinkIfQuiet();
        assertThat(feed.size()).isEqualTo(2);
    }

    @Test
    void revisionWithoutWatchers_isNotSkippedByALaterWatch() {
        Feed feed = new Feed(100, () -> Long.MAX_VALUE);
        RecordChange change =
                RecordChange.newBuilder().setKind("config").setName("a").build();
        List<List<String>> topics = List.of(List.of("config"));

        feed.add(AuditEntry.newBuilder().setRevision(1).addChanges(change).build(), 1, false);
        feed.add(AuditEntry.newBuilder().setRevision(2).build(), 1, true);

        assertThat(feed.hasNoMatchSince(1, topics)).isFalse();
        assertThat(feed.hasNoMatchSince(2, topics)).isTrue();
        assertThat(feed.topics(0, 2)).contains("config");
    }
}
