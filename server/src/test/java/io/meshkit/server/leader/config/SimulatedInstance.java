package io.meshkit.server.leader.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.DownReason;
import java.util.Map;

/** An application instance in a {@link SimulatedFleet}, which selects and reports versions as the SDK does. */
final class SimulatedInstance {
    /** What the candidate does to an instance. */
    enum Harm {
        NONE,
        REJECTED,
        /** The process dies when its version changes to the candidate, and runs well if it starts with it. */
        CRASHES_AT_ONCE,
        CRASHES_LATER,
        /** The process ends by its own decision, but runs its shutdown hooks. */
        EXITS,
        /** The candidate is never confirmed, although the reports go on. */
        HANGS,
        FREEZES,
        PEER_IS_NOT_READY,
        CHECK_FAILS
    }

    final String name;
    final String region;
    Harm harm = Harm.NONE;
    long harmDelayMs = 10_000;
    boolean isOfRelease7;
    boolean needsRestart;
    boolean isSick;
    boolean isStarting;
    boolean isHarmed;
    boolean losesNextReport;

    /** When a supervisor starts it again after a crash. */
    long restartDelayMs = 4_000;

    private final SimulatedFleet fleet;
    private long process;
    private long startAtMs;
    private boolean isRunning;
    private boolean startedWithCandidate;
    private long candidateSinceMs = -1;
    private long reportAtMs;
    private boolean hasLostReport;
    private ConfigReport lastReport = ConfigReport.getDefaultInstance();

    SimulatedInstance(SimulatedFleet fleet, String name, String region) {
        this.fleet = fleet;
        this.name = name;
        this.region = region;
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean hasCandidate() {
        return isRunning && candidateSinceMs >= 0;
    }

    long msWithCandidate() {
        return hasCandidate() ? fleet.nowMs - candidateSinceMs : 0;
    }

    /** Stops cleanly, and starts again after this time. */
    void stop(long forMs) {
        if (isRunning) {
            fleet.report(
                    region,
                    lastReport.toBuilder().clearApplied().clearRejected().build());
        }
        kill(forMs);
    }

    void kill(long forMs) {
        isRunning = false;
        startAtMs = fleet.nowMs + forMs;
    }

    void tick(ConfigDocument record) {
        long nowMs = fleet.nowMs;
        if (!isRunning && nowMs < startAtMs) {
            return;
        }
        ConfigRelease release = record.getRelease();
        boolean isSelected = ConfigReleases.selects(
                isOfRelease7 ? release.toBuilder().clearInstances().build() : release, name, labels());
        if (!isRunning) {
            isRunning = true;
            process = fleet.nextProcess();
            startedWithCandidate = isSelected;
            candidateSinceMs = -1;
            lastReport = ConfigReport.getDefaultInstance();
        }
        startedWithCandidate &= isSelected;
        candidateSinceMs = !isSelected ? -1 : candidateSinceMs < 0 ? nowMs : candidateSinceMs;
        ConfigReport.Builder report = ConfigReport.newBuilder()
                .setName(SimulatedFleet.DOCUMENT)
                .setInstance(name)
                .setReporterId(process)
                .setAcceptsCandidates(true)
                .putAllLabels(labels())
                .setUnhealthy(isSick || isStarting)
                .setUnhealthyBefore(isSick)
                .setApplied(ReportedVersions.idOf(ConfigReleases.current(record).getMeta()));
        if (!isOfRelease7 && ConfigReleases.isRunning(release)) {
            report.setReleaseRevision(release.getCandidate().getModRevision());
        }
        if (!isSelected || useCandidate(report, ReportedVersions.idOf(release.getCandidate()))) {
            send(report.build());
        }
    }

    /** Returns false if the process cannot report. */
    private boolean useCandidate(ConfigReport.Builder report, ConfigVersionId candidate) {
        boolean strikes = switch (harm) {
            case NONE -> false;
            case REJECTED, HANGS -> true;
            case CRASHES_AT_ONCE -> !startedWithCandidate;
            case CRASHES_LATER, EXITS, FREEZES, PEER_IS_NOT_READY, CHECK_FAILS ->
                fleet.nowMs - candidateSinceMs >= harmDelayMs;
        };
        Harm effect = strikes ? harm : Harm.NONE;
        if (effect == Harm.PEER_IS_NOT_READY && !isHarmed) {
            fleet.takePeerDown(name, DownReason.DOWN_REASON_NOT_READY);
        }
        isHarmed |= strikes;
        switch (effect) {
            case NONE, PEER_IS_NOT_READY ->
                report.setApplied(candidate).setNeedsRestart(needsRestart && !startedWithCandidate);
            case CHECK_FAILS -> report.setApplied(candidate).setUnhealthy(true);
            case REJECTED -> report.setRejected(candidate);
            case CRASHES_AT_ONCE, CRASHES_LATER -> kill(restartDelayMs);
            case EXITS -> {
                // A client of 0.7.0 does not say why it stops.
                lastReport = report.setExited(!isOfRelease7).build();
                stop(restartDelayMs);
            }
            case HANGS, FREEZES -> {}
        }
        return isRunning && effect != Harm.FREEZES;
    }

    private void send(ConfigReport report) {
        if (losesNextReport && !hasLostReport && fleet.nowMs >= reportAtMs && report.equals(lastReport)) {
            // The call times out, and is repeated after a pause.
            losesNextReport = false;
            hasLostReport = true;
            reportAtMs = fleet.nowMs + 11_000;
        } else if (fleet.nowMs >= reportAtMs || !report.equals(lastReport)) {
            hasLostReport = false;
            lastReport = report;
            reportAtMs = fleet.nowMs + fleet.report(region, report) - SimulatedFleet.TICK_MS / 2;
        }
    }

    private Map<String, String> labels() {
        return Map.of("zone", name.substring(name.length() - 1));
    }
}
