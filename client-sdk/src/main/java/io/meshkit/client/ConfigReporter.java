package io.meshkit.client;

import io.meshkit.api.ConfigReportLimits;
import io.meshkit.client.internal.config.ReportSender;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigVersionId;
import io.omnirelay.internal.config.InstanceIdentity;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the registry which version of each config document (a named configuration in the registry) an application
 * instance has applied or rejected, for {@code mesh config status} and the web console.
 *
 * <p>Reports are sent in the background, and repeated until the reporter or its client is closed. They need no
 * permission beyond reading the document. No method blocks, and none fails if the registry is unreachable or does not
 * support reports. Thread-safe.
 */
public final class ConfigReporter implements BackgroundTask, AutoCloseable {
    private final ReportSender sender;
    private final InstanceIdentity instance;
    private final ConfigReport template;

    // Guarded by this.
    private final Map<String, ConfigReport> reports = new HashMap<>();
    private boolean acceptsCandidates;
    private volatile @Nullable Instant closedAt;

    ConfigReporter(ReportSender sender, InstanceIdentity instance) {
        this.sender = sender;
        this.instance = instance;
        this.template = ConfigReport.newBuilder()
                .setInstance(instance.name())
                .putAllLabels(instance.labels())
                .setReporterId(ThreadLocalRandom.current().nextLong())
                .build();
    }

    /**
     * Returns the version of a document that this instance should use and report: the candidate of a release that is meant
     * for it, or else the current version. From the first call on, releases count on this instance, so pass every change
     * of the document through this method. A step of a release usually leaves the result equal to the one before.
     */
    public synchronized ConfigDocument select(ConfigDocument document) {
        acceptsCandidates = true;
        return instance.select(document);
    }

    /**
     * Reports that the instance uses this version. For a document that does not exist, whose revision is 0, it removes
     * the report instead.
     */
    public synchronized void applied(ConfigDocument document) {
        ConfigReport.Builder report = newReport(document.getName());
        if (exists(document)) {
            report.setApplied(versionOf(document));
            ConfigReport previous = reports.getOrDefault(document.getName(), template);
            // After an aborted release, the operator still needs to see why its candidate was rejected.
            if (previous.getApplied().equals(report.getApplied())
                    && previous.getRejected().getRevision()
                            > report.getApplied().getRevision()) {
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
            update((previousReport == null ? newReport(document.getName()) : previousReport.toBuilder())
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
        reports.keySet().forEach(name -> sender.put(newReport(name).build()));
        reports.clear();
    }

    private void update(ConfigReport report) {
        if (closedAt == null) {
            reports.put(report.getName(), report);
            sender.put(report);
        }
    }

    private ConfigReport.Builder newReport(String name) {
        return template.toBuilder().setName(name).setAcceptsCandidates(acceptsCandidates);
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
