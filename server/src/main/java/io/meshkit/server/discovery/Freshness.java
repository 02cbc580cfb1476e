package io.meshkit.server.discovery;

import io.meshkit.server.verbs.leader.Barrier;
import io.meshkit.server.verbs.waiting.Deadline;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows how old the catalog may be: a node that is cut off, or still replays its log, must not pass for current. Thread: any number. */
public final class Freshness implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Freshness.class);
    private static final long INTERVAL_MS = 1_000;
    private static final long CONFIRM_MS = 2_000;

    private final Discovery discovery;
    private final Barrier barrier;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("freshness").factory());
    private volatile OptionalLong confirmedNanos = OptionalLong.empty();

    public Freshness(Discovery discovery, Barrier barrier) {
        this.discovery = discovery;
        this.barrier = barrier;
    }

    /**
     * Confirms the catalog about once a second.
     *
     * @param needed whether anybody is served from it
     * @param then runs after each try
     */
    public Freshness start(BooleanSupplier needed, Runnable then) {
        var unused = timer.scheduleWithFixedDelay(
                () -> {
                    if (needed.getAsBoolean()) {
                        tryToConfirm();
                        then.run();
                    }
                },
                0,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        return this;
    }

    private void tryToConfirm() {
        try {
            confirm(Deadline.inMs(CONFIRM_MS));
        } catch (RuntimeException e) {
            LOG.debug("failed to confirm that services are current: {}", e.getMessage());
        }
    }

    /**
     * Returns when the catalog has everything that was acknowledged before.
     *
     * @throws RegistryException without a majority, or while the state is not one to give out
     */
    public void confirm(Deadline deadline) {
        barrier.confirm(deadline);
        discovery.update();
        confirmedNanos = OptionalLong.of(System.nanoTime());
    }

    public boolean isWithin(long ms) {
        OptionalLong last = confirmedNanos;
        return last.isPresent() && System.nanoTime() - last.getAsLong() <= TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
    }
}
