package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.access.AccessEndKind;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.BackfillDiff;
import io.meshkit.domain.replication.CopyHandlers;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.replication.RegionSteps;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackfillRequest;
import io.meshkit.v1.Command;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.FinishRegionRecoveryRequest;
import io.meshkit.v1.FollowPrimaryRequest;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.ListLostChangesRequest;
import io.meshkit.v1.ListLostChangesResponse;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.SettleLeasesRequest;
import io.meshkit.v1.StartReplicationRequest;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The state machines of several regions; a test plays their leaders and the links between them, step by step. */
public final class Mesh {
    public final TreeMap<String, Registry> regions = new TreeMap<>();
    /** Regions that hear no other, and are not heard. */
    public final TreeSet<String> away = new TreeSet<>();
    /** The sequence of each region's last backfill. */
    public final TreeMap<String, Long> backfilledTo = new TreeMap<>();

    private int requests;

    /** The first is the primary, the others follow it. */
    public Mesh(ReplicationScope scope, String... names) {
        this(scope, Mesh::quorum, names);
    }

    /** @param quorums gives the registry of each region */
    public Mesh(ReplicationScope scope, Function<String, Registry> quorums, String... names) {
        for (String name : names) {
            regions.put(name, quorums.apply(name));
        }
        accept(names[0], start(names[0]).setScope(scope).build());
        for (String name : List.of(names).subList(1, names.length)) {
            accept(name, add(names[0], name).build());
        }
        settle();
    }

    public static Registry quorum(String name) {
        Registry registry = new Registry().atNewestLevel();
        installKey(registry, name);
        registry.seedAccess();
        return registry;
    }

    /** Does what the first leader of a new or recovered quorum does. */
    public static void installKey(Registry registry, String name) {
        registry.apply(system(InstallQuorumKeyRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[32]))
                .setClusterId("q-" + name)
                .build()));
    }

    public static Region region(String name) {
        return Region.newBuilder()
                .setName(name)
                .setQuorumId("q-" + name)
                .setPrincipal("spiffe://" + name + "/link")
                .addNodes(NodeAddress.newBuilder()
                        .setNode("node-1")
                        .setHost(name + ".example")
                        .setGrpcPort(9441))
                .build();
    }

    public static StartReplicationRequest.Builder start(String name) {
        return StartReplicationRequest.newBuilder().setRegion(region(name));
    }

    /** Adds the region at the primary; returns what makes it follow. */
    public FollowPrimaryRequest.Builder add(String primary, String name) {
        Replication record = accept(
                        primary,
                        AddRegionRequest.newBuilder().setRegion(region(name)).build())
                .record("replication");
        return FollowPrimaryRequest.newBuilder().setReplication(record);
    }

    public static Command system(Message request) {
        return Commands.wrapAsSystem(request, "meshkit:replication");
    }

    /** Request ids are unique in the mesh, as those of real clients are. */
    public Registry.Answer mutate(String region, Message request) {
        Message identified = Commands.options(request).getRequestId().isEmpty()
                ? Registry.with(request, options -> options.setRequestId("m-" + ++requests))
                : request;
        return request instanceof SettleLeasesRequest
                ? regions.get(region).apply(system(identified))
                : regions.get(region).mutate(Registry.ROOT, identified);
    }

    public Registry.Answer accept(String region, Message request) {
        return accepted(mutate(region, request));
    }

    private static Registry.Answer accepted(Registry.Answer answer) {
        assertThat(answer.error()).isNull();
        return answer;
    }

    public PromoteRegionRequest.Builder promotion(String at, String target) {
        return PromoteRegionRequest.newBuilder()
                .setOptions(Make.TICKET)
                .setRegion(target)
                .addAllObserved(seenBy(at));
    }

    public Registry.Answer force(String region) {
        return mutate(region, promotion(region, region).setForce(true).build());
    }

    public Registry.Answer rejoin(String region) {
        return mutate(
                region,
                RejoinRegionRequest.newBuilder()
                        .setLostRecords(state(region).getLostRecords())
                        .setDiscardEndedAccess(
                                !AccessEndKind.ACCESS_END.all(store(region)).isEmpty())
                        .build());
    }

    public RegionState state(String region) {
        return RegionStates.storedStatus(store(region)).build();
    }

    public StoreView store(String region) {
        return regions.get(region).store;
    }

    List<RegionStatus> seenBy(String region) {
        return regions.keySet().stream()
                .filter(other -> !other.equals(region))
                .map(other -> {
                    RegionStatus.Builder status = RegionStatus.newBuilder().setRegion(other);
                    return (away.contains(region) || away.contains(other)
                                    ? status
                                    : status.setReachable(true).setState(state(other)))
                            .build();
                })
                .toList();
    }

    /** One step of the region's leader: a decision, one revision, or a backfill. False if it has nothing to do. */
    public boolean step(String region) {
        Registry registry = regions.get(region);
        RegionState own = state(region);
        List<RegionStatus> others = seenBy(region);
        Topology newest = Stream.concat(Stream.of(own), others.stream().map(RegionStatus::getState))
                .map(state -> new Topology(state.getReplication()))
                .max(Comparator.comparingLong(Topology::epoch))
                .orElseThrow();
        Message next = RegionSteps.nextCommand(own, newest, others, registry.nowMs);
        if (next != null) {
            accepted(registry.apply(system(next)));
            return true;
        }
        if (own.getRecovering() && RegionStates.hasConsistentCopy(own.getRole())) {
            accepted(registry.apply(system(FinishRegionRecoveryRequest.getDefaultInstance())));
            return true;
        }
        String source = RegionSteps.chooseSource(own, newest, others).orElse(null);
        if (source == null || state(source).getPosition().equals(own.getPosition())) {
            return false;
        }
        long from = RegionStates.resumeRevision(store(source), own.getPosition());
        if (from > 0) {
            accepted(registry.apply(change(source, from)));
        } else {
            backfill(region, source);
        }
        return true;
    }

    public void settle() {
        for (int round = 0; regions.keySet().stream().filter(this::step).count() > 0; round++) {
            assertThat(round).as("rounds until nothing is left to do").isLessThan(1_000);
        }
    }

    /** The revision as another region would apply it. */
    public Command change(String source, long revision) {
        AuditEntry entry = Journal.get(store(source), revision);
        WatchChange.Builder change = WatchChange.newBuilder()
                .setActor(entry.getActor())
                .setVerb(entry.getVerb())
                .setRequestId(entry.getRequestId())
                .setOrigin(entry.getOrigin());
        for (RecordChange each : entry.getChangesList()) {
            switch (filter(source).eventOf(each)) {
                case WATCH_EVENT_TYPE_PUT -> change.addEventsBuilder().setRecord(each.getAfter());
                case WATCH_EVENT_TYPE_DELETE -> change.addEventsBuilder().setPrevious(each.getBefore());
                default -> {}
            }
        }
        return CopyHandlers.replayCommand(change.build());
    }

    private void backfill(String region, String source) {
        Registry registry = regions.get(region);
        Replication record = state(source).getReplication();
        backfilledTo.put(region, state(source).getPosition().getSequence());
        BackfillRequest step =
                BackfillRequest.newBuilder().setBackfillId("b-" + ++requests).build();
        accepted(registry.apply(system(step.toBuilder().setBegin(record).build())));
        BackfillDiff diff = new BackfillDiff(
                RecordKinds.CATALOG, record.getScope(), records(source).iterator());
        for (var part = diff.next(registry.store); !part.isEmpty(); part = diff.next(registry.store)) {
            accepted(registry.apply(system(step.toBuilder().addAllRecords(part).build())));
        }
        accepted(registry.apply(system(step.toBuilder()
                .setEnd(RegionStates.origin(store(source)).orElseThrow())
                .build())));
    }

    /** Those that are replicated. */
    public List<RegistryRecord> records(String region) {
        List<RegistryRecord> all = new ArrayList<>();
        InitialState.Piece piece = new InitialState.Piece(List.of(), new byte[0], true);
        while (piece.hasMore()) {
            piece = InitialState.read(store(region), filter(region), piece.lastKey());
            all.addAll(piece.records());
        }
        return all;
    }

    public List<AuditEntry> lost(String region) {
        return regions.get(region)
                .query(ListLostChangesRequest.getDefaultInstance(), ListLostChangesResponse.class)
                .getEntriesList();
    }

    public void compact(String region) {
        accepted(regions.get(region)
                .apply(system(CompactJournalRequest.newBuilder()
                        .setKeepFromRevision(Long.MAX_VALUE)
                        .build())));
    }

    private WatchFilter filter(String region) {
        return WatchFilter.of(
                WatchRequest.newBuilder()
                        .setReplicated(state(region).getReplication().getScope())
                        .build(),
                new Check());
    }
}
