package io.meshkit.spring;

import io.meshkit.api.DownReasons;
import io.meshkit.client.DownReport;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Registers the application as a peer (a service instance) in the registry once its web server listens, and deregisters
 * it before the web server stops. While the application is not ready or is out of service, it stays deregistered and
 * reports the reason to the registry. Applications can use this bean to update their peer record. Thread-safe.
 */
public final class MeshKitRegistration implements SmartLifecycle {
    /** Long enough to outlast a Raft leader election in the registry. */
    private static final Duration DEREGISTER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration SHORT_CALL_TIMEOUT = Duration.ofSeconds(1);

    /** Delays reporting a reason, so that an application that becomes ready quickly never appears as unready. */
    private static final Executor DELAYED_EXECUTOR = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS);

    static final Duration NO_SHUTDOWN_DELAY = Duration.ZERO;

    private static final Logger LOG = LoggerFactory.getLogger(MeshKitRegistration.class);

    /** A reason why a running application is not registered. */
    enum Blocker {
        NOT_READY,
        NO_CONFIG,
        OUT_OF_SERVICE,
        DEREGISTERED
    }

    private final MeshKitClient client;
    private final @Nullable Supplier<Peer> peerSupplier;
    private final Duration ttl;
    private final Duration shutdownDelay;
    private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final Set<Blocker> blockers = EnumSet.noneOf(Blocker.class);
    private volatile boolean running;
    private volatile @Nullable ServiceRegistration registration;
    /** The time until which {@link #stop} waits: the last deregistration plus the shutdown delay. */
    private long stopAtNanos = System.nanoTime();

    /** The last reason that was sent to the registry. */
    private PeerDown reportedReason = DownReasons.STOPPED;

    private boolean reportFailing;

    MeshKitRegistration(
            MeshKitClient client,
            MeshKitProperties.@Nullable Registration settings,
            Environment environment,
            List<PeerCustomizer> customizers,
            Duration shutdownDelay) {
        this(
                client,
                settings != null && settings.enabled()
                        ? new PeerDescription(settings, environment, customizers)::buildPeer
                        : null,
                settings == null ? Duration.ZERO : settings.ttl(),
                shutdownDelay);
    }

    /**
     * Creates a registration that is not yet started.
     *
     * @param peerSupplier supplies the peer record, or null to never register
     * @param shutdownDelay how long {@link #stop} waits after deregistering, so that the application's callers notice
     */
    MeshKitRegistration(
            MeshKitClient client, @Nullable Supplier<Peer> peerSupplier, Duration ttl, Duration shutdownDelay) {
        this.client = client;
        this.peerSupplier = peerSupplier;
        this.ttl = ttl;
        this.shutdownDelay = shutdownDelay;
    }

    /** Returns the registration, or empty if it is disabled or the application is not accepting traffic. */
    public Optional<ServiceRegistration> current() {
        return Optional.ofNullable(registration);
    }

    /** Returns the peer record that would be registered, or empty if registration is disabled. */
    Optional<Peer> peer() {
        return Optional.ofNullable(peerSupplier).map(Supplier::get);
    }

    /** Adds or removes a reason not to be registered, and deregisters or registers accordingly. */
    synchronized void setBlocked(Blocker reason, boolean applies) {
        if (applies) {
            blockers.add(reason);
        } else {
            blockers.remove(reason);
        }
        reconcile();
    }

    synchronized boolean isBlockedBy(Blocker reason) {
        return blockers.contains(reason);
    }

    private void reconcile() {
        ServiceRegistration current = registration;
        boolean shouldBeRegistered = running && blockers.isEmpty();
        if (shouldBeRegistered && current == null && peerSupplier != null) {
            registration = ServiceRegistration.start(client, peerSupplier.get(), ttl, new RegistrationLog());
        } else if (!shouldBeRegistered && current != null) {
            registration = null;
            reportedReason = downReason();
            current.close(reportedReason, shutdownDelay.isZero() ? SHORT_CALL_TIMEOUT : DEREGISTER_TIMEOUT);
            stopAtNanos = System.nanoTime() + shutdownDelay.toNanos();
        } else if (!shouldBeRegistered && running) {
            DELAYED_EXECUTOR.execute(this::reportReason);
        } else if (!shouldBeRegistered) {
            // The application has stopped. Spring Boot refuses traffic before it stops, so the peer was deregistered as
            // "not ready"; correct that reason to "stopped".
            reportReason();
        }
    }

    private static final class RegistrationLog implements ServiceRegistration.Listener {
        @Override
        public void registered(Peer peer) {
            LOG.info(
                    "Registered with MeshKit: id {}, role {}, address {}, version {}",
                    peer.getId(),
                    peer.getRole(),
                    peer.getEndpointsCount() == 0
                            ? "none"
                            : peer.getEndpoints(0).getAddress(),
                    peer.getMeshVersion().isEmpty() ? "none" : peer.getMeshVersion());
        }
    }

    private PeerDown downReason() {
        if (!running || blockers.contains(Blocker.DEREGISTERED)) {
            return DownReasons.STOPPED;
        }
        return DownReasons.of(
                DownReason.DOWN_REASON_NOT_READY,
                blockers.contains(Blocker.OUT_OF_SERVICE)
                        ? "the status is OUT_OF_SERVICE"
                        : blockers.contains(Blocker.NO_CONFIG)
                                ? "its config documents are not in effect"
                                : "the readiness state is REFUSING_TRAFFIC");
    }

    /** Sends the registry the reason why the application is not registered, and retries while the application runs. */
    private synchronized void reportReason() {
        PeerDown reason = downReason();
        if (registration != null || peerSupplier == null || reason.equals(reportedReason)) {
            return;
        }
        // The peer's customizers are the application's code, and this may be a thread of the common pool.
        ClassLoader threadLoader = ClassUtils.overrideThreadContextClassLoader(classLoader);
        try {
            Duration timeout = running || shutdownDelay.isZero() ? SHORT_CALL_TIMEOUT : DEREGISTER_TIMEOUT;
            if (new DownReport(client, reason, timeout).record(peerSupplier.get())) {
                reportedReason = reason;
            }
            if (reportFailing) {
                LOG.warn("Reporting this application's out-of-service reason to the registry works again; no"
                        + " action is needed");
            }
            reportFailing = false;
        } catch (RuntimeException | LinkageError e) {
            if (running && !reportFailing) {
                LOG.warn(
                        "Failed to report why this application is out of service, so the registry may show an"
                                + " outdated reason; will retry: {}",
                        e.toString());
            }
            reportFailing = running;
        } finally {
            ClassUtils.overrideThreadContextClassLoader(threadLoader);
        }
        if (running && !reason.equals(reportedReason)) {
            DELAYED_EXECUTOR.execute(this::reportReason);
        }
    }

    @Override
    public boolean isAutoStartup() {
        return peerSupplier != null;
    }

    /** Starts after the web server, whose phase is lower, and therefore stops before it. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE;
    }

    @Override
    public synchronized void start() {
        running = peerSupplier != null;
        reconcile();
    }

    @Override
    public void stop() {
        long waitNanos;
        synchronized (this) {
            running = false;
            reconcile();
            waitNanos = stopAtNanos - System.nanoTime();
        }
        try {
            TimeUnit.NANOSECONDS.sleep(waitNanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
