package io.meshkit.server.quorum.disk;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.v1.DiskProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects the disk problems (slow, stalled or corrupted) that have been reported for any member, for the quorum's
 * status and the gauge {@code meshkit_disk_problem}.
 *
 * <p>A problem expires unless it is reported again, so those of members that have recovered or left disappear.
 * Thread-safe.
 */
public final class DiskProblems {
    static final long EXPIRY_MS = 10_000;

    private record Key(String member, DiskProblem.Kind kind) {}

    private record Report(DiskProblem problem, long nanos) {}

    private final MetricRegistry metrics;
    private final LongSupplier nanoTime;
    private final Map<Key, Report> reports =
            new TreeMap<>(Comparator.comparing(Key::member).thenComparing(Key::kind));

    public DiskProblems(MetricRegistry metrics, LongSupplier nanoTime) {
        this.metrics = metrics;
        this.nanoTime = nanoTime;
    }

    /** Records a problem for the next 10 s, replacing an earlier one of the same member and kind. */
    public synchronized void report(DiskProblem problem) {
        reports.put(new Key(problem.getNode(), problem.getKind()), new Report(problem, nanoTime.getAsLong()));
        String metricName = metricName(problem);
        // Registers, unless it exists, a gauge that is 1 while this problem is current and 0 afterwards.
        metrics.gauge(
                metricName, () -> () -> current().stream().anyMatch(p -> metricName.equals(metricName(p))) ? 1 : 0);
    }

    /** Removes the member's problem of this kind before it expires. */
    public synchronized void clear(String member, DiskProblem.Kind kind) {
        reports.remove(new Key(member, kind));
    }

    /**
     * Returns the unexpired problems, sorted by member and kind. For a corrupted member, returns only the corruption.
     */
    public synchronized List<DiskProblem> current() {
        long now = nanoTime.getAsLong();
        reports.values().removeIf(report -> now - report.nanos() >= TimeUnit.MILLISECONDS.toNanos(EXPIRY_MS));
        return reports.values().stream()
                .map(Report::problem)
                .filter(problem -> problem.getKind() == DiskProblem.Kind.CORRUPTION
                        || !reports.containsKey(new Key(problem.getNode(), DiskProblem.Kind.CORRUPTION)))
                .toList();
    }

    private static String metricName(DiskProblem problem) {
        return "meshkit_disk_problem{member=\"" + escape(problem.getNode()) + "\",kind=\""
                + problem.getKind().name().toLowerCase(Locale.ROOT) + "\",path=\"" + escape(problem.getPath()) + "\"}";
    }

    private static String escape(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
