package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.spring.MeshKitRegistration.Blocker;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.RecordMeta;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.util.StringUtils;

/**
 * Spring Cloud's {@link ServiceRegistry} for MeshKit. It registers the application's own instance, and any other
 * instance that the application passes in, as a "peer" whose role is the service name. A registration is active while
 * no {@link Blocker} (a reason to stay deregistered) is set on it.
 *
 * <p>An instance that is set out of service is deregistered instead of being cordoned, because a service's credential
 * may lack the permission to cordon. Thread-safe.
 */
final class MeshKitServiceRegistry implements ServiceRegistry<Registration> {
    private final MeshKitClient client;
    private final MeshKitRegistration application;
    private final Duration ttl;
    private final Map<String, MeshKitRegistration> otherRegistrations = new ConcurrentHashMap<>();

    MeshKitServiceRegistry(MeshKitClient client, MeshKitRegistration application, Duration ttl) {
        this.client = client;
        this.application = application;
        this.ttl = ttl;
    }

    /** Returns immediately, and keeps the instance registered in the background. */
    @Override
    public void register(Registration instance) {
        if (instance instanceof ApplicationInstance) {
            application.setBlocked(Blocker.DEREGISTERED, false);
            return;
        }
        Peer peer = toPeer(instance);
        MeshKitRegistration newRegistration =
                new MeshKitRegistration(client, () -> peer, ttl, MeshKitRegistration.NO_SHUTDOWN_DELAY);
        stop(otherRegistrations.put(peer.getId(), newRegistration));
        newRegistration.start();
    }

    @Override
    public void deregister(Registration instance) {
        if (instance instanceof ApplicationInstance) {
            application.setBlocked(Blocker.DEREGISTERED, true);
        } else {
            stop(otherRegistrations.remove(id(instance)));
        }
    }

    @Override
    public void setStatus(Registration instance, String status) {
        boolean outOfService = switch (status.toUpperCase(Locale.ROOT)) {
            case "UP" -> false;
            case "OUT_OF_SERVICE", "DOWN" -> true;
            default ->
                throw new IllegalArgumentException("unknown status " + status + "; use UP, OUT_OF_SERVICE or DOWN");
        };
        MeshKitRegistration registration = find(instance);
        if (registration == null) {
            throw new IllegalArgumentException("instance " + id(instance) + " is unknown; register it first");
        }
        registration.setBlocked(Blocker.OUT_OF_SERVICE, outOfService);
    }

    /** Returns UP while the instance is registered, OUT_OF_SERVICE if it was set so, and otherwise DOWN. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The interface declares this type parameter.
    public <T> T getStatus(Registration instance) {
        MeshKitRegistration registration = find(instance);
        if (registration != null && registration.isBlockedBy(Blocker.OUT_OF_SERVICE)) {
            return (T) "OUT_OF_SERVICE";
        }
        boolean registered = registration != null
                && registration
                        .current()
                        .filter(current -> current.state() == ServiceRegistration.State.REGISTERED)
                        .isPresent();
        return (T) (registered ? "UP" : "DOWN");
    }

    @Override
    public void close() {
        otherRegistrations.keySet().forEach(id -> stop(otherRegistrations.remove(id)));
    }

    private @Nullable MeshKitRegistration find(Registration instance) {
        return instance instanceof ApplicationInstance ? application : otherRegistrations.get(id(instance));
    }

    private static void stop(@Nullable MeshKitRegistration registration) {
        if (registration != null) {
            registration.stop();
        }
    }

    private static String id(Registration instance) {
        String id = instance.getInstanceId();
        return (StringUtils.hasText(id)
                        ? id
                        : instance.getServiceId() + "-" + instance.getHost() + "-" + instance.getPort())
                .replaceAll("[^A-Za-z0-9._-]", "-");
    }

    private static Peer toPeer(Registration instance) {
        Map<String, String> labels = new HashMap<>(Objects.requireNonNullElse(instance.getMetadata(), Map.of()));
        return Peer.newBuilder()
                .setId(id(instance))
                .setRole(MeshKitDiscoveryClient.serviceName(instance.getServiceId()))
                .setRegion(Objects.requireNonNullElse(labels.remove("region"), ""))
                .setZone(Objects.requireNonNullElse(labels.remove("zone"), ""))
                .setMeta(RecordMeta.newBuilder().putAllLabels(labels))
                .addEndpoints(PeerEndpoint.newBuilder()
                        .setTransport(instance.isSecure() ? "https" : "http")
                        .setAddress(PeerDescription.hostAndPort(instance.getHost(), instance.getPort())))
                .build();
    }
}
