package io.meshkit.domain.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Mutations;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchShardsRequest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The past, made of the present and the journal, is what the past was. */
@SampledTries
class HistoricalViewProperties {
    private static final List<Table> SHOWN = List.of(Tables.RECORDS, Tables.INDEX, Tables.JOURNAL, Tables.HISTORY);

    private static final List<WatchFilter> FILTERS = Stream.<Message>of(
                    WatchRequest.getDefaultInstance(),
                    WatchPeersRequest.newBuilder().setId("a").build(),
                    WatchPeersRequest.newBuilder().setRole("gateway").build(),
                    WatchPeersRequest.newBuilder().setClusterId("eu").build(),
                    WatchPeersRequest.newBuilder().setLabelSelector("k=v").build(),
                    WatchPeersRequest.newBuilder()
                            .setRole("gateway")
                            .setLabelSelector("k=2")
                            .build(),
                    WatchShardsRequest.newBuilder().setOwnerNodeId("a").build())
            .map(request -> WatchFilter.of(request, new Check()))
            .toList();

    @Provide
    Arbitrary<List<Message>> mutations() {
        return Mutations.lists(40);
    }

    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void everyEarlierRevision_isShownAsItWas(
            @ForAll("mutations") List<Message> mutations, @ForAll boolean newestLevel) {
        TreeMap<Long, StoreSnapshot> seen = new TreeMap<>();
        try (Registry registry = new Registry()) {
            if (newestLevel) {
                registry.atNewestLevel();
            }
            seen.put(0L, registry.store.snapshot());
            for (Message mutation : mutations) {
                registry.nowMs += 1_000;
                registry.mutate(mutation);
                seen.computeIfAbsent(StateMeta.revision(registry.store), unused -> registry.store.snapshot());
            }
            seen.forEach((revision, then) -> {
                StoreView past = ((HistoricalView.Result.View)
                                HistoricalView.at(RecordKinds.CATALOG, registry.store, revision))
                        .view();
                assertThat(StateMeta.revision(past)).isEqualTo(revision);
                for (Table table : SHOWN) {
                    assertThat(rows(past, table, false)).as(table.name()).isEqualTo(rows(then, table, false));
                    assertThat(rows(past, table, true)).as(table.name()).isEqualTo(rows(then, table, true));
                }
            });
            assertThat(HistoricalView.at(RecordKinds.CATALOG, registry.store, seen.lastKey() + 1))
                    .isInstanceOf(HistoricalView.Result.Ahead.class);
            seen.values().forEach(StoreSnapshot::close);
        }
    }

    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void selectionAtEveryEarlierRevision_isWhatTheFilterSelectedThen(
            @ForAll("mutations") List<Message> mutations, @ForAll boolean newestLevel) {
        TreeMap<Long, List<List<RegistryRecord>>> selected = new TreeMap<>();
        try (Registry registry = new Registry()) {
            if (newestLevel) {
                registry.atNewestLevel();
            }
            for (Message mutation : mutations) {
                registry.mutate(mutation);
                selected.put(
                        StateMeta.revision(registry.store),
                        FILTERS.stream()
                                .map(filter -> records(registry.store, filter))
                                .toList());
            }
            selected.forEach((revision, then) -> assertThat(FILTERS)
                    .map(filter -> records(selectionAt(registry.store, revision, filter), filter))
                    .isEqualTo(then));
        }
    }

    /** Leaves as many revisions as possible in place. */
    private static StoreView selectionAt(StoreView view, long revision, WatchFilter filter) {
        LongPredicate concerns = later -> Journal.get(view, later).getChangesList().stream()
                .anyMatch(change -> filter.eventOf(change) != WatchEventType.WATCH_EVENT_TYPE_UNSPECIFIED);
        return ((HistoricalView.Result.View) HistoricalView.selectionAt(RecordKinds.CATALOG, view, revision, concerns))
                .view();
    }

    private static List<RegistryRecord> records(StoreView view, WatchFilter filter) {
        return InitialState.read(view, filter, Keys.EMPTY).records();
    }

    private static List<String> rows(StoreView view, Table table, boolean descending) {
        List<String> rows = new ArrayList<>();
        HexFormat hex = HexFormat.of();
        try (Cursor cursor =
                descending ? view.scanDescending(table, Keys.EMPTY, null) : view.scan(table, Keys.EMPTY, null)) {
            while (cursor.next()) {
                rows.add(hex.formatHex(cursor.key()) + "=" + hex.formatHex(cursor.value()));
            }
        }
        return rows;
    }
}
