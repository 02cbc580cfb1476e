package io.meshkit.client.internal.supervision;

import io.meshkit.client.internal.threads.Scheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the warnings of one client's tasks. When many tasks have the same problem, as thousands of watches do in an
 * outage, it writes the first ten warnings of a minute and summarizes the others. Thread-safe.
 */
final class ProblemLog {
    static final int WARNINGS_MAX = 10;
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SUMMARY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Supervisor.Log log;
    private final Map<String, Topic> topics = new HashMap<>();

    private static final class Topic {
        long periodStartNanos;
        int written;
        int omitted;
        String lastOmitted = "";
    }

    ProblemLog(Scheduler scheduler, LongSupplier nanoTime, Supervisor.Log log) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.log = log;
    }

    /** Writes the warning, unless too many with the same topic were written recently. */
    void warn(String topicName, String message, @Nullable Throwable cause) {
        synchronized (this) {
            Topic topic = topics.computeIfAbsent(topicName, _ -> new Topic());
            long now = nanoTime.getAsLong();
            if (topic.written == 0 || now - topic.periodStartNanos >= PERIOD_NANOS) {
                topic.periodStartNanos = now;
                topic.written = 0;
            }
            if (topic.written == WARNINGS_MAX) {
                topic.lastOmitted = message;
                if (topic.omitted++ == 0) {
                    scheduler.schedule(() -> summarize(topic), SUMMARY_DELAY_NANOS);
                }
                return;
            }
            topic.written++;
        }
        log.warn(message, cause);
    }

    private void summarize(Topic topic) {
        String summary;
        synchronized (this) {
            summary = "Omitted " + topic.omitted + " similar warnings; MeshKitClient.backgroundTasks() shows all tasks."
                    + " The last one was: " + topic.lastOmitted;
            topic.omitted = 0;
        }
        log.warn(summary, null);
    }
}
