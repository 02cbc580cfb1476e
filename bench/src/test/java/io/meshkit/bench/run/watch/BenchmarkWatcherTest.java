package io.meshkit.bench.run.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchBookmark;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchSynced;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a watcher keeps of what it receives. */
class BenchmarkWatcherTest {
    private static WatchMessageSummary read(WatchResponse message) throws IOException {
        return WatchMessageSummary.read(CodedInputStream.newInstance(message.toByteArray()));
    }

    private static WatchResponse change(String reason) {
        return WatchResponse.newBuilder()
                .setResumeToken("AkNh")
                .setRevision(42)
                .setChange(WatchChange.newBuilder()
                        .setActor("bench")
                        .setVerb("UpsertShard")
                        .setReason(reason)
                        .setRequestId("r-1")
                        .addEvents(WatchEvent.newBuilder()
                                .setKind("shard")
                                .setRecord(RegistryRecord.newBuilder()
                                        .setShard(Shard.newBuilder().setShardId("s1")))))
                .build();
    }

    @Test
    void message_change_isReadWithItsStamp() throws IOException {
        WatchMessageSummary message = read(change("123456789"));

        assertThat(message.isChange()).isTrue();
        assertThat(message).isEqualTo(new WatchMessageSummary(6, 42, 123_456_789));
    }

    @Test
    void message_reasonOfSomebodyElse_isNoStamp() throws IOException {
        assertThat(read(change("disk errors")).sentNanos()).isZero();
        assertThat(read(change("")).sentNanos()).isZero();
    }

    @Test
    void message_others_areReported() throws IOException {
        WatchResponse.Builder message =
                WatchResponse.newBuilder().setRevision(7).setResumeToken("t");
        assertThat(read(message.setSynced(WatchSynced.newBuilder().setRecords(3))
                                .build())
                        .isSynced())
                .isTrue();
        WatchMessageSummary bookmark =
                read(message.setBookmark(WatchBookmark.newBuilder().setNodeRevision(9))
                        .build());
        assertThat(bookmark.isSynced() || bookmark.isChange()).isFalse();
        assertThat(bookmark.revision()).isEqualTo(7);
    }

    private static RevisionSequence reported(long... revisions) {
        RevisionSequence sequence = new RevisionSequence();
        for (long revision : revisions) {
            sequence.add(revision);
        }
        return sequence;
    }

    @Test
    void sequence_lostDoubledOrSwapped_isNotTheJournals() {
        List<Long> journal = List.of(3L, 4L, 7L, 9L);

        assertThat(reported(3, 4, 7, 9).matchesExactly(journal)).isTrue();
        assertThat(reported(3, 4, 9).matchesExactly(journal)).as("lost").isFalse();
        assertThat(reported(3, 4, 4, 7, 9).matchesExactly(journal))
                .as("doubled")
                .isFalse();
        assertThat(reported(3, 7, 4, 9).matchesExactly(journal)).as("swapped").isFalse();
        assertThat(reported(3, 4, 8, 9).matchesExactly(journal))
                .as("another one")
                .isFalse();
        assertThat(reported().matchesExactly(journal)).isFalse();
        assertThat(reported(3, 7, 4, 4).outOfOrderCount()).isEqualTo(2);
    }
}
