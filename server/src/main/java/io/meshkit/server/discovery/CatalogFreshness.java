package io.meshkit.server.discovery;

import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks when the service discovery {@link Catalog} was last confirmed to be current, by a linearizable read barrier.
 * xDS and DNS check this so that a node that is partitioned, or still replaying its log, does not serve stale endpoints
 * as current. Thread-safe.
 */
public final class CatalogFreshness implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogFreshness.class);
    private static final long INTERVAL_MS = 1_000;
    private static final long CONFIRM_TIMEOUT_MS = 2_000;

    private final Discovery discovery;
    private final ReadBarrier barrier;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("freshness").factory());
    private volatile OptionalLong confirmedNanos = OptionalLong.empty();

    public CatalogFreshness(Discovery discovery, ReadBarrier barrier) {
        this.discovery = discovery;
        this.barrier = barrier;
    }

    /**
     * Starts confirming about once a second.
     *
     * @param isNeeded whether any client is served from the catalog
     * @param afterAttempt runs after each attempt
     */
    public CatalogFreshness start(BooleanSupplier isNeeded, Runnable afterAttempt) {
        var unused = timer.scheduleWithFixedDelay(
                () -> {
                    if (isNeeded.getAsBoolean()) {
                        tryToConfirm();
                        afterAttempt.run();
                    }
                },
                0,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        return this;
    }

    private void tryToConfirm() {
        try {
            confirm(Deadline.inMs(CONFIRM_TIMEOUT_MS));
        } catch (RuntimeException e) {
            LOG.debug("Failed to confirm that services are current: {}", e.getMessage());
        }
    }

    /**
     * Blocks until the catalog reflects every write acknowledged before the call.
     *
     * @throws RegistryException without a majority, or while the store is incomplete
     */
    public void confirm(Deadline deadline) {
        barrier.confirm(deadline);
        discovery.update();
        confirmedNanos = OptionalLong.of(System.nanoTime());
    }

    /** Returns false regardless of the time if this region has diverged, so that clients try another region. */
    public boolean wasConfirmedWithin(long ms) {
        OptionalLong lastConfirmedNanos = confirmedNanos;
        return lastConfirmedNanos.isPresent()
                && !discovery.hasDiverged()
                && System.nanoTime() - lastConfirmedNanos.getAsLong() <= TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
    }
}
