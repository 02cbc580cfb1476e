package io.meshkit.domain.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Queries;
import io.meshkit.domain.Registry;
import io.meshkit.domain.budget.MeteredView;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.JournalSummaries;
import io.meshkit.storage.Cursor;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AuditOutcome;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.ListRebalanceStatusResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RecordDenialsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No read costs the product of two collections, and no filter reads the whole history. */
@Slow
class ReadCostTest {
    private static final int BLOCK = JournalSummaries.BLOCK_REVISIONS;

    private final Registry registry = new Registry().atLevel(FeatureLevel.OLDEST_SERVED);
    private final Map<ByteString, Object> kept = new HashMap<>();
    private long readBytes;

    private final ReadMemory memory = new ReadMemory() {
        @Override
        public void hold(long bytes) {}

        @Override
        public @Nullable Object recall(ByteString list) {
            return kept.get(list);
        }

        @Override
        public void keep(ByteString list, Object value, long bytes) {
            kept.put(list, value);
        }
    };

    @AfterEach
    void close() {
        registry.close();
    }

    private void mutateMany(int count, IntFunction<Message> request) {
        for (int i = 0; i < count; i++) {
            assertThat(registry.mutate(request.apply(i)).error()).isNull();
        }
    }

    private Message read(Message request) {
        MeteredView view = new MeteredView(registry.store, bytes -> readBytes += bytes);
        return ((QueryResult.Answered) Queries.execute(view, request, memory, null)).response();
    }

    private long cost(Runnable reads) {
        readBytes = 0;
        reads.run();
        return readBytes;
    }

    private void registerPeers(String role, int count) {
        mutateMany(
                count,
                i -> Make.register(
                        Peer.newBuilder().setId(role + "-" + i).setRole(role).build()));
    }

    private List<RebalanceStatus> statuses(String namespace) {
        return ((ListRebalanceStatusResponse) read(ListRebalanceStatusRequest.newBuilder()
                        .setNamespace(namespace)
                        .build()))
                .getStatusesList();
    }

    @Test
    void rebalanceStatus_readsNoPeerOfAnotherRole() {
        registerPeers("store", 2);
        mutateMany(20, i -> Make.shard("ns-" + i, "s", "store-0"));
        long before = cost(() -> statuses("")) + cost(() -> statuses("ns-1"));

        registerPeers("web", 200);

        assertThat(cost(() -> statuses("")) + cost(() -> statuses("ns-1"))).isLessThan(before + before / 20);
    }

    @Test
    void statusOfAllNamespaces_readsASharedPoolOnce_andAgreesWithThatOfEach() {
        registerPeers("store", 400);
        mutateMany(60, i -> Make.shard("ns-" + i / 3, "s" + i, "store-" + (399 - i / 2)));

        assertThat(cost(() -> statuses(""))).isLessThan(20 * cost(() -> statuses("ns-0")) / 3);
        for (RebalanceStatus listed : statuses("")) {
            RebalanceStatus alone = statuses(listed.getNamespace()).getFirst();
            assertThat(alone.getLoadsCount()).isEqualTo(400);
            assertThat(listed)
                    .isEqualTo(alone.toBuilder()
                            .clearLoads()
                            .addAllLoads(alone.getLoadsList().stream()
                                    .filter(load -> load.getCurrentShards() > 0)
                                    .toList())
                            .build());
        }
    }

    @Test
    void statusOfVeryManyNamespaces_doesNotRepeatASmallPoolForEach() {
        registerPeers("store", 1);
        mutateMany(1_001, i -> Make.shard("ns-" + i, "s", "store-0"));
        long before = cost(() -> statuses(""));

        mutateMany(
                39,
                i -> Make.register(
                        Peer.newBuilder().setId("more-" + i).setRole("store").build()));

        assertThat(cost(() -> statuses(""))).isLessThan(before + before / 10);
        RebalanceStatus listed = statuses("").getFirst();
        RebalanceStatus alone = statuses(listed.getNamespace()).getFirst();
        assertThat(listed.getImbalancePercent()).isEqualTo(alone.getImbalancePercent());
        assertThat(listed.getLoadsList()).containsExactly(alone.getLoadsList().getLast());
    }

    private List<String> listShards(String orderBy) {
        List<String> ids = new ArrayList<>();
        ListShardsRequest.Builder request = ListShardsRequest.newBuilder().setOrderBy(orderBy);
        request.getPageBuilder().setSize(10);
        do {
            ListShardsResponse page = (ListShardsResponse) read(request.build());
            page.getShardsList().forEach(shard -> ids.add(shard.getShardId()));
            request.getPageBuilder().setCursor(page.getNextCursor());
        } while (!request.getPage().getCursor().isEmpty());
        return ids;
    }

    @Test
    void sortedList_isNotScannedForEachPage_andShowsLaterChangesOnlyInANewList() {
        mutateMany(400, i -> Make.shard("n", "s" + (1000 + i), ""));
        List<String> newestFirst =
                IntStream.range(0, 400).mapToObj(i -> "s" + (1399 - i)).toList();

        assertThat(cost(() -> assertThat(listShards("modRevision desc")).isEqualTo(newestFirst)))
                .isLessThan(4 * cost(() -> listShards("")));

        registry.mutate(Make.shard("n", "new", ""));
        assertThat(listShards("modRevision desc"))
                .hasSize(401)
                .startsWith("new")
                .endsWith("s1001", "s1000");
    }

    @Test
    void sortedKeys_leaveNoGapWhereALongKeyWasDropped() {
        SortedKeys.Collector collector = new SortedKeys.Collector(new byte[0], 1, 200);
        byte[] longKey = new byte[300];
        longKey[0] = 2;
        for (byte[] key : List.of(new byte[] {1}, longKey, new byte[] {3})) {
            collector.add(key, key);
        }
        SortedKeys keys = collector.finish();

        assertThat(keys.rowKeysAfter(new byte[0], 1)).containsExactly(new byte[] {1});
        assertThat(keys.rowKeysAfter(new byte[] {1}, 1)).isNull();
    }

    private List<Long> revisions(ListAuditRequest.Builder filter, boolean descending) {
        ListAuditRequest.Builder request = filter.clone().setDescending(descending);
        request.getPageBuilder().setSize(2);
        List<Long> revisions = new ArrayList<>();
        do {
            ListAuditResponse page = (ListAuditResponse) read(request.build());
            page.getEntriesList().forEach(entry -> revisions.add(entry.getRevision()));
            request.getPageBuilder().setCursor(page.getNextCursor());
        } while (!request.getPage().getCursor().isEmpty());
        return descending ? revisions.reversed() : revisions;
    }

    private void writeUpTo(long revision) {
        while (registry.journal.isEmpty() || registry.journal.getLast().getRevision() < revision) {
            registry.mutate(Make.shard("n", "s" + registry.journal.size(), ""));
        }
    }

    /** The level is raised in the middle of a block, so the first blocks have no summary. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void auditFilters_findEveryEntry_andSkipTheOtherBlocks(boolean descending) {
        List<Long> rare = List.of(BLOCK + 2L, BLOCK + 99L, 9L * BLOCK - 1, 9L * BLOCK, 20L * BLOCK + 1);
        for (long revision : rare) {
            writeUpTo(revision - 1);
            registry.mutate(
                    "bob", Registry.with(Make.register("p" + revision), options -> options.setChangeTicket("OPS-7")));
            registry.atNewestLevel();
        }
        long whole = cost(() -> read(ListAuditRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(BLOCK))
                        .build()))
                * 20;

        for (ListAuditRequest.Builder filter : List.of(
                ListAuditRequest.newBuilder().setActor("bob"),
                ListAuditRequest.newBuilder().setChangeTicket("OPS-7"),
                ListAuditRequest.newBuilder().setVerb("RegisterPeer"),
                ListAuditRequest.newBuilder().setKind("peer").setOutcome(AuditOutcome.AUDIT_OUTCOME_APPLIED))) {
            assertThat(cost(() -> assertThat(revisions(filter, descending)).isEqualTo(rare)))
                    .isLessThan(whole / 3);
        }
        ListAuditRequest.Builder part = ListAuditRequest.newBuilder()
                .setActor("bob")
                .setFromRevision(5L * BLOCK)
                .setToRevision(15L * BLOCK);
        assertThat(revisions(part, descending)).isEqualTo(rare.subList(2, 4));
    }

    @Test
    void deniedCall_isFoundByItsActor_andCompactionRemovesSummaries() {
        registry.atNewestLevel();
        writeUpTo(BLOCK + 5);
        registry.apply(Commands.wrapAsSystem(
                RecordDenialsRequest.newBuilder()
                        .addAttempts(DeniedAttempt.newBuilder()
                                .setActor("eve")
                                .setVerb("CordonPeer")
                                .setCode("FORBIDDEN")
                                .setCount(1))
                        .build(),
                "meshkit:upkeep"));
        writeUpTo(3L * BLOCK + 5);
        ListAuditRequest.Builder denied = ListAuditRequest.newBuilder()
                .setActor("eve")
                .setVerb("CordonPeer")
                .setOutcome(AuditOutcome.AUDIT_OUTCOME_DENIED);
        assertThat(revisions(denied, false)).containsExactly(BLOCK + 6L);
        assertThat(summaryCount()).isEqualTo(3);

        compact(3L * BLOCK + 1);

        assertThat(summaryCount()).isOne();
    }

    private void compact(long keepFrom) {
        for (int i = 0; i < 2; i++) {
            registry.apply(Commands.wrapAsSystem(
                    CompactJournalRequest.newBuilder()
                            .setKeepFromRevision(keepFrom)
                            .build(),
                    "meshkit:upkeep"));
        }
    }

    private int summaryCount() {
        int count = 0;
        try (Cursor rows = registry.store.scan(
                JournalSummaries.rows().table(),
                JournalSummaries.rows().from(),
                JournalSummaries.rows().to())) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }
}
