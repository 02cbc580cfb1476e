package io.meshkit.server.leader.config;

import static io.meshkit.domain.replication.ReplicationKind.REPLICATION;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.server.leader.releases.Moment;
import io.meshkit.server.leader.releases.Observations;
import io.meshkit.server.leader.releases.ReleaseRun;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Drives the running releases during one term of the leader. Everything that must survive a change of leader is in the
 * documents' records; a new leader only starts each wait again. One thread calls {@link #nextStep}.
 */
final class ReleaseDriver {
    private record Running(ReleaseRun run, RemoteReports remote) {}

    private final ReportStore reports;
    private final Supplier<Moment> clock;
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    /** The instances that are running have all reported by this time. */
    private final long completeAtMs;

    /** @param clock its monotonic time is that of the reports */
    ReleaseDriver(ReportStore reports, Supplier<Moment> clock) {
        this.reports = reports;
        this.clock = clock;
        this.completeAtMs = clock.get().monotonicMs() + ReportStore.INTERVAL_MS;
    }

    Optional<Message> nextStep(StoreView view, RemoteReports.Source regions) {
        List<String> names = ConfigKind.namesWithRelease(view);
        reports.setDocumentsWithRelease(Set.copyOf(names));
        List<String> decided =
                names.stream().filter(name -> isDecidedHere(view, name)).toList();
        running.keySet().retainAll(Set.copyOf(decided));
        for (String name : decided) {
            ConfigDocument record = Objects.requireNonNull(ConfigKind.find(view, name));
            ConfigRelease release = EncodedDocuments.releaseOf(record);
            Moment now = clock.get();
            Running state = running.compute(
                    name,
                    (_, known) -> known != null && known.run().isAbout(release)
                            ? known
                            : new Running(
                                    new ReleaseRun(name, release, now.monotonicMs()), new RemoteReports(regions)));
            ListReleaseReportsRequest request = ListReleaseReportsRequest.newBuilder()
                    .setName(name)
                    .setRelease(ConfigRelease.newBuilder()
                            .setPlan(ConfigReleases.planOf(release))
                            .setCandidate(release.getCandidate()))
                    .build();
            Optional<Message> command = state.run()
                    .next(
                            record.getMeta(),
                            release,
                            observe(view, request, state.remote(), now.monotonicMs()),
                            StateMeta.featureLevel(view) >= FeatureLevel.RELEASE_INSTANCES,
                            now);
            if (command.isPresent()) {
                return command;
            }
        }
        return Optional.empty();
    }

    private Observations observe(StoreView view, ListReleaseReportsRequest request, RemoteReports remote, long nowMs) {
        ListReleaseReportsResponse own = ownReports(view, request);
        RegionRow region = RegionStates.row(view);
        List<Observations.Report> all = new ArrayList<>(Observations.reportsOf(own, region.getName(), nowMs));
        String missing = own.getComplete() ? "" : "not all running instances may have reported to the leader yet";
        if (ConfigKind.CONFIG.isReplicated(region.getScope(), request.getName())) {
            for (String other : otherRegions(view)) {
                Observations theirs = remote.of(other, request, nowMs);
                all.addAll(theirs.reports());
                missing = missing.isEmpty() ? theirs.missing() : missing;
            }
        }
        return new Observations(all, missing);
    }

    /** Returns what this region's instances have reported. Thread-safe. */
    ListReleaseReportsResponse ownReports(StoreView view, ListReleaseReportsRequest request) {
        ReportStore.DocumentReports stored = reports.reportsFor(request.getName());
        long nowMs = clock.get().monotonicMs();
        return ListReleaseReportsResponse.newBuilder()
                .addAllReports(ReleaseReports.of(stored.reports(), request.getRelease(), view, nowMs))
                .addAllReports(ReleaseReports.of(stored.withdrawn(), request.getRelease(), view, nowMs))
                .setComplete(!stored.isIncomplete() && nowMs >= completeAtMs)
                .build();
    }

    static List<String> otherRegions(StoreView view) {
        Replication replication = REPLICATION.get(view, REPLICATION.ref());
        String ownRegion = RegionStates.row(view).getName();
        return replication == null || ownRegion.isEmpty()
                ? List.of()
                : replication.getRegionsList().stream()
                        .map(Region::getName)
                        .filter(name -> !name.equals(ownRegion))
                        .toList();
    }

    private static boolean isDecidedHere(StoreView view, String name) {
        RegionRow region = RegionStates.row(view);
        return region.getName().isEmpty()
                || region.getRole() == RegionRole.REGION_ROLE_PRIMARY
                || !ConfigKind.CONFIG.isReplicated(region.getScope(), name);
    }

    /** Returns a sentence that says what the release is waiting for, or an empty text if this region does not know. */
    String progress(String name) {
        Running state = running.get(name);
        return state == null ? "" : state.run().progress();
    }
}
