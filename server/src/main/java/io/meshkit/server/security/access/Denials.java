package io.meshkit.server.security.access;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports calls that failed authentication or authorization. Each denial is counted in a metric, logged, and buffered
 * for the audit history. Logging is rate-limited, so that a flood of denials cannot fill the disk. Thread-safe.
 */
public final class Denials {
    private static final Logger LOG = LoggerFactory.getLogger(Denials.class);
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOGGED_PER_WINDOW = 20;

    private final MetricRegistry metrics;
    private final DenialBuffer buffer;
    private final Counter unrecordedCounter;
    private final AtomicLong windowStart = new AtomicLong(System.nanoTime());
    private final AtomicLong denialsInWindow = new AtomicLong();

    public Denials(MetricRegistry metrics, DenialBuffer buffer) {
        this.metrics = metrics;
        this.buffer = buffer;
        this.unrecordedCounter = metrics.counter("meshkit_access_denials_unrecorded_total");
    }

    /** Returns the counter of denials that are missing from the audit history or recorded without an actor. */
    public Counter unrecordedCounter() {
        return unrecordedCounter;
    }

    /**
     * Records a denial and returns the exception to throw.
     *
     * @param principal the principal, or a description of an unknown caller
     * @param credentialLabel the credential's description, as in audit entries
     * @param operation the RPC or path
     */
    public RegistryException deny(ErrorDetail refusal, String principal, String credentialLabel, String operation) {
        record(refusal, principal, credentialLabel, operation);
        return new RegistryException(refusal);
    }

    /** Records a denial without creating an exception. */
    public void record(ErrorDetail refusal, String principal, String credentialLabel, String operation) {
        ErrorCode code = ErrorCode.ofName(refusal.getCode());
        metrics.counter("meshkit_access_denied_total{code=\"" + code.name() + "\"}")
                .inc();
        if (!buffer.add(code, principal, credentialLabel, operation, refusal.getMessage())) {
            unrecordedCounter.inc();
        }
        log(code, principal, operation, refusal.getMessage());
    }

    private void log(ErrorCode code, String principal, String operation, String message) {
        long now = System.nanoTime();
        long start = windowStart.get();
        if (now - start > WINDOW_NANOS && windowStart.compareAndSet(start, now)) {
            long unloggedCount = denialsInWindow.getAndSet(0) - LOGGED_PER_WINDOW;
            if (unloggedCount > 0) {
                LOG.warn(
                        "Suppressed the log lines of {} more denied attempts to call this node; the"
                                + " metric meshkit_access_denied_total counts all of them",
                        unloggedCount);
            }
        }
        if (denialsInWindow.incrementAndGet() <= LOGGED_PER_WINDOW) {
            LOG.warn(
                    "Access denied ({}) for {} calling {}: {}. If this caller should have access,"
                            + " check its credential and role bindings",
                    code,
                    principal,
                    operation,
                    message);
        }
    }
}
