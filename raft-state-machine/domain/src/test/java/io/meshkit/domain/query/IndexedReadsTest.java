package io.meshkit.domain.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.shards.ShardLabelIndex;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.IndexShardLabelsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchShardsRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads with a filter find what matches, and do not read the other records. */
class IndexedReadsTest {
    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    /** Forty peers in one tier, of which each ten have the same role and app. */
    private void registerPeers() {
        IntStream.range(10, 50).forEach(i -> registry.mutate(Make.register(peer(i, "s" + i / 10))));
    }

    private static Peer peer(int number, String service) {
        return Peer.newBuilder()
                .setId("p" + number)
                .setRole(service)
                .setMeta(RecordMeta.newBuilder().putLabels("a-tier", "web").putLabels("app", service))
                .build();
    }

    private static List<String> ids(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "p" + i).toList();
    }

    /** A read that parses the record fails from now on. */
    private void damage(byte[] key) {
        WriteBatch batch = new WriteBatch();
        batch.put(Tables.RECORDS, key, new byte[] {-1});
        registry.store.write(batch);
    }

    private ListPeersResponse list(ListPeersRequest.Builder request) {
        return registry.query(request.build(), ListPeersResponse.class);
    }

    private List<String> listed(ListPeersRequest.Builder request) {
        return list(request).getPeersList().stream().map(Peer::getId).toList();
    }

    private List<String> watched(Message request) {
        WatchFilter filter = WatchFilter.of(request, new Check());
        List<RegistryRecord> records = new ArrayList<>();
        InitialState.Piece piece = new InitialState.Piece(List.of(), new byte[0], true);
        while (piece.hasMore()) {
            piece = InitialState.read(registry.store, filter, piece.lastKey());
            records.addAll(piece.records());
        }
        return records.stream()
                .map(record -> record.hasPeer()
                        ? record.getPeer().getId()
                        : record.getShard().getShardId())
                .toList();
    }

    private void assertReadsOnlyServiceTwo() {
        damage(PeerKind.PEER.ref("p15").key());
        damage(PeerKind.PEER.ref("p45").key());
        List<String> two = ids(20, 30);
        assertThat(listed(ListPeersRequest.newBuilder().setRole("s2"))).isEqualTo(two);
        assertThat(listed(ListPeersRequest.newBuilder().setLabelSelector("a-tier=web,app in (s2)")))
                .isEqualTo(two);
        assertThat(watched(WatchPeersRequest.newBuilder().setRole("s2").build()))
                .isEqualTo(two);
        assertThat(watched(WatchPeersRequest.newBuilder()
                        .setLabelSelector("a-tier=web,app=s2")
                        .build()))
                .isEqualTo(two);
        assertThat(watched(WatchRequest.newBuilder()
                        .addKinds("peer")
                        .setLabelSelector("app=s2")
                        .build()))
                .isEqualTo(two);
        assertThat(watched(WatchPeersRequest.newBuilder().setId("p21").build())).containsExactly("p21");
        assertThat(registry.query(
                                ResolveServiceRequest.newBuilder().setName("s2").build(), ResolveServiceResponse.class)
                        .getEndpointsList())
                .extracting(ServiceEndpoint::getPeerId)
                .isEqualTo(two);
    }

    @Test
    void newQuorum_readsOnlyThePeersThatMatch() {
        registry.atNewestLevel();
        registerPeers();
        assertReadsOnlyServiceTwo();
    }

    @Test
    void upgradedQuorum_indexesItsPeers() {
        registerPeers();
        assertThat(listed(ListPeersRequest.newBuilder().setRole("s2"))).isEqualTo(ids(20, 30));
        registry.atNewestLevel();
        assertReadsOnlyServiceTwo();
    }

    @Test
    void storeThatIsRaisedOffline_indexesItsPeers() {
        registerPeers();
        registry.store.write(StateMeta.upgradeToNewestLevel(registry.store, "9.9"));
        assertReadsOnlyServiceTwo();
    }

    @Test
    void laterPages_showTheFirstPagesRevision_acrossAnUpgradeAndChanges() {
        registerPeers();
        ListPeersRequest.Builder request = ListPeersRequest.newBuilder().setRole("s2");
        String before =
                list(request.setPage(PageRequest.newBuilder().setSize(4))).getNextCursor();
        registry.atNewestLevel();
        String after = list(request).getNextCursor();
        registry.mutate(Make.updatePeer(peer(25, "s3"), "role", "meta.labels"));
        registry.mutate(Make.updatePeer(peer(35, "s2"), "role", "meta.labels"));

        for (String cursor : List.of(before, after)) {
            assertThat(listed(request.setPage(PageRequest.newBuilder().setCursor(cursor))))
                    .isEqualTo(ids(24, 30));
        }
        assertThat(listed(request.clearPage())).hasSize(10).contains("p35").doesNotContain("p25");
    }

    @Test
    void watchOfAnOwner_readsOnlyItsShards_inPieces() {
        registry.atNewestLevel();
        registry.mutate(Make.register("a"));
        registry.mutate(Make.register("b"));
        // Long ids fill more than one piece.
        List<String> ids =
                IntStream.range(1_000, 2_500).mapToObj(i -> i + "x".repeat(120)).toList();
        ids.forEach(id -> registry.mutate(Make.shard("orders", id, "a")));
        registry.mutate(Make.shard("orders", "other-owner", "b"));
        registry.mutate(Make.shard("payments", "other-namespace", "a"));
        damage(ShardKind.SHARD.ref("orders", "other-owner").key());
        damage(ShardKind.SHARD.ref("payments", "other-namespace").key());
        WatchShardsRequest request = WatchShardsRequest.newBuilder()
                .setNamespace("orders")
                .setOwnerNodeId("a")
                .setIncludeAwaitingClaim(true)
                .build();

        assertThat(InitialState.read(registry.store, WatchFilter.of(request, new Check()), new byte[0])
                        .hasMore())
                .isTrue();
        assertThat(watched(request)).isEqualTo(ids);
    }

    private void putShard(String namespace, int number, String table) {
        Shard.Builder shard = Make.shard(namespace, "p" + number, "").getShard().toBuilder();
        shard.getMetaBuilder().putLabels("a-tier", "hot").putLabels("table", table);
        assertThat(registry.mutate(
                                UpsertShardRequest.newBuilder().setShard(shard).build())
                        .error())
                .isNull();
    }

    private List<String> listed(ListShardsRequest.Builder request) {
        return registry.query(request.build(), ListShardsResponse.class).getShardsList().stream()
                .map(Shard::getShardId)
                .toList();
    }

    private void indexNextShards() {
        assertThat(registry.apply(Commands.wrapAsSystem(IndexShardLabelsRequest.getDefaultInstance(), "meshkit:upkeep"))
                        .error())
                .isNull();
    }

    private void assertShards(String namespace, String selector, List<String> expected) {
        assertThat(listed(ListShardsRequest.newBuilder().setNamespace(namespace).setLabelSelector(selector)))
                .isEqualTo(expected);
        assertThat(watched(WatchShardsRequest.newBuilder()
                        .setNamespace(namespace)
                        .setLabelSelector(selector)
                        .build()))
                .isEqualTo(expected);
        assertThat(watched(WatchRequest.newBuilder()
                        .addKinds("shard")
                        .setNamespace(namespace)
                        .setLabelSelector(selector)
                        .build()))
                .isEqualTo(expected);
    }

    @Test
    void shardsWithALabel_areFoundWithoutReadingOthers() {
        registry.atNewestLevel();
        IntStream.range(10, 90).forEach(i -> putShard(i < 25 ? "archive" : "orders", i, "t" + i / 10));
        putShard("orders", 29, "t3");
        damage(ShardKind.SHARD.ref("orders", "p29").key());
        assertShards("", "a-tier=hot,table=t2", ids(20, 29));

        damage(ShardKind.SHARD.ref("archive", "p20").key());
        assertShards("orders", "a-tier=hot,table=t2", ids(25, 29));
    }

    @Test
    void upgradedQuorum_indexesItsShardsInSteps_whileTheyAreReadAndChanged() {
        IntStream.range(1_000, 3_000).forEach(i -> putShard("orders", i, "t" + i % 995));
        registry.atNewestLevel();
        assertThat(ShardLabelIndex.needsStep(registry.store)).isTrue();
        assertShards("", "table=t7", List.of("p1002", "p1997", "p2992"));
        ListShardsRequest.Builder paged = ListShardsRequest.newBuilder()
                .setLabelSelector("table=t7")
                .setPage(PageRequest.newBuilder().setSize(1));
        String cursor = registry.query(paged.build(), ListShardsResponse.class).getNextCursor();

        putShard("orders", 1_002, "other");
        putShard("orders", 1_003, "t7");
        putShard("orders", 2_993, "t7");
        indexNextShards();

        assertThat(ShardLabelIndex.needsStep(registry.store)).isFalse();
        assertThat(listed(paged.setPage(PageRequest.newBuilder().setCursor(cursor))))
                .containsExactly("p1997", "p2992");
        assertThat(watched(WatchShardsRequest.newBuilder()
                        .setLabelSelector("a-tier=hot")
                        .build()))
                .isEqualTo(ids(1_000, 3_000));
        damage(ShardKind.SHARD.ref("orders", "p1002").key());
        assertShards("", "table=t7", List.of("p1003", "p1997", "p2992", "p2993"));
    }

    @Test
    void storeThatIsRaisedOffline_indexesItsShardsLater() {
        IntStream.range(10, 30).forEach(i -> putShard("orders", i, "t" + i / 10));
        registry.store.write(StateMeta.upgradeToNewestLevel(registry.store, "9.9"));
        assertShards("", "table=t2", ids(20, 30));

        indexNextShards();
        damage(ShardKind.SHARD.ref("orders", "p10").key());
        assertShards("", "table=t2", ids(20, 30));
    }

    @Test
    void change_isOfferedOnlyToWatchesOfItsFormerOrNewGroup() {
        registry.atNewestLevel();
        registerPeers();
        registry.mutate(Make.updatePeer(peer(25, "s3"), "role", "meta.labels"));
        RecordChange change = registry.journal.getLast().getChanges(0);

        for (String service : List.of("s1", "s2", "s3")) {
            for (WatchPeersRequest.Builder request : List.of(
                    WatchPeersRequest.newBuilder().setRole(service),
                    WatchPeersRequest.newBuilder().setLabelSelector("a-tier=web,app=" + service),
                    WatchPeersRequest.newBuilder().setLabelSelector("app=" + service))) {
                WatchFilter filter = WatchFilter.of(request.build(), new Check());
                assertThat(filter.mayMatch(new HashSet<>(WatchTopics.of(change))))
                        .as("%s", request)
                        .isEqualTo(filter.eventOf(change) != WatchEventType.WATCH_EVENT_TYPE_UNSPECIFIED)
                        .isEqualTo(!service.equals("s1"));
            }
        }
    }
}
