package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.Peer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Registers the application once its web server listens, and leaves the mesh before the web server stops. An
 * application can get its registration from this bean to update its peer record. Thread-safe.
 */
public final class MeshKitRegistration implements SmartLifecycle {
    /** Long enough for an election in the registry. */
    private static final Duration LEAVE_WITHIN = Duration.ofSeconds(5);

    /** A reason why a running application is not registered. */
    enum Hold {
        NOT_READY,
        OUT_OF_SERVICE,
        DEREGISTERED
    }

    private final MeshKitClient client;
    private final @Nullable Supplier<Peer> description;
    private final Duration ttl;
    private final Duration shutdownDelay;
    private final Set<Hold> holds = EnumSet.noneOf(Hold.class);
    private volatile boolean running;
    private volatile @Nullable ServiceRegistration registration;
    private long stopAtNanos = System.nanoTime();

    MeshKitRegistration(
            MeshKitClient client,
            MeshKitProperties.@Nullable Registration settings,
            Environment environment,
            List<PeerCustomizer> customizers,
            Duration shutdownDelay) {
        this(
                client,
                settings != null && settings.enabled()
                        ? new PeerDescription(settings, environment, customizers)::peer
                        : null,
                settings == null ? Duration.ZERO : settings.ttl(),
                shutdownDelay);
    }

    /**
     * @param description   null: it never registers
     * @param shutdownDelay how long {@link #stop} waits after the peer has left, so that its callers learn of it
     */
    MeshKitRegistration(
            MeshKitClient client, @Nullable Supplier<Peer> description, Duration ttl, Duration shutdownDelay) {
        this.client = client;
        this.description = description;
        this.ttl = ttl;
        this.shutdownDelay = shutdownDelay;
    }

    /** Empty if the application does not register, is not running, or does not accept traffic. */
    public Optional<ServiceRegistration> current() {
        return Optional.ofNullable(registration);
    }

    /** The peer as it would register now; empty if it never does. */
    Optional<Peer> peer() {
        return Optional.ofNullable(description).map(Supplier::get);
    }

    /** Adds or removes a reason not to be registered, and leaves or registers accordingly. */
    synchronized void hold(Hold reason, boolean applies) {
        if (applies) {
            holds.add(reason);
        } else {
            holds.remove(reason);
        }
        reconcile();
    }

    synchronized boolean isHeld(Hold reason) {
        return holds.contains(reason);
    }

    private void reconcile() {
        ServiceRegistration current = registration;
        boolean wanted = running && holds.isEmpty();
        if (wanted && current == null && description != null) {
            registration = ServiceRegistration.start(client, description.get(), ttl);
        } else if (!wanted && current != null) {
            registration = null;
            if (shutdownDelay.isZero()) {
                current.close();
            } else {
                current.close(LEAVE_WITHIN);
            }
            stopAtNanos = System.nanoTime() + shutdownDelay.toNanos();
        }
    }

    @Override
    public boolean isAutoStartup() {
        return description != null;
    }

    /** After the web server, whose phase is lower, and thus also stopped before it. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE;
    }

    @Override
    public synchronized void start() {
        running = description != null;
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
