package io.meshkit.server.leader.config;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Times;
import io.meshkit.internal.v1.ReadReportsRequest;
import io.meshkit.internal.v1.ReadReportsResponse;
import io.meshkit.internal.v1.ReadReportsResponse.Row;
import io.meshkit.internal.v1.StoreReportsRequest;
import io.meshkit.raft.Replica;
import io.meshkit.server.leader.config.ReportStore.StoredReport;
import io.meshkit.server.leader.releases.Moment;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigInstance;
import io.meshkit.v1.ConfigInstanceState;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigStatusResponse;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.ReportConfigResponse;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's side of config reports, in which application instances state which version of a config document
 * they have applied or rejected. It stores the reports, and summarizes them for {@code GetConfigStatus}. Reports exist
 * only in memory, so each term starts without any until the instances report again. Thread-safe.
 */
public final class LeaderReports {
    private static final long BYTES_MAX =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final long JITTER_MAX_MS = 5_000;

    private static final List<ConfigInstanceState> STATE_ORDER = List.of(
            ConfigInstanceState.CONFIG_INSTANCE_STATE_REJECTED,
            ConfigInstanceState.CONFIG_INSTANCE_STATE_NEEDS_RESTART,
            ConfigInstanceState.CONFIG_INSTANCE_STATE_OUTDATED,
            ConfigInstanceState.CONFIG_INSTANCE_STATE_CANDIDATE,
            ConfigInstanceState.CONFIG_INSTANCE_STATE_APPLIED);

    private record LeaderTerm(long number, long startMs, ReportStore store, ReleaseDriver releases) {}

    private final Replica replica;
    private final InstantSource clock;
    private final Counter droppedCounter;

    /** Null unless this node leads. Guarded by this. */
    private @Nullable LeaderTerm term;

    public LeaderReports(Replica replica, InstantSource clock, MetricRegistry metrics) {
        this.replica = replica;
        this.clock = clock;
        this.droppedCounter = metrics.counter("meshkit_config_reports_dropped_total");
        metrics.gauge("meshkit_config_reports_bytes", () -> () -> {
            LeaderTerm leaderTerm = currentTerm();
            return leaderTerm == null ? 0L : leaderTerm.store().bytes();
        });
        watchLeadership();
    }

    /**
     * Stores the reports, and returns when to report again.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader
     */
    public ReportConfigResponse store(StoreReportsRequest request) {
        ReportStore.Outcome outcome =
                requireLeader().store().put(request.getPrincipal(), request.getReportsList(), clock.millis());
        droppedCounter.inc(outcome.dropped());
        return ReportConfigResponse.newBuilder()
                .setInterval(Times.duration(outcome.intervalMs()))
                // Clients spread their reports over 1 ms per stored report, which limits one principal to about 1,000
                // calls per second.
                .setJitter(Times.duration(Math.min(JITTER_MAX_MS, outcome.storedCount())))
                .setDropped(outcome.dropped())
                .build();
    }

    /**
     * Summarizes the reports on one document.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader
     */
    public ReadReportsResponse read(ReadReportsRequest readRequest) {
        LeaderTerm leaderTerm = requireLeader();
        GetConfigStatusRequest request = readRequest.getRequest();
        ReportedVersions versions = new ReportedVersions(readRequest.getCurrent(), readRequest.getRelease());
        ReportStore.DocumentReports documentReports = leaderTerm.store().reportsFor(request.getName());
        List<StoredReport> matchingReports = documentReports.reports().stream()
                .filter(report -> report.key().instance().contains(request.getSearch())
                        || report.key().principal().contains(request.getSearch()))
                .sorted(Comparator.comparing(report -> STATE_ORDER.indexOf(versions.stateOf(report))))
                .toList();
        ReadReportsResponse.Builder response = ReadReportsResponse.newBuilder();
        int bytes = 0;
        for (int i = 0; i < Math.min(matchingReports.size(), request.getLimit()) && bytes < RESPONSE_BYTES_MAX; i++) {
            Row row = rowOf(matchingReports.get(i), versions);
            bytes += row.getSerializedSize();
            response.addRows(row);
        }
        GetConfigStatusResponse.Builder summary = GetConfigStatusResponse.newBuilder()
                .setName(request.getName())
                .setCurrent(versions.current())
                .setCandidate(count(documentReports, versions, ConfigInstanceState.CONFIG_INSTANCE_STATE_CANDIDATE))
                .setApplied(count(documentReports, versions, ConfigInstanceState.CONFIG_INSTANCE_STATE_APPLIED))
                .setRejected(count(documentReports, versions, ConfigInstanceState.CONFIG_INSTANCE_STATE_REJECTED))
                .setOutdated(count(documentReports, versions, ConfigInstanceState.CONFIG_INSTANCE_STATE_OUTDATED)
                        + count(documentReports, versions, ConfigInstanceState.CONFIG_INSTANCE_STATE_NEEDS_RESTART))
                .setOmitted(matchingReports.size() - response.getRowsCount());
        if (readRequest.hasRelease()) {
            summary.setRelease(readRequest.getRelease());
        }
        if (ConfigReleases.isRunning(readRequest.getRelease())) {
            summary.setReleaseProgress(leaderTerm.releases().progress(request.getName()));
        }
        if (Math.abs(clock.millis() - leaderTerm.startMs()) < ReportStore.INTERVAL_MS) {
            summary.addWarnings("Instances may be missing, because the leader was elected less than "
                    + ReportStore.INTERVAL_MS / 1_000 + " s ago. Retry after that time.");
        }
        if (documentReports.isIncomplete()) {
            summary.addWarnings("Instances may be missing, because the leader has reached its memory"
                    + " limit for tracking which config versions they have applied.");
        }
        List<String> otherRegions = replica.read(ReleaseDriver::otherRegions);
        if (!otherRegions.isEmpty()) {
            summary.addWarnings("Instances may be missing, because each reports only to the region whose endpoints it"
                    + " was given. Also check the other regions: " + String.join(", ", otherRegions) + ".");
        }
        return response.setSummary(summary).build();
    }

    /**
     * Returns this region's reports on a release that another region decides.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader
     */
    public ListReleaseReportsResponse readRelease(ListReleaseReportsRequest request) {
        ReleaseDriver releases = requireLeader().releases();
        return replica.read(view -> releases.ownReports(view, request));
    }

    /** Returns the command that advances, promotes or aborts one of the running releases, if that is due. */
    public Optional<Message> nextReleaseStep(StoreView view, RemoteReports.Source regions) {
        return Optional.ofNullable(currentTerm())
                .flatMap(leaderTerm -> leaderTerm.releases().nextStep(view, regions));
    }

    private static int count(
            ReportStore.DocumentReports documentReports, ReportedVersions versions, ConfigInstanceState state) {
        return (int) documentReports.reports().stream()
                .filter(report -> versions.stateOf(report) == state)
                .count();
    }

    private static Row rowOf(StoredReport report, ReportedVersions versions) {
        ConfigInstance.Builder instance = ConfigInstance.newBuilder()
                .setInstance(report.key().instance())
                .setPrincipal(report.key().principal())
                .setState(versions.stateOf(report))
                .setReasonBytes(report.reason())
                .setSince(Times.timestamp(report.sinceMs()));
        if (report.applied().getRevision() > 0) {
            instance.setApplied(report.applied());
        }
        if (report.rejected().getRevision() > 0) {
            instance.setRejected(report.rejected());
        }
        return Row.newBuilder()
                .setInstance(instance)
                .addAllOtherDocuments(report.otherDocuments())
                .build();
    }

    /** Subscribes to leader changes, to record when a term starts and to free the reports when it ends. */
    private void watchLeadership() {
        CompletableFuture<Void> change = replica.leaderChange();
        currentTerm();
        var unused = change.thenRun(this::watchLeadership);
    }

    private @Nullable LeaderTerm currentTerm() {
        long number = replica.currentTerm();
        boolean isLeader = replica.isLeader();
        synchronized (this) {
            // Another thread has already seen a newer term.
            if (term != null && term.number() > number) {
                return term;
            }
            if (!isLeader) {
                term = null;
            } else if (term == null || term.number() < number) {
                ReportStore store = new ReportStore(BYTES_MAX, LeaderReports::monotonicMs);
                term = new LeaderTerm(
                        number,
                        clock.millis(),
                        store,
                        new ReleaseDriver(store, () -> new Moment(monotonicMs(), clock.millis())));
            }
            return term;
        }
    }

    private LeaderTerm requireLeader() {
        LeaderTerm leaderTerm = currentTerm();
        if (leaderTerm == null) {
            throw RegistryException.of(
                    ErrorCode.NO_LEADER, replica.self() + " is not the leader", "Retry in a moment.");
        }
        return leaderTerm;
    }

    private static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
