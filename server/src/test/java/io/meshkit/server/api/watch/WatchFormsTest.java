package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchStart;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The options that make a watch cheaper change how its changes travel, and nothing else. */
class WatchFormsTest {
    private final WatchFixture node = new WatchFixture(new WatchLimits(64, 1 << 20, 2, Duration.ofHours(1)));

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void batched_fromStoreAndFeed_isTheSameInFewMessages() {
        for (int i = 0; i < 400; i++) {
            node.register("peer-" + i, "gateway");
        }

        RecordingSink single = history(WatchOptions.newBuilder());
        RecordingSink batched = history(WatchOptions.newBuilder().setBatched(true));

        assertThat(batched.changes()).hasSize(400).isEqualTo(single.changes());
        assertThat(batched.received().getLast().hasSynced()).isTrue();
        assertThat(single.sent).hasSize(402);
        assertThat(batched.sent)
                .hasSizeBetween(3, 10)
                .allMatch(message -> message.bytes() < BatchingSink.BYTES_MAX * 1.05);
        assertThat(batched.sent.getLast().eventId()).isEqualTo(single.token());
        assertThat(new String(batched.sent.get(1).json().getFirst(), StandardCharsets.UTF_8))
                .contains("\"earlier\":{\"messages\":[", "peer-0");
    }

    @Test
    void batched_loneChange_waitsForNoOther() {
        RecordingSink sink = node.watch(WatchRequest.newBuilder()
                .setWatch(WatchOptions.newBuilder().setBatched(true))
                .build());
        Await.until(sink::hasSynced);

        node.register("a", "gateway");

        Await.until(() -> sink.changes().size() == 1);
    }

    @Test
    void omitPrevious_keepsThatOfDeletes_andThatOfOtherWatchers() {
        node.register("a", "gateway");
        node.mutate(LabelPeerRequest.newBuilder().setId("a").putSet("x", "1").build());
        node.mutate(DeregisterPeerRequest.newBuilder().setId("a").build());

        for (boolean omit : new boolean[] {true, false, true}) {
            assertThat(history(WatchOptions.newBuilder().setOmitPrevious(omit)).changes())
                    .map(message -> message.getChange().getEvents(0).hasPrevious())
                    .containsExactly(false, !omit, true);
        }
    }

    private RecordingSink history(WatchOptions.Builder options) {
        options.setStart(WatchStart.WATCH_START_REVISION).setFromRevision(1).setUntilSynced(true);
        RecordingSink sink =
                node.watch(WatchPeersRequest.newBuilder().setWatch(options).build());
        Await.until(() -> sink.completed);
        return sink;
    }
}
