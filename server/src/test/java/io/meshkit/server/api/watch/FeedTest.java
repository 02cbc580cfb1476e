package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.AuditEntry;
import org.junit.jupiter.api.Test;

class FeedTest {
    @Test
    void burst_isFreedAfterAQuietInterval() {
        Feed feed = new Feed(100, () -> Long.MAX_VALUE);
        for (int revision = 1; revision <= 10; revision++) {
            feed.add(AuditEntry.newBuilder().setRevision(revision).build(), Feed.QUIET_BYTES_MAX / 2);
        }

        feed.shrinkIfQuiet();
        assertThat(feed.size()).isEqualTo(10);
        feed.shrinkIfQuiet();
        assertThat(feed.size()).isEqualTo(2);
    }
}
