package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Registers the application once its web server listens, and leaves the mesh before the web server stops. An
 * application can get its registration from this bean to update its peer record. Thread-safe.
 */
public final class MeshKitRegistration implements SmartLifecycle {
    private final MeshKitClient client;
    private final @Nullable PeerDescription description;
    private final Duration ttl;
    private @Nullable ServiceRegistration registration;

    MeshKitRegistration(
            MeshKitClient client,
            MeshKitProperties.@Nullable Registration settings,
            Environment environment,
            List<PeerCustomizer> customizers) {
        this.client = client;
        if (settings != null && settings.enabled()) {
            this.description = new PeerDescription(settings, environment, customizers);
            this.ttl = settings.ttl();
        } else {
            this.description = null;
            this.ttl = Duration.ZERO;
        }
    }

    /** Empty if the application does not register, or is not running. */
    public synchronized Optional<ServiceRegistration> current() {
        return Optional.ofNullable(registration);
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
        if (registration == null && description != null) {
            registration = ServiceRegistration.start(client, description.peer(), ttl);
        }
    }

    @Override
    public void stop() {
        ServiceRegistration ending;
        synchronized (this) {
            ending = registration;
            registration = null;
        }
        if (ending != null) {
            ending.close();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return registration != null;
    }
}
