package io.omnirelay.agent.supervise;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.services.HostPort;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ProbeSpec;
import io.meshkit.v1.RegisterPeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A service on this machine that {@code mesh run} or {@code mesh agent} supervises: the peer record (service instance)
 * to register, the TTL of its lease, and the health checks that must pass for it to stay registered.
 */
public record LocalService(Peer peer, Duration leaseTtl, List<ProbeSpec> checks) {
    public static final String LEASE_TTL_DEFAULT = "15s";

    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Creates a service with defaults. The default id consists of the role and the first address, so that it is the
     * same after a restart.
     *
     * @param checks if empty, each endpoint that listens on TCP gets a TCP check
     * @param timing the interval, timeout and thresholds of the checks that have none of their own
     * @throws IllegalArgumentException with a message for the user
     */
    public static LocalService of(Peer peer, Duration leaseTtl, List<ProbeSpec> checks, ProbeSpec timing) {
        if (peer.getRole().isEmpty()) {
            throw new IllegalArgumentException(
                    "the service has no role; set role to the name by which clients discover it");
        }
        if (peer.getId().isEmpty() && peer.getEndpointsCount() == 0) {
            throw new IllegalArgumentException("the service needs an endpoint or an id");
        }
        if (leaseTtl.compareTo(Duration.ofSeconds(1)) < 0 || leaseTtl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the lease TTL must be from 1s to 24h");
        }
        String id = peer.getId().isEmpty()
                ? (peer.getRole() + "-" + peer.getEndpoints(0).getAddress()).replaceAll("[^A-Za-z0-9]+", "-")
                : peer.getId();
        List<ProbeSpec> effectiveChecks = !checks.isEmpty()
                ? checks
                : peer.getEndpointsList().stream()
                        .filter(endpoint -> !endpoint.getTransport().equals("http3"))
                        .map(endpoint -> HealthChecks.parse("tcp://" + endpoint.getAddress()))
                        .distinct()
                        .toList();
        return new LocalService(
                peer.toBuilder().setId(id).build(), leaseTtl, HealthChecks.withDefaults(effectiveChecks, timing));
    }

    public String id() {
        return peer.getId();
    }

    /** The registry refuses these addresses, or leaves them out of discovery. */
    private void warnOfUnusableAddresses(Consumer<String> log) {
        for (PeerEndpoint endpoint : peer.getEndpointsList()) {
            String address = endpoint.getAddress();
            if (HostPort.of(address).kind() == HostPort.Kind.UNUSABLE) {
                log.accept(id() + ": warning: the endpoint " + address + " gets no calls, because its address is a"
                        + " wildcard or malformed; use an address that clients can reach");
            }
        }
    }

    /**
     * Finds out with dry runs whether the registry would accept the services. An outage of the registry is only
     * logged, because it must not keep a service from starting.
     *
     * @throws RegistryException if the registry refuses a description or the credential
     */
    static void verify(List<LocalService> services, MeshKitClient client, Consumer<String> log) {
        services.forEach(service -> service.warnOfUnusableAddresses(log));
        Duration deadline = client.settings().deadline();
        for (LocalService service : services) {
            try {
                client.call(
                        PeerServiceGrpc.getRegisterPeerMethod(),
                        RegisterPeerRequest.newBuilder()
                                .setPeer(service.peer)
                                .setLeaseTtl(Durations.fromMillis(service.leaseTtl.toMillis()))
                                .setOptions(MutationOptions.newBuilder()
                                        .setReason("service started")
                                        .setDryRun(true))
                                .build(),
                        client.settings()
                                .withDeadline(deadline.compareTo(VERIFY_TIMEOUT) < 0 ? deadline : VERIFY_TIMEOUT));
            } catch (RegistryException e) {
                if (e.code().retryable()) {
                    log.accept("the registry is unavailable; registration will be retried, and clients cannot"
                            + " discover the service until then: "
                            + e.detail().getMessage());
                    return;
                }
                if (e.code() != ErrorCode.ALREADY_EXISTS) {
                    throw new RegistryException(e.detail().toBuilder()
                            .setMessage("cannot register " + service.id() + ": "
                                    + e.detail().getMessage())
                            .build());
                }
            }
        }
    }
}
