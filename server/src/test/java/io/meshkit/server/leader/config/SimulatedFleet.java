package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.releases.Moment;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.StartReplicationRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The real state machine, report stores and release decisions of one or two regions, with instances on a simulated clock. */
final class SimulatedFleet {
    static final String DOCUMENT = "app";
    static final String PRIMARY = "eu";
    static final String FOLLOWER = "us";
    static final long TICK_MS = 2_000;

    private record Leader(ReportStore reports, ReleaseDriver releases) {}

    final List<SimulatedInstance> instances = new ArrayList<>();
    long nowMs;

    /** While this is true, the follower neither answers the primary nor learns of its changes. */
    boolean isPartitioned;

    private final OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final RegistryStateMachine machine = new RegistryStateMachine();
    private final Map<String, Leader> leaders = new TreeMap<>();
    private ConfigDocument record = ConfigDocument.getDefaultInstance();
    private ConfigDocument followersRecord;
    private long index;
    private long processes;

    SimulatedFleet(int featureLevel, boolean hasFollower) {
        raiseLevel(featureLevel);
        apply(InstallQuorumKeyRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[32]))
                .setClusterId("q-" + PRIMARY)
                .build());
        apply(SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal("root").setRole("mesh.admin"))
                .build());
        elect(PRIMARY);
        if (hasFollower) {
            apply(StartReplicationRequest.newBuilder()
                    .setRegion(region(PRIMARY))
                    .build());
            apply(AddRegionRequest.newBuilder().setRegion(region(FOLLOWER)).build());
            elect(FOLLOWER);
        }
        apply(PutConfigRequest.newBuilder()
                .setName(DOCUMENT)
                .setText(ConfigText.newBuilder().setContent("old"))
                .build());
        followersRecord = record;
    }

    private static Region region(String name) {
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

    void raiseLevel(int level) {
        apply(RaiseFeatureLevelRequest.newBuilder().setLevel(level).build());
    }

    /** Replaces the region's leader by one that has no reports. */
    void elect(String region) {
        ReportStore reports = new ReportStore(64 << 20, () -> nowMs);
        leaders.put(region, new Leader(reports, new ReleaseDriver(reports, () -> new Moment(nowMs, nowMs))));
    }

    SimulatedInstance add(String region) {
        instances.add(new SimulatedInstance(this, "app-" + instances.size(), region));
        return instances.getLast();
    }

    long nextProcess() {
        return ++processes;
    }

    /** Returns the time after which the instance should report again. */
    long report(String region, ConfigReport report) {
        return leaders.get(region).reports().put("team", List.of(report), nowMs).intervalMs();
    }

    void registerPeer(String id) {
        apply(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(id))
                .setLeaseTtl(Times.duration(3_600_000))
                .setReplace(true)
                .build());
    }

    void takePeerDown(String id, DownReason reason) {
        apply(LeavePeerRequest.newBuilder()
                .setId(id)
                .setDown(PeerDown.newBuilder().setReason(reason))
                .build());
    }

    void begin(ConfigReleasePlan.Builder plan) {
        apply(ReleaseConfigRequest.newBuilder()
                .setName(DOCUMENT)
                .setText(ConfigText.newBuilder().setContent("new"))
                .setPlan(plan)
                .build());
    }

    ConfigRelease release() {
        return record.getRelease();
    }

    boolean hasEnded() {
        return record.hasRelease() && !ConfigReleases.isRunning(release());
    }

    String progress() {
        return leaders.get(PRIMARY).releases().progress(DOCUMENT);
    }

    List<SimulatedInstance> withCandidate() {
        return instances.stream().filter(SimulatedInstance::hasCandidate).toList();
    }

    /** Runs for this time, or until the release ends. */
    void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs && !hasEnded(); ) {
            tick();
        }
    }

    void tick() {
        nowMs += TICK_MS;
        instances.forEach(instance -> instance.tick(instance.region.equals(PRIMARY) ? record : followersRecord));
        if (leaders.containsKey(FOLLOWER) && !isPartitioned) {
            followersRecord = record;
            leaders.get(FOLLOWER).reports().setDocumentsWithRelease(Set.copyOf(ConfigKind.namesWithRelease(store)));
        }
        leaders.get(PRIMARY).releases().nextStep(store, this::askFollower).ifPresent(this::apply);
    }

    private CompletableFuture<ListReleaseReportsResponse> askFollower(
            String region, ListReleaseReportsRequest request) {
        return isPartitioned
                ? CompletableFuture.failedFuture(new IOException("no answer"))
                : CompletableFuture.completedFuture(
                        leaders.get(region).releases().ownReports(store, request));
    }

    private void apply(Message request) {
        Command command = RpcRule.of(request) == null
                ? Commands.wrapAsSystem(request, "meshkit:upkeep")
                : Commands.wrap(
                        request,
                        new Caller(
                                "root",
                                Credential.newBuilder().setMethod("test").build()));
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(nowMs)
                .addCommands(Commands.withRequestId(command, "r" + ++index))
                .build();
        Applied applied = machine.apply(store, entry, new LogPosition(1, index));
        assertThat(applied.outcomes().getFirst().getRejection().getMessage()).isEmpty();
        store.write(applied.batch());
        record = Objects.requireNonNullElse(ConfigKind.find(store, DOCUMENT), record);
    }
}
