package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.testing.Await;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.transport.json.ProtoJson;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InitialStateCacheTest {
    private static final byte[] START = new byte[0];

    private final WatchFixture node = new WatchFixture(new WatchLimits(64, 1 << 20, 2, Duration.ofHours(1)));

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void sameFilter_sharesTheBytes_althoughOtherRecordsChange() {
        node.register("a", "gateway");
        RecordingSink first = synced("gateway");
        node.register("other", "worker");

        RecordingSink second = synced("gateway");

        assertThat(stateBytes(second)).isSameAs(stateBytes(first));
        assertThat(state(first).getRevision()).isEqualTo(1);
        assertThat(state(second).getRevision()).isEqualTo(2);
        assertThat(second.sent.get(1).json()).singleElement().isEqualTo(ProtoJson.print(state(second)));
        assertThat(second.received().getLast().getSynced().getRecords()).isEqualTo(1);
        assertThat(peers(synced("worker"))).containsExactly("other");
    }

    @Test
    void changeThatMatches_isInTheNextWatchersState() {
        node.register("a", "gateway");
        assertThat(peers(synced("gateway"))).containsExactly("a");

        node.register("b", "gateway");
        assertThat(peers(synced("gateway"))).containsExactly("a", "b");

        node.mutate(DeregisterPeerRequest.newBuilder().setId("a").build());
        assertThat(peers(synced("gateway"))).containsExactly("b");
    }

    @Test
    void stalledWatcher_getsTheStateOfItsOwnRevision_andLeavesItToNoLaterWatcher() {
        node.register("a", "gateway");
        RecordingSink stalled = new RecordingSink();
        stalled.ready = false;
        node.watch(request("gateway"), stalled);
        node.register("b", "gateway");
        assertThat(peers(synced("gateway"))).containsExactly("a", "b");

        stalled.ready = true;
        Await.until(() -> stalled.reached() == 2);

        assertThat(peers(stalled)).containsExactly("a");
        assertThat(stalled.revisions()).containsExactly(2L);
        assertThat(peers(synced("gateway"))).containsExactly("a", "b");
    }

    @Test
    void revisionThatTheFeedHasNotSeen_mayHaveChangedAnything() {
        InitialStateCache shared = new InitialStateCache(node.hub.feed(), 1 << 20);
        shared.put(filter("gateway"), START, 0, piece(10));

        assertThat(shared.get(filter("gateway"), START, 0)).isNotNull();
        assertThat(shared.get(filter("gateway"), START, 1)).isNull();
    }

    @Test
    void beyondTheLimit_theLeastRecentlyUsedPieceIsDropped() {
        InitialStateCache shared = new InitialStateCache(node.hub.feed(), 25_000);
        shared.put(filter("a"), START, 0, piece(10_000));
        shared.put(filter("a"), START, 0, piece(10_000));
        shared.put(filter("b"), START, 0, piece(10_000));
        assertThat(shared.get(filter("a"), START, 0)).isNotNull();

        shared.put(filter("c"), START, 0, piece(10_000));

        assertThat(List.of("a", "b", "c"))
                .filteredOn(role -> shared.get(filter(role), START, 0) != null)
                .containsExactly("a", "c");
    }

    private static WatchPeersRequest request(String role) {
        return WatchPeersRequest.newBuilder().setRole(role).build();
    }

    private static WatchFilter filter(String role) {
        return WatchFilter.of(request(role), new Check());
    }

    private static InitialStatePage piece(int bytes) {
        RegistryRecord record = RegistryRecord.newBuilder()
                .setPeer(Peer.newBuilder().setId("x".repeat(bytes)))
                .build();
        return new InitialStatePage(new InitialState.Piece(List.of(record), START, false));
    }

    private RecordingSink synced(String role) {
        RecordingSink sink = node.watch(request(role));
        Await.until(sink::hasSynced);
        return sink;
    }

    private static WatchResponse state(RecordingSink sink) {
        return sink.received().get(1);
    }

    private static byte[] stateBytes(RecordingSink sink) {
        return sink.sent.get(1).protobuf().getLast();
    }

    private static List<String> peers(RecordingSink sink) {
        return state(sink).getState().getRecordsList().stream()
                .map(record -> record.getPeer().getId())
                .toList();
    }
}
