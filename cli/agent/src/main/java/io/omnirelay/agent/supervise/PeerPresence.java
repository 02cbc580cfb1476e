package io.omnirelay.agent.supervise;

import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.DownReport;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.cli.output.Names;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Registers one supervised service as a peer (service instance) when its health checks pass, and deregisters it when
 * they fail. The API calls deregistering <em>leaving</em>. Not thread-safe.
 *
 * <p>Cordoning (marking the peer as out of service) is not used for this: a service's credential has no permission to
 * cordon, and a passing check must not undo a cordon that an operator has set.
 */
final class PeerPresence {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final MeshKitClient client;
    private final CallSettings callSettings;
    private final String id;
    private final Consumer<String> log;
    private @Nullable RegistrationAttempt currentAttempt;

    /** A registration that was closed, but whose lease the registry may still have. */
    private @Nullable RegistrationAttempt closedAttempt;

    private long deregisterDeadlineNanos;
    private OptionalLong deregisteredAtNanos = OptionalLong.empty();

    PeerPresence(MeshKitClient client, String id, Consumer<String> log) {
        this.client = client;
        this.callSettings = client.settings().withDeadline(CALL_TIMEOUT);
        this.id = id;
        this.log = log;
    }

    /** Registers or updates the service. Call it periodically. */
    void advertise(LocalService service) throws InterruptedException {
        closedAttempt = null;
        RegistrationAttempt previousAttempt = currentAttempt;
        if (previousAttempt == null) {
            currentAttempt = new RegistrationAttempt(service);
        } else if (!previousAttempt.service.leaseTtl().equals(service.leaseTtl())
                && previousAttempt.registration.state() != ServiceRegistration.State.REPLACED) {
            // Acquire the new lease before closing the old one, so that the peer stays in discovery.
            previousAttempt.closed = true;
            RegistrationAttempt nextAttempt = new RegistrationAttempt(service);
            currentAttempt = nextAttempt;
            nextAttempt.registration.awaitRegistered(CALL_TIMEOUT);
            previousAttempt.close(DownReasons.STOPPED);
        } else if (!previousAttempt.service.peer().equals(service.peer())) {
            previousAttempt.service = service;
            previousAttempt.registration.update(service.peer());
        }
    }

    /** Deregisters the peer. Returns false if the registry did not confirm it, in which case call it again. */
    boolean withdraw(PeerDown cause) {
        RegistrationAttempt previousAttempt = currentAttempt;
        if (previousAttempt != null) {
            currentAttempt = null;
            previousAttempt.close(cause);
            closedAttempt = previousAttempt.leaseId == 0 ? null : previousAttempt;
            deregisterDeadlineNanos =
                    System.nanoTime() + previousAttempt.service.leaseTtl().toNanos();
        }
        RegistrationAttempt unconfirmedAttempt = closedAttempt;
        if (unconfirmedAttempt == null) {
            return true;
        }
        try {
            deregister(unconfirmedAttempt.leaseId, cause);
            log.accept("removed from discovery");
        } catch (RegistryException e) {
            if (e.code().retryable() && System.nanoTime() - deregisterDeadlineNanos < 0) {
                return false;
            }
            log.accept("failed to deregister, so the service stays listed until its lease expires: "
                    + e.detail().getMessage());
        }
        closedAttempt = null;
        deregisteredAtNanos = OptionalLong.of(System.nanoTime());
        return true;
    }

    /**
     * Deregisters explicitly, because closing a registration tries for only a second, which an election can outlast.
     */
    private void deregister(long leaseId, PeerDown cause) {
        try {
            if (fetchPeer().getLease().getId() == leaseId) {
                new DownReport(client, cause, CALL_TIMEOUT).leave(id, leaseId);
            }
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.LEASE_EXPIRED) {
                throw e;
            }
        }
    }

    /** Returns true if the peer is registered. Only then does {@link #withdraw} record why the service is down. */
    boolean hasLease() {
        RegistrationAttempt attempt = currentAttempt;
        return attempt != null && attempt.registration.state() == ServiceRegistration.State.REGISTERED;
    }

    /**
     * Records why the withdrawn peer is down.
     *
     * @return false if the registry is unavailable, or another process has the id; a later call may succeed
     */
    boolean recordDownReason(LocalService service, PeerDown cause) {
        try {
            return new DownReport(client, cause, CALL_TIMEOUT).record(service.peer());
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                log.accept("failed to record why the service is down, so the registry may show an outdated reason: "
                        + e.detail().getMessage());
            }
            return !e.code().retryable();
        }
    }

    /** Returns the {@link System#nanoTime} of the last deregistration, if any. */
    OptionalLong deregisteredAtNanos() {
        return deregisteredAtNanos;
    }

    private Peer fetchPeer() {
        return client.call(
                        PeerServiceGrpc.getGetPeerMethod(),
                        GetPeerRequest.newBuilder().setId(id).build(),
                        callSettings)
                .getPeer();
    }

    /** One registration of the peer, which logs its events. */
    private final class RegistrationAttempt implements ServiceRegistration.Listener {
        final ServiceRegistration registration;
        LocalService service;
        volatile long leaseId;
        volatile boolean closed;
        private @Nullable ErrorCode lastFailure;

        RegistrationAttempt(LocalService service) {
            this.service = service;
            this.registration = ServiceRegistration.start(client, service.peer(), service.leaseTtl(), this);
        }

        void close(PeerDown cause) {
            closed = true;
            registration.close(cause, CLOSE_TIMEOUT);
        }

        @Override
        public void registered(Peer record) {
            leaseId = record.getLease().getId();
            lastFailure = null;
            boolean active = record.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE;
            report("registered as " + record.getRole() + " with lease " + leaseId
                    + (active ? "" : "; it receives no traffic while it is " + Names.format(record.getAdminState())));
        }

        @Override
        public void lost(String reason) {
            report(reason);
        }

        @Override
        public void replaced(Peer replacement) {
            report("another process has registered with this id; waiting until it deregisters."
                    + " If both should run, give each its own id");
        }

        @Override
        public void repaired(String change) {
            report("repaired the registration, which differed in " + change);
        }

        @Override
        public void failed(RegistryException cause, boolean isFinal) {
            if (cause.code() != lastFailure) {
                report("failed to register, so clients may not discover this service"
                        + (isFinal ? ": " : "; will retry: ")
                        + cause.detail().getMessage());
            }
            lastFailure = cause.code();
        }

        private void report(String event) {
            if (!closed) {
                log.accept(event);
            }
        }
    }
}
