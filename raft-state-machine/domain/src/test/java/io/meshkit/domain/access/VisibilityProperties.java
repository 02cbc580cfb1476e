package io.meshkit.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.meshkit.domain.Make;
import io.meshkit.domain.Queries;
import io.meshkit.domain.Registry;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.ListConfigResponse;
import io.meshkit.v1.ListLeadershipsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** A limited read returns exactly the visible part of the whole result, and does not read the rest. */
class VisibilityProperties {
    private static final List<String> LIMITS = List.of(
            "namespaces: ['a', 'b']",
            "namespaces: 'ab' label_selector: 'tier=t1'",
            "configs: ['a*', 'b-1']",
            "configs: 'ab-*'",
            "locks: 'b*'",
            "peer_roles: ['a', 'ab']",
            "peer_roles: 'b' label_selector: 'tier=t0'",
            "clusters: 'ab'",
            "clusters: 'a' peer_roles: 'b'",
            "label_selector: 'tier=t2'",
            "label_selector: 'tier notin (t0,t1)'");

    private static final List<Message> LISTS = List.of(
            ListPeersRequest.getDefaultInstance(),
            ListPeersRequest.newBuilder().setClusterId("ab").build(),
            ListPeersRequest.newBuilder()
                    .setRole("a")
                    .setLabelSelector("tier=t1")
                    .build(),
            ListPeersRequest.newBuilder().setOrderBy("id desc").build(),
            ListShardsRequest.getDefaultInstance(),
            ListShardsRequest.newBuilder().setOwnerNodeId("a-0").build(),
            ListShardsRequest.newBuilder()
                    .setNamespace("ab")
                    .setLabelSelector("tier=t1")
                    .build(),
            ListConfigRequest.getDefaultInstance(),
            ListClustersRequest.getDefaultInstance(),
            ListServicesRequest.getDefaultInstance(),
            ListLeadershipsRequest.getDefaultInstance());

    private static final List<String> TEAMS = List.of("a", "ab", "b");

    /** It is only read. One team has more records than a range is read in at once. */
    private static final Registry REGISTRY = registry(List.of(4, 36, 4));

    @Provide
    Arbitrary<Visibility> visibilities() {
        return Arbitraries.of(LIMITS).list().ofMinSize(1).ofMaxSize(3).map(VisibilityProperties::visibility);
    }

    @Property(seed = "1", tries = 40)
    void pages_haveTheVisibleRecordsOfTheWholeList(
            @ForAll("visibilities") Visibility visibility, @ForAll @IntRange(min = 3, max = 50) int pageSize) {
        for (Message request : LISTS) {
            assertThat(list(REGISTRY.store, request, pageSize, visibility))
                    .as("%s {%s}", request.getClass().getSimpleName(), request)
                    .isEqualTo(list(REGISTRY.store, request, 500, null).stream()
                            .filter(record -> covers(visibility, record))
                            .toList());
        }
    }

    @Property(seed = "2", tries = 30)
    void watch_startsWithTheVisibleRecords_andIsOfferedTheirChanges(@ForAll("visibilities") Visibility visibility) {
        WatchFilter all = WatchFilter.of(WatchRequest.getDefaultInstance(), new Check());
        WatchFilter limited = all.limitedTo(visibility);

        assertThat(InitialState.read(REGISTRY.store, limited, new byte[0]).records())
                .isEqualTo(InitialState.read(REGISTRY.store, all, new byte[0]).records().stream()
                        .filter(record -> covers(visibility, record))
                        .toList());
        assertThat(audit(REGISTRY.store, false, null).stream().flatMap(entry -> entry.getChangesList().stream()))
                .filteredOn(change -> covers(visibility, change.getAfter()))
                .allMatch(change -> limited.mayMatch(Set.copyOf(WatchTopics.of(change))));
    }

    @Property(seed = "3", tries = 20)
    void audit_hasTheChangesOfTheVisibleRecords(
            @ForAll("visibilities") Visibility visibility, @ForAll boolean descending) {
        List<Long> expected = audit(REGISTRY.store, descending, null).stream()
                .filter(entry ->
                        entry.getChangesList().stream().anyMatch(change -> covers(visibility, change.getAfter())))
                .map(AuditEntry::getRevision)
                .toList();

        assertThat(audit(REGISTRY.store, descending, visibility))
                .allMatch(entry -> entry.getHash().isEmpty())
                .map(AuditEntry::getRevision)
                .isEqualTo(expected);
        Message count = respond(REGISTRY.store, CountAuditRequest.getDefaultInstance(), visibility);
        assertThat(((CountAuditResponse) count).getEntries()).isEqualTo(expected.size());
    }

    @Example
    void rowsRead_doNotDependOnOtherTeams() {
        Visibility teamA = visibility(List.of("namespaces: 'a'", "configs: 'a-*'", "locks: 'a-*'", "peer_roles: 'a'"));
        try (Registry small = registry(List.of(4, 1, 1))) {
            assertThat(rowsRead(REGISTRY, teamA)).isEqualTo(rowsRead(small, teamA));
        }
    }

    @Example
    void laterPages_showTheFirstPagesRevision_andNeedTheSameRights() {
        Visibility teamA = visibility(List.of("configs: 'a-*'"));
        try (Registry registry = registry(List.of(3, 1, 1))) {
            ListConfigRequest.Builder request = ListConfigRequest.newBuilder();
            request.getPageBuilder().setSize(1);
            var first = (ListConfigResponse) respond(registry.store, request.build(), teamA);
            request.getPageBuilder().setSize(9).setCursor(first.getNextCursor());
            run(registry, "DeleteConfig name: 'a-2'");

            assertThat(((ListConfigResponse) respond(registry.store, request.build(), teamA)).getConfigsList())
                    .map(config -> config.getName())
                    .containsExactly("a-1", "a-2");
            for (Visibility other : new Visibility[] {null, visibility(List.of("configs: 'a*'"))}) {
                assertThat(Queries.execute(registry.store, request.build(), ReadMemory.UNLIMITED, other))
                        .isInstanceOf(QueryResult.Refused.class);
            }
        }
    }

    private static long rowsRead(Registry registry, Visibility visibility) {
        CountingView view = new CountingView(registry.store);
        LISTS.forEach(request -> list(view, request, 2, visibility));
        audit(view, true, visibility);
        WatchFilter watch = WatchFilter.of(WatchRequest.getDefaultInstance(), new Check());
        var unused = InitialState.read(view, watch.limitedTo(visibility), new byte[0]);
        return view.rows;
    }

    /** Creates a registry in which each team has that many records of each kind. */
    private static Registry registry(List<Integer> sizes) {
        Registry registry = Teams.registry(true);
        for (String team : TEAMS) {
            run(
                    registry,
                    "CreateCluster options {reason: 'r' change_ticket: 't'} cluster {id: '%s' region: 'eu' owners: 'o'}"
                            .formatted(team));
            run(registry, "PutService service {name: '%s' role: '%1$s'}".formatted(team));
        }
        for (String team : TEAMS) {
            IntStream.range(0, sizes.get(TEAMS.indexOf(team))).forEach(i -> {
                String name = team + "-" + i;
                String labels = "meta {labels {key: 'tier' value: 't%d'}}".formatted(i % 3);
                run(
                        registry,
                        "RegisterPeer peer {id: '%s' role: '%s' cluster_id: '%s' %s}"
                                .formatted(name, team, TEAMS.get(i % 2), labels));
                run(
                        registry,
                        "UpsertShard shard {namespace: '%s' shard_id: 's%d' owner_node_id: 'a-0' %s}"
                                .formatted(team, i, labels));
                run(registry, "PutConfig name: '%s' text {content: 'x'}".formatted(name));
                run(registry, "Campaign scope: '%s' candidate_id: 'c' ttl {seconds: 3600}".formatted(name));
            });
        }
        return registry;
    }

    private static void run(Registry registry, String request) {
        Teams.must(registry, Registry.ROOT, Make.request(request));
    }

    private static Visibility visibility(List<String> limits) {
        List<Narrowing> narrowings = new ArrayList<>();
        for (String text : limits) {
            try {
                narrowings.add(Narrowing.fromBinding(TextFormat.parse(text, Binding.class)));
            } catch (TextFormat.ParseException e) {
                throw new AssertionError(text, e);
            }
        }
        return new Visibility(narrowings);
    }

    @SuppressWarnings("unchecked") // The kind is found by the record's type.
    private static boolean covers(Visibility visibility, Message message) {
        Message record = message instanceof RegistryRecord wrapped ? RecordKinds.unwrap(wrapped) : message;
        return RecordKinds.ALL.stream()
                .filter(kind -> kind.parser() == record.getParserForType())
                .anyMatch(kind -> visibility.covers((RecordKind<Message>) kind, record));
    }

    private static List<AuditEntry> audit(StoreView view, boolean descending, Visibility visibility) {
        return list(
                        view,
                        ListAuditRequest.newBuilder().setDescending(descending).build(),
                        25,
                        visibility)
                .stream()
                .map(AuditEntry.class::cast)
                .toList();
    }

    private static List<Message> list(StoreView view, Message request, int pageSize, Visibility visibility) {
        FieldDescriptor pageField = request.getDescriptorForType().findFieldByName("page");
        List<Message> records = new ArrayList<>();
        String cursor = "";
        do {
            PageRequest page =
                    PageRequest.newBuilder().setSize(pageSize).setCursor(cursor).build();
            Message response =
                    respond(view, request.toBuilder().setField(pageField, page).build(), visibility);
            var fields = response.getDescriptorForType();
            ((List<?>) response.getField(fields.findFieldByNumber(1))).forEach(record -> records.add((Message) record));
            cursor = (String) response.getField(fields.findFieldByName("next_cursor"));
        } while (!cursor.isEmpty());
        return records;
    }

    private static Message respond(StoreView view, Message request, Visibility visibility) {
        return ((QueryResult.Answered) Queries.execute(view, request, ReadMemory.UNLIMITED, visibility)).response();
    }

    private static final class CountingView implements StoreView {
        private final StoreView view;
        long rows;

        CountingView(StoreView view) {
            this.view = view;
        }

        @Override
        public byte[] get(Table table, byte[] key) {
            rows++;
            return view.get(table, key);
        }

        @Override
        public Cursor scan(Table table, byte[] from, byte[] to) {
            try (Cursor cursor = view.scan(table, from, to)) {
                while (cursor.next()) {
                    rows++;
                }
            }
            return view.scan(table, from, to);
        }

        @Override
        public Cursor scanDescending(Table table, byte[] from, byte[] to) {
            scan(table, from, to).close();
            return view.scanDescending(table, from, to);
        }
    }
}
