package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchersTest {
    private static final RecordMeta LABELS = RecordMeta.newBuilder()
            .putLabels("env", "prod")
            .putLabels("service", "s7")
            .build();

    private final WatchFixture node = new WatchFixture(new WatchLimits(64, 1 << 20, 2, Duration.ofHours(1)));

    /** The hub finds the topics of changes only while someone watches. */
    @BeforeEach
    void countAWatcher() {
        var unused = node.hub.admit();
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** Of a hundred watchers, only one matches the last change. One more may be found by each topic that all share. */
    private void assertFewAreVisited(Function<String, Message> withSelector) {
        Watchers watchers = new Watchers();
        List<Watcher> all = IntStream.range(0, 100)
                .mapToObj(i -> node.open(withSelector.apply("env=prod,service=s" + i), new RecordingSink()))
                .toList();
        all.forEach(watchers::add);
        Set<String> topics = new FeedItem(node.journal().getLast()).topics();

        assertThat(watchers.matching(topics)).contains(all.get(7)).hasSizeLessThanOrEqualTo(3);
        assertThat(all)
                .filteredOn(watcher -> !node.hub
                        .feed()
                        .hasNoMatchSince(node.revision(), watcher.filter().topics()))
                .containsExactly(all.get(7));
        all.forEach(watchers::remove);
        assertThat(watchers.matching(topics)).isEmpty();
    }

    @Test
    void changeOfAPeer_skipsWatchersThatShareOnlySomeConditions() {
        node.mutate(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId("p").setRole("worker").setMeta(LABELS))
                .build());

        assertFewAreVisited(labels -> WatchPeersRequest.newBuilder()
                .setRole("worker")
                .setLabelSelector(labels)
                .build());
        assertFewAreVisited(labels -> WatchRequest.newBuilder()
                .addKinds("peer")
                .setLabelSelector(labels)
                .build());
    }

    @Test
    void changeOfAShard_skipsWatchersThatShareOnlySomeConditions() {
        node.mutate(UpsertShardRequest.newBuilder()
                .setShard(Shard.newBuilder()
                        .setNamespace("orders")
                        .setShardId("1")
                        .setStrategyId("rendezvous")
                        .setMeta(LABELS))
                .build());

        assertFewAreVisited(labels -> WatchShardsRequest.newBuilder()
                .setNamespace("orders")
                .setLabelSelector(labels)
                .build());
        assertFewAreVisited(labels -> WatchRequest.newBuilder()
                .addKinds("shard")
                .setLabelSelector(labels)
                .build());
    }
}
