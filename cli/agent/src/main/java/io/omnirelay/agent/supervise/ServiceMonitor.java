package io.omnirelay.agent.supervise;

import io.meshkit.api.DownReasons;
import io.meshkit.client.MeshKitClient;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeState;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the health checks of one service for {@code mesh run} or {@code mesh agent}, and keeps it registered for service
 * discovery exactly while they all pass. It has its own thread, so a slow registry delays neither the checks nor other
 * services. Thread-safe.
 */
final class ServiceMonitor implements AutoCloseable {
    private static final long RECONCILE_INTERVAL_MS = 5_000;
    private static final long FAILING_RECONCILE_INTERVAL_MS = 1_000;
    private static final long RETRY_MS = 200;

    /** Long enough for a Raft election, but limited, so that an outage of the registry cannot block a shutdown. */
    private static final Duration DEREGISTER_TIMEOUT = Duration.ofSeconds(10);

    private final Consumer<String> log;
    private final PeerPresence presence;
    private final Semaphore wakeups = new Semaphore(0);
    private final CompletableFuture<OptionalLong> deregistrationTime = new CompletableFuture<>();
    private final Thread thread;
    private volatile LocalService desiredService;

    /** Why the service stops; null until it does. */
    private final AtomicReference<@Nullable PeerDown> stopReason = new AtomicReference<>();

    /** Limits how often a changing failure reason is written to the registry. Null while the checks pass. */
    private @Nullable FailureFilter failureFilter;

    private ServiceMonitor(MeshKitClient client, LocalService service, Consumer<String> log) {
        this.log = line -> log.accept(service.id() + ": " + line);
        this.presence = new PeerPresence(client, service.id(), this.log);
        this.desiredService = service;
        this.thread = Thread.ofVirtual().name("monitor-" + service.id()).unstarted(this::run);
    }

    static ServiceMonitor start(MeshKitClient client, LocalService service, Consumer<String> log) {
        ServiceMonitor monitor = new ServiceMonitor(client, service, log);
        monitor.thread.start();
        return monitor;
    }

    /** Replaces the service's definition. If its checks change, it is registered only after the new ones pass. */
    void update(LocalService service) {
        desiredService = service;
        wakeups.release();
    }

    /**
     * Deregisters the service permanently.
     *
     * @param drainTime how long clients get to notice the deregistration
     * @return a future that completes {@code drainTime} after the deregistration, or at once if the service was never
     *     registered
     */
    CompletableFuture<Void> stop(Duration drainTime) {
        return stop(DownReasons.STOPPED, drainTime);
    }

    /** Like {@link #stop}, for a command that has exited by itself. */
    CompletableFuture<Void> exited(int exitCode) {
        DownReason reason = exitCode == 0 ? DownReason.DOWN_REASON_STOPPED : DownReason.DOWN_REASON_EXITED;
        return stop(DownReasons.of(reason, "exit code " + exitCode), Duration.ZERO);
    }

    private CompletableFuture<Void> stop(PeerDown downReason, Duration drainTime) {
        stopReason.compareAndSet(null, downReason);
        wakeups.release();
        return deregistrationTime.thenCompose(deregisteredAtNanos -> {
            long waitNanos = deregisteredAtNanos.isEmpty()
                    ? 0
                    : drainTime.toNanos() - (System.nanoTime() - deregisteredAtNanos.getAsLong());
            return waitNanos <= 0
                    ? CompletableFuture.<Void>completedFuture(null)
                    : new CompletableFuture<Void>().completeOnTimeout(null, waitNanos, TimeUnit.NANOSECONDS);
        });
    }

    /** Stops checking, without deregistering. */
    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            PeerDown downReason = stopReason.get();
            while (downReason == null) {
                monitor(desiredService);
                downReason = stopReason.get();
            }
            deregister(downReason);
        } catch (InterruptedException e) {
            // close() was called.
        } catch (RuntimeException e) {
            if (!thread.isInterrupted()) {
                log.accept("health monitoring has stopped after an unexpected error; restart this omnirelay"
                        + " process to resume it: " + e);
            }
        } finally {
            deregistrationTime.complete(presence.deregisteredAtNanos());
        }
    }

    private void deregister(PeerDown downReason) throws InterruptedException {
        boolean hadLease = presence.hasLease();
        long deadlineNanos = System.nanoTime() + DEREGISTER_TIMEOUT.toNanos();
        while (!presence.withdraw(downReason)) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                log.accept("failed to deregister, because the registry is unavailable; the service stays"
                        + " listed until its lease expires");
                return;
            }
            Thread.sleep(RETRY_MS);
        }
        // If the peer had a lease, withdraw has recorded the reason. Otherwise try once, because it is only
        // informational.
        if (!hadLease) {
            presence.recordDownReason(desiredService, downReason);
        }
    }

    /** Runs the checks until their definition changes or the monitor is stopped. */
    private void monitor(LocalService initialService) throws InterruptedException {
        try (ProbeScheduler scheduler = ProbeScheduler.start(initialService.id())) {
            // Wake up when a check changes state, or passes for the first time.
            scheduler.addListener(result -> {
                if (result.getChanged() || (result.getOk() && result.getRuns() == result.getFailedRuns() + 1)) {
                    wakeups.release();
                }
            });
            scheduler.configure(HealthChecks.createProbes(initialService.checks()));
            // Run each check now, because the scheduler would delay the first run by a random time.
            scheduler.latest().forEach(check -> scheduler.run(check.getProbe()));
            for (LocalService service = initialService;
                    stopReason.get() == null && service.checks().equals(initialService.checks());
                    service = desiredService) {
                if (wakeups.tryAcquire(reconcile(service, scheduler.latest()), TimeUnit.MILLISECONDS)) {
                    wakeups.drainPermits();
                }
            }
        }
    }

    /** Registers or deregisters the service to match the results, and returns the milliseconds until the next call. */
    private long reconcile(LocalService service, List<ProbeResult> results) throws InterruptedException {
        ProbeResult failedCheck = firstFailing(results);
        if (failedCheck != null) {
            return handleFailure(service, failedCheck);
        }
        if (results.stream().allMatch(result -> result.getState() == ProbeState.PROBE_STATE_HEALTHY)) {
            failureFilter = null;
            presence.advertise(service);
        }
        return RECONCILE_INTERVAL_MS;
    }

    private long handleFailure(LocalService service, ProbeResult failedCheck) {
        FailureFilter filter = failureFilter;
        if (filter == null) {
            log.accept("check " + failedCheck.getProbe() + " is failing: " + failedCheck.getMessage());
            // The filter debounces changes of the failure reason, so that not every run causes a write.
            filter = new FailureFilter(System.nanoTime());
            failureFilter = filter;
        }
        PeerDown downReason = DownReasons.of(
                DownReason.DOWN_REASON_CHECK_FAILED, failedCheck.getProbe() + ": " + failedCheck.getMessage());
        if (presence.hasLease()) {
            filter.markStored(failedCheck);
        }
        if (!presence.withdraw(downReason)) {
            return RETRY_MS;
        }
        // Update the stored reason only from a failed run: a check can still be in the failing state after a run that
        // passed.
        if (!failedCheck.getOk() && filter.isDue(failedCheck, System.nanoTime())) {
            if (!presence.recordDownReason(service, downReason)) {
                return RECONCILE_INTERVAL_MS;
            }
            filter.markStored(failedCheck);
        }
        return FAILING_RECONCILE_INTERVAL_MS;
    }

    private static @Nullable ProbeResult firstFailing(List<ProbeResult> results) {
        return results.stream()
                .filter(result -> result.getState() == ProbeState.PROBE_STATE_FAILING)
                .findFirst()
                .orElse(null);
    }
}
