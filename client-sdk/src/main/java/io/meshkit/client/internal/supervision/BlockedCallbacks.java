package io.meshkit.client.internal.supervision;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.threads.Scheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Finds the calls of the application's code that have not returned for ten seconds, and reports them. Thread-safe. */
final class BlockedCallbacks {
    private static final int LIMIT_SECONDS = 10;
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Scheduler scheduler;
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();

    BlockedCallbacks(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Records that the current thread enters the application's code. The caller must end the call. */
    Call begin(String description, Supervision supervision) {
        Call call = new Call(description, supervision);
        calls.add(call);
        scheduleCheck();
        return call;
    }

    private void scheduleCheck() {
        if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
            scheduler.schedule(this::check, CHECK_INTERVAL_NANOS);
        }
    }

    private void check() {
        checkScheduled.set(false);
        calls.forEach(Call::check);
        if (!calls.isEmpty()) {
            scheduleCheck();
        }
    }

    /** One call in progress. */
    final class Call {
        private final String description;
        private final Supervision supervision;
        private final Thread thread = Thread.currentThread();

        /** Unlike a clock, this count does not advance while the process is paused. */
        private int checks;

        private boolean ended;
        private @Nullable Supervision report;

        private Call(String description, Supervision supervision) {
            this.description = description;
            this.supervision = supervision;
        }

        private synchronized void check() {
            if (ended || ++checks <= LIMIT_SECONDS) {
                return;
            }
            calls.remove(this);
            report = supervision.part();
            report.degraded(RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    description + " has not returned for " + LIMIT_SECONDS + " s",
                    "Take a thread dump to see where thread " + thread.getName() + " is blocked."));
        }

        synchronized void end() {
            ended = true;
            calls.remove(this);
            if (report != null) {
                report.close();
            }
        }
    }
}
