package io.meshkit.server.leader.config;

import com.google.protobuf.ByteString;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigVersionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's in-memory store of config reports, in which application instances periodically state which version
 * of a config document they have applied or rejected. A report expires unless it is repeated.
 *
 * <p>Memory is limited, and no report is evicted for another. One principal may use a quarter of the limit, and the
 * last quarter is reserved for principals that use at most 1/256 of it. A report that does not fit is stored without
 * its rejection reason, or is dropped if it still does not fit. Thread-safe.
 */
final class ReportStore {
    static final long INTERVAL_MS = 30_000;
    static final long TTL_MS = 3 * INTERVAL_MS;

    /** During a release, instances report more often, so that a failure is noticed soon: about 100 per second in all. */
    private static final long RELEASE_INTERVAL_MS_MIN = 5_000;

    private static final long RELEASE_INTERVAL_MS_PER_REPORT = 10;

    private static final long SWEEP_MS = 5_000;

    /** The estimated heap overhead of one report. */
    private static final int REPORT_OVERHEAD_BYTES = 384;

    private static final int NAME_OVERHEAD_BYTES = 48;

    private static final int DROP_SLOTS = 1 << 14;

    /** Identifies a report. {@code reporter} is a number that distinguishes instances with the same name. */
    record Key(String document, String principal, String instance, long reporter) {
        static final Comparator<Key> ORDER = Comparator.comparing(Key::document)
                .thenComparing(Key::principal)
                .thenComparing(Key::instance)
                .thenComparingLong(Key::reporter);
    }

    /**
     * One report.
     *
     * @param applied the version that the instance uses; its revision is 0 if there is none
     * @param rejected the version that the instance rejected; its revision is 0 if there is none
     * @param reason why the instance rejected that version
     * @param otherDocuments the names of the instance's other config documents, whose content the reason might quote
     * @param sinceMs when the instance entered this state, in Unix ms
     * @param receivedMs when the report arrived, on the store's monotonic clock
     * @param participant null unless the instance accepts candidates
     */
    record StoredReport(
            Key key,
            ConfigVersionId applied,
            ConfigVersionId rejected,
            ByteString reason,
            List<String> otherDocuments,
            long sinceMs,
            long receivedMs,
            boolean needsRestart,
            boolean isApplying,
            @Nullable Participant participant) {
        /** Returns true if the instance has stopped cleanly during a release, which must not take that for a crash. */
        boolean isWithdrawn() {
            return applied.getRevision() == 0 && rejected.getRevision() == 0;
        }

        StoredReport withoutReason() {
            return new StoredReport(
                    key,
                    applied,
                    rejected,
                    ByteString.EMPTY,
                    List.of(),
                    sinceMs,
                    receivedMs,
                    needsRestart,
                    isApplying,
                    participant);
        }

        long bytes() {
            return REPORT_OVERHEAD_BYTES
                    + key.document().length()
                    + key.principal().length()
                    + 2L * key.instance().length()
                    + reason.size()
                    + (participant == null ? 0 : participant.bytes())
                    + otherDocuments.stream()
                            .mapToLong(name -> NAME_OVERHEAD_BYTES + name.length())
                            .sum();
        }
    }

    /**
     * What a release needs to know about an instance.
     *
     * @param intervalMs when it was asked to report again
     */
    record Participant(
            Map<String, String> labels,
            String peerId,
            long releaseRevision,
            boolean isUnhealthy,
            boolean wasUnhealthyBefore,
            boolean hasExited,
            long intervalMs) {
        static Participant of(ConfigReport report, long intervalMs) {
            return new Participant(
                    Map.copyOf(report.getLabelsMap()),
                    report.getPeerId(),
                    report.getReleaseRevision(),
                    report.getUnhealthy(),
                    report.getUnhealthyBefore(),
                    report.getExited(),
                    intervalMs);
        }

        long bytes() {
            return NAME_OVERHEAD_BYTES
                    + peerId.length()
                    + labels.entrySet().stream()
                            .mapToLong(label -> 2 * NAME_OVERHEAD_BYTES
                                    + label.getKey().length()
                                    + 2L * label.getValue().length())
                            .sum();
        }
    }

    /**
     * The reports on one document.
     *
     * @param isIncomplete true if a report on the document may have been dropped recently
     */
    record DocumentReports(List<StoredReport> reports, List<StoredReport> withdrawn, boolean isIncomplete) {}

    /**
     * The result of {@code put}.
     *
     * @param storedCount the number of reports that are now stored for the principal
     * @param intervalMs when the client should report again
     */
    record Outcome(int dropped, int storedCount, long intervalMs) {}

    private static final class PrincipalUsage {
        long bytes;
        int reportCount;
    }

    private final long bytesMax;
    private final LongSupplier nowMs;

    // Guarded by this.
    private final TreeMap<Key, StoredReport> reports = new TreeMap<>(Key.ORDER);
    private final Map<String, PrincipalUsage> usageByPrincipal = new HashMap<>();
    private long bytes;
    private long lastSweepMs;

    /**
     * When the last dropped report would have expired, by the hash of its document's name. The size is fixed because
     * clients can report on any number of names. A collision causes only a needless warning.
     */
    private final long[] incompleteUntilMs = new long[DROP_SLOTS];

    /** The same for exactly the documents that have a release, which another document's reports must not hold up. */
    private final Map<String, Long> documentsWithRelease = new HashMap<>();

    /**
     * Creates an empty store.
     *
     * @param nowMs a monotonic clock
     */
    ReportStore(long bytesMax, LongSupplier nowMs) {
        this.bytesMax = bytesMax;
        this.nowMs = nowMs;
        this.lastSweepMs = nowMs.getAsLong();
        Arrays.fill(incompleteUntilMs, Long.MIN_VALUE);
    }

    /** Adds, replaces or removes reports of the principal. */
    synchronized Outcome put(String principal, List<ConfigReport> incomingReports, long unixMs) {
        long now = sweep();
        PrincipalUsage usage = usageByPrincipal.computeIfAbsent(principal, unused -> new PrincipalUsage());
        int dropped = 0;
        long intervalMs = incomingReports.stream().anyMatch(this::isInRelease)
                ? Math.clamp(RELEASE_INTERVAL_MS_PER_REPORT * reports.size(), RELEASE_INTERVAL_MS_MIN, INTERVAL_MS)
                : INTERVAL_MS;
        for (ConfigReport report : incomingReports) {
            Key key = new Key(report.getName(), principal, report.getInstance(), report.getReporterId());
            StoredReport oldReport = reports.remove(key);
            long freedBytes = oldReport == null ? 0 : oldReport.bytes();
            if (oldReport != null) {
                release(oldReport);
            }
            if (isRemoval(report) && !isInRelease(report)) {
                continue;
            }
            StoredReport newReport = new StoredReport(
                    key,
                    report.getApplied(),
                    report.getRejected(),
                    report.getReasonBytes(),
                    otherDocuments(report, incomingReports),
                    Math.max(0, unixMs - Times.ms(report.getAge())),
                    now,
                    report.getNeedsRestart(),
                    report.getApplying(),
                    report.getAcceptsCandidates() ? Participant.of(report, intervalMs) : null);
            if (!add(usage, newReport, freedBytes) && !add(usage, newReport.withoutReason(), freedBytes)) {
                incompleteUntilMs[dropSlot(key.document())] = now + TTL_MS;
                documentsWithRelease.replace(key.document(), now + TTL_MS);
                dropped++;
            }
        }
        if (usage.reportCount == 0) {
            usageByPrincipal.remove(principal);
        }
        return new Outcome(dropped, usage.reportCount, intervalMs);
    }

    /** An instance can know of a release before the leader's next check does. */
    private boolean isInRelease(ConfigReport report) {
        return report.getAcceptsCandidates()
                && (report.getReleaseRevision() > 0 || documentsWithRelease.containsKey(report.getName()));
    }

    synchronized void setDocumentsWithRelease(Set<String> names) {
        documentsWithRelease.keySet().retainAll(names);
        names.forEach(name -> documentsWithRelease.putIfAbsent(name, incompleteUntilMs[dropSlot(name)]));
    }

    /** Returns the document's unexpired reports, sorted by principal and instance. */
    synchronized DocumentReports reportsFor(String document) {
        long now = sweep();
        List<StoredReport> liveReports = new ArrayList<>();
        List<StoredReport> withdrawn = new ArrayList<>();
        for (StoredReport report :
                reports.tailMap(new Key(document, "", "", Long.MIN_VALUE)).values()) {
            if (!report.key().document().equals(document)) {
                break;
            }
            if (now - report.receivedMs() < TTL_MS) {
                (report.isWithdrawn() ? withdrawn : liveReports).add(report);
            }
        }
        long untilMs = documentsWithRelease.getOrDefault(document, incompleteUntilMs[dropSlot(document)]);
        return new DocumentReports(liveReports, withdrawn, now < untilMs);
    }

    private static int dropSlot(String document) {
        return Math.floorMod(document.hashCode(), DROP_SLOTS);
    }

    synchronized long bytes() {
        sweep();
        return bytes;
    }

    static boolean isRemoval(ConfigReport report) {
        return !report.hasApplied() && !report.hasRejected();
    }

    private static List<String> otherDocuments(ConfigReport report, List<ConfigReport> incomingReports) {
        if (report.getReason().isEmpty()) {
            return List.of();
        }
        return incomingReports.stream()
                .filter(other -> other.getReporterId() == report.getReporterId() && !isRemoval(other))
                .map(ConfigReport::getName)
                .filter(name -> !name.equals(report.getName()))
                .toList();
    }

    /**
     * Adds the report if it fits.
     *
     * @param freedBytes the size of the report that it replaces; a report that is no larger always fits
     */
    private boolean add(PrincipalUsage usage, StoredReport report, long freedBytes) {
        long size = report.bytes();
        long principalBytes = usage.bytes + size;
        long totalMax = principalBytes <= bytesMax / 256 ? bytesMax : bytesMax / 4 * 3;
        if (size > freedBytes && (principalBytes > bytesMax / 4 || bytes + size > totalMax)) {
            return false;
        }
        reports.put(report.key(), report);
        usage.bytes = principalBytes;
        usage.reportCount++;
        bytes += size;
        return true;
    }

    private void release(StoredReport report) {
        PrincipalUsage usage = usageOf(report);
        long size = report.bytes();
        usage.bytes -= size;
        usage.reportCount--;
        bytes -= size;
    }

    private PrincipalUsage usageOf(StoredReport report) {
        return Objects.requireNonNull(usageByPrincipal.get(report.key().principal()));
    }

    /** Removes expired reports at most once per {@code SWEEP_MS}, and returns the current monotonic time. */
    private long sweep() {
        long now = nowMs.getAsLong();
        if (now - lastSweepMs >= SWEEP_MS) {
            lastSweepMs = now;
            for (var iterator = reports.values().iterator(); iterator.hasNext(); ) {
                StoredReport report = iterator.next();
                if (now - report.receivedMs() >= TTL_MS) {
                    iterator.remove();
                    release(report);
                }
            }
            usageByPrincipal.values().removeIf(usage -> usage.reportCount == 0);
        }
        return now;
    }
}
