package io.meshkit.client;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ConfigReportLimits;
import io.meshkit.client.internal.config.HealthWatch;
import io.meshkit.client.internal.config.ReportSender;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigVersionId;
import io.omnirelay.internal.config.InstanceIdentity;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the registry which version of each config document (a named configuration in the registry) an application
 * instance has applied or rejected, for {@code mesh config status} and the web console.
 *
 * <p>Reports are sent in the background, and repeated until the reporter or its client is closed. They need no
 * permission beyond reading the document. No method waits for the registry, and none fails if the registry is unreachable or does not
 * support reports. Thread-safe.
 */
public final class ConfigReporter implements BackgroundTask, AutoCloseable {
    private final ReportSender sender;
    private final InstanceIdentity instance;

    // Guarded by this.
    private final Map<String, ConfigReport> reports = new HashMap<>();

    /** The fields that all reports have. */
    private final ConfigReport.Builder template;

    /** The candidate's revision in each document that has a running release. */
    private final Map<String, Long> releases = new HashMap<>();

    private @Nullable Callable<Boolean> healthCheck;
    private @Nullable HealthWatch healthWatch;
    private volatile @Nullable Instant closedAt;

    ConfigReporter(ReportSender sender, InstanceIdentity instance) {
        this.sender = sender;
        this.instance = instance;
        this.template = ConfigReport.newBuilder()
                .setInstance(instance.name())
                .putAllLabels(instance.labels())
                .setReporterId(ThreadLocalRandom.current().nextLong());
    }

    /** Names the peer whose lease and health a release watches for this instance. The default is the peer with the instance's name. */
    public synchronized ConfigReporter peer(String id) {
        template.setPeerId(id);
        reports.values().forEach(this::send);
        return this;
    }

    /**
     * Sets a check that is called every few seconds while a release is running, first by {@link #select}. It fails if it
     * returns false, throws, or takes more than 10 s. A release is aborted if its candidate makes the check fail.
     */
    public synchronized ConfigReporter healthCheck(Callable<Boolean> check) {
        healthCheck = Objects.requireNonNull(check, "check");
        return this;
    }

    /**
     * Returns the version of a document that this instance should use and report: the candidate of a release that is meant
     * for it, or else the current version. From the first call on, releases count on this instance, so pass every change
     * of the document through this method. A step of a release usually leaves the result equal to the one before.
     * After another result, the instance counts as outdated until you report a version as applied or rejected.
     */
    public ConfigDocument select(ConfigDocument document) {
        // The first check must see the instance as it is without the candidate.
        noteRelease(document).ifPresent(HealthWatch::start);
        ConfigDocument version = instance.select(document);
        noteSelected(version);
        return version;
    }

    /** An instance that hangs in a version must not go on saying that the one before is in effect. */
    private synchronized void noteSelected(ConfigDocument version) {
        ConfigReport report = reports.get(version.getName());
        if (report != null) {
            boolean isNew = !versionOf(version).equals(report.getApplied())
                    && !versionOf(version).equals(report.getRejected());
            update(report.toBuilder().setApplying(report.getApplying() || isNew).build());
        }
    }

    /** Returns the health watch if it has to be started. */
    private synchronized Optional<HealthWatch> noteRelease(ConfigDocument document) {
        template.setAcceptsCandidates(true);
        if (ConfigReleases.isRunning(document.getRelease())) {
            releases.put(
                    document.getName(), document.getRelease().getCandidate().getModRevision());
        } else {
            releases.remove(document.getName());
        }
        if (releases.isEmpty()) {
            stopHealthWatch();
        } else if (healthWatch == null && healthCheck != null && closedAt == null) {
            healthWatch = new HealthWatch(healthCheck, this::onHealth);
            return Optional.of(healthWatch);
        }
        return Optional.empty();
    }

    private void stopHealthWatch() {
        Optional.ofNullable(healthWatch).ifPresent(HealthWatch::close);
        healthWatch = null;
        template.clearUnhealthy().clearUnhealthyBefore();
    }

    private synchronized void onHealth(boolean isHealthy) {
        if (healthWatch != null && template.getUnhealthy() == isHealthy) {
            boolean usesCandidate = reports.values().stream()
                    .anyMatch(
                            report -> releases.containsValue(report.getApplied().getRevision()));
            // A check that fails before any version is applied says nothing about the current one.
            template.setUnhealthy(!isHealthy).setUnhealthyBefore(!isHealthy && !usesCandidate && !reports.isEmpty());
            reports.values().forEach(this::send);
        }
    }

    /**
     * Reports that the instance uses this version. For a document that does not exist, whose revision is 0, it removes
     * the report instead.
     */
    public void applied(ConfigDocument document) {
        applied(document, false);
    }

    /** Reports that the instance has accepted this version, which takes full effect only after a restart. A release waits for that. */
    public void needsRestart(ConfigDocument document) {
        applied(document, true);
    }

    private synchronized void applied(ConfigDocument document, boolean needsRestart) {
        ConfigReport.Builder report =
                ConfigReport.newBuilder().setName(document.getName()).setNeedsRestart(needsRestart);
        if (exists(document)) {
            report.setApplied(versionOf(document));
            ConfigReport previous = reports.getOrDefault(document.getName(), ConfigReport.getDefaultInstance());
            // After an aborted release, the operator still needs to see why its candidate was rejected.
            if (previous.getRejected().getRevision() > report.getApplied().getRevision()) {
                report.setRejected(previous.getRejected()).setReason(previous.getReason());
            }
        }
        update(report.build());
    }

    /**
     * Reports that the instance has rejected this version and keeps the one that it applied last. A document that does
     * not exist (revision 0) is ignored.
     *
     * @param reason the reason, truncated to 500 characters; readers of the document see it, so it must not contain
     *     secrets
     */
    public synchronized void rejected(ConfigDocument document, String reason) {
        if (exists(document)) {
            ConfigReport previousReport = reports.get(document.getName());
            update((previousReport == null
                            ? ConfigReport.newBuilder().setName(document.getName())
                            : previousReport.toBuilder())
                    .clearApplying()
                    .setRejected(versionOf(document))
                    .setReason(truncate(reason, ConfigReportLimits.REASON_CHARS_MAX))
                    .build());
        }
    }

    /** Returns the status of the task that sends the reports of all reporters of the client. */
    @Override
    public TaskStatus taskStatus() {
        TaskStatus shared = sender.status();
        Instant end = closedAt;
        return end == null
                ? shared
                : new TaskStatus(shared.kind(), shared.name(), TaskStatus.State.CLOSED, end, shared.lastProblem());
    }

    /** Removes this reporter's reports from the registry. Later reports are ignored. */
    @Override
    public synchronized void close() {
        closedAt = closedAt == null ? Instant.now() : closedAt;
        // Sending a report without a version removes it from the registry.
        reports.keySet()
                .forEach(name -> send(ConfigReport.newBuilder().setName(name).build()));
        reports.clear();
        stopHealthWatch();
    }

    private void update(ConfigReport report) {
        if (closedAt == null) {
            reports.put(report.getName(), report);
            send(report);
        }
    }

    private void send(ConfigReport report) {
        sender.put(template.clone()
                .mergeFrom(report)
                .setReleaseRevision(releases.getOrDefault(report.getName(), 0L))
                .build());
    }

    private static boolean exists(ConfigDocument document) {
        return document.getMeta().getModRevision() > 0;
    }

    private static ConfigVersionId versionOf(ConfigDocument document) {
        return ConfigVersionId.newBuilder()
                .setRevision(document.getMeta().getModRevision())
                .setVersion(document.getMeta().getVersion())
                .build();
    }

    private static String truncate(String text, int charsMax) {
        return text.codePointCount(0, text.length()) <= charsMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, charsMax - 1)) + "…";
    }
}
