package io.meshkit.server.api.compat;

import static io.meshkit.server.api.compat.Make.change;
import static io.meshkit.server.api.compat.Make.delete;
import static io.meshkit.server.api.compat.Make.put;
import static io.meshkit.server.api.compat.Make.record;
import static io.meshkit.server.api.compat.Make.shard;
import static io.meshkit.server.api.compat.Make.state;
import static io.meshkit.server.api.compat.Make.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.WatchBookmark;
import io.meshkit.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardDiffStreamTest {
    private final ShardDiffStream feed = new ShardDiffStream();

    @Test
    void initialState_isSentWithPositionsThatDoNotClaimIt_untilItIsComplete() {
        List<ShardDiff> sent = new ArrayList<>();
        sent.addAll(feed.translate(state(record(shard("a", "n1", 1)), record(shard("b", "n1", 1)))));
        sent.addAll(feed.translate(state(record(shard("c", "n1", 1)))));
        assertThat(sent).extracting(ShardDiff::getPosition).containsExactly(0L, 0L);

        sent.addAll(feed.translate(synced(42)));

        assertThat(sent).extracting(ShardDiff::getPosition).containsExactly(0L, 0L, 42L);
        assertThat(sent).extracting(diff -> diff.getCurrent().getShardId()).containsExactly("a", "b", "c");
        assertThat(sent).noneMatch(ShardDiff::hasHistory);
    }

    @Test
    void synced_withoutAnyShard_reportsNothing() {
        assertThat(feed.translate(synced(42))).isEmpty();
    }

    @Test
    void bookmark_reportsNothing() {
        assertThat(feed.translate(WatchResponse.newBuilder()
                        .setRevision(9)
                        .setBookmark(WatchBookmark.getDefaultInstance())
                        .build()))
                .isEmpty();
    }

    @Test
    void change_saysWhoWhyAndWhoOwnedItBefore() {
        List<ShardDiff> sent = feed.translate(
                change(43, "AssignShard", put(record(shard("a", "n1", 1)), record(shard("a", "n2", 2)))));

        assertThat(sent).hasSize(1);
        ShardDiff diff = sent.getFirst();
        assertThat(diff.getPosition()).isEqualTo(43);
        assertThat(diff.getPrevious().getOwnerNodeId()).isEqualTo("n1");
        assertThat(diff.getCurrent().getOwnerNodeId()).isEqualTo("n2");
        assertThat(diff.getHistory().getActor()).isEqualTo("admin");
        assertThat(diff.getHistory().getPreviousOwnerNodeId()).isEqualTo("n1");
        assertThat(diff.getHistory().getVersion()).isEqualTo(2);
    }

    @Test
    void transaction_onlyItsLastDiffClaimsTheRevision() {
        List<ShardDiff> sent = feed.translate(change(
                43,
                "Transact",
                put(null, record(shard("a", "n1", 1))),
                delete(record(shard("b", "n1", 1))),
                put(null, record(shard("c", "n1", 1)))));

        assertThat(sent).extracting(ShardDiff::getPosition).containsExactly(42L, 42L, 43L);
        assertThat(sent.get(1).hasCurrent()).isFalse();
        assertThat(sent.get(1).getPrevious().getShardId()).isEqualTo("b");
    }

    @Test
    void resumable_neighboursOfSeveralRevisions_eachKeepsItsLast() {
        List<ShardDiff> diffs = List.of(diff(7), diff(7), diff(9), diff(9), diff(10));

        assertThat(ShardDiffStream.withResumablePositions(diffs))
                .extracting(ShardDiff::getPosition)
                .containsExactly(6L, 7L, 8L, 9L, 10L);
    }

    private static ShardDiff diff(long position) {
        return ShardDiff.newBuilder().setPosition(position).build();
    }
}
