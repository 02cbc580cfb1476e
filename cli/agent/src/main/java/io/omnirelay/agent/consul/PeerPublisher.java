package io.omnirelay.agent.consul;

import com.google.protobuf.util.Durations;
import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.DownReport;
import io.meshkit.client.LeaseHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.agent.consul.http.ApiException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the registry's record of one local instance up to date, on a thread of its own. A healthy instance is a peer
 * with a lease. A critical or deregistered one is a peer that has left, with the reason. The record is never deleted,
 * because that would undo an operator's cordon. Thread-safe.
 */
final class PeerPublisher implements AutoCloseable {
    private static final Duration LEASE_TTL = Duration.ofSeconds(15);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** How often an unchanged record is compared with the registry's, and a refused one is sent again. */
    private static final Duration REPAIR_INTERVAL = Duration.ofMinutes(1);

    /** How often a critical instance is written again. Readers drop it when that stops, because its host is dead. */
    static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

    /**
     * The record that the registry should have.
     *
     * @param down why the instance takes no calls; null if it does
     */
    record Desired(Peer peer, @Nullable PeerDown down) {}

    private final MeshKitClient client;
    private final Consumer<String> log;
    private final Semaphore wakeups = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("consul-publisher").unstarted(this::run);
    private @Nullable Desired desired;
    private CompletableFuture<Peer> written = new CompletableFuture<>();

    // Only the publisher's thread uses these.
    private @Nullable LeaseHandle lease;
    private @Nullable ErrorCode lastFailure;

    PeerPublisher(MeshKitClient client, Consumer<String> log) {
        this.client = client;
        this.log = log;
    }

    /** Asks with a dry run whether the registry accepts the peer. An outage does not count as a refusal. */
    static void verify(MeshKitClient client, Peer peer) {
        try {
            RegisterPeerRequest.Builder request = request(peer, null).toBuilder();
            request.getOptionsBuilder().setDryRun(true);
            send(client, request.build());
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw new ApiException(
                        e.code() == ErrorCode.INVALID_REQUEST ? 400 : 403,
                        "The registry rejected this agent's registration of the service " + peer.getRole() + ": "
                                + e.detail().getMessage());
            }
        }
    }

    /** Sets the record. The future completes with the stored one, or with an empty one if there is none. */
    synchronized CompletableFuture<Peer> publish(Desired next) {
        if (!next.equals(desired)) {
            if (desired == null) {
                thread.start();
            }
            desired = next;
            written = written.isDone() ? new CompletableFuture<>() : written;
            wakeups.release();
        }
        return written;
    }

    /** Returns true if the registry has accepted or refused the latest record. */
    synchronized boolean isSettled() {
        return written.isDone();
    }

    private synchronized Desired desired() {
        return Objects.requireNonNull(desired);
    }

    private synchronized void settle(Desired attempted, Peer stored) {
        if (attempted.equals(desired)) {
            written.complete(stored);
        }
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                wakeups.drainPermits();
                boolean unused = wakeups.tryAcquire(attempt(desired()).toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            // close() was called.
        } finally {
            replaceLease(null);
        }
    }

    /** Tries to store the record, and returns the time until the next attempt. */
    private Duration attempt(Desired next) {
        try {
            settle(next, write(next));
            lastFailure = null;
            return next.down() == null ? REPAIR_INTERVAL : RENEWAL_INTERVAL;
        } catch (RegistryException e) {
            if (e.code() != lastFailure && !thread.isInterrupted()) {
                log.accept("failed to update the registry, so other hosts may miss this instance or see an"
                        + " outdated status; will retry: "
                        + e.detail().getMessage());
            }
            lastFailure = e.code();
            if (e.code().retryable()) {
                return RETRY_INTERVAL;
            }
            settle(next, Peer.getDefaultInstance());
            return REPAIR_INTERVAL;
        }
    }

    private Peer write(Desired next) {
        PeerDown down = next.down();
        if (down != null) {
            // If the write fails, the lease must expire.
            replaceLease(null);
        }
        Peer stored = fetch(next.peer().getId());
        warnIfTakenOver(next.peer(), stored);
        Peer peer = PeerRecords.keepingAdditions(next.peer(), stored);
        if (DownReasons.STOPPED.equals(down)) {
            return stored.getId().isEmpty() || DownReasons.isCleanStop(stored)
                    ? stored
                    : writeDown(peer, DownReasons.STOPPED, stored);
        }
        if (down != null) {
            return writeDown(PeerRecords.renewed(peer, stored), down, stored);
        }
        if (peer.getMeta().getAnnotationsMap().equals(stored.getMeta().getAnnotationsMap())
                && lease != null
                && lease.isGood()
                && lease.id() == stored.getLease().getId()) {
            return stored;
        }
        long sentNanos = System.nanoTime();
        Peer registered = send(client, request(peer, null));
        replaceLease(
                client.leases().keepAlive(registered.getLease().getId(), LEASE_TTL, sentNanos, _ -> wakeups.release()));
        return registered;
    }

    /** Two hosts with the same name, such as cloned machines, would otherwise replace each other's peer in silence. */
    private void warnIfTakenOver(Peer own, Peer stored) {
        Optional<String> other = hostAddress(stored);
        if (lease != null && other.isPresent() && !other.equals(hostAddress(own))) {
            log.accept("the agent at " + other.get() + " also registers the peer " + own.getId()
                    + ", so only one of the two is listed; give each agent a --consul-node of its own");
        }
    }

    private static Optional<String> hostAddress(Peer peer) {
        return PeerRecords.read(peer).map(instance -> instance.node().address());
    }

    private Peer writeDown(Peer peer, PeerDown down, Peer stored) {
        if (!stored.getId().isEmpty() && stored.getStatus() != PeerStatus.PEER_STATUS_LEFT) {
            if (!down.equals(DownReasons.STOPPED)) {
                // Store the checks first, so that readers never see a peer that has left while its checks pass.
                send(client, request(peer, down).toBuilder().clearDown().build());
            }
            new DownReport(client, down, CALL_TIMEOUT).leave(peer.getId(), 0);
            return fetch(peer.getId());
        }
        return send(client, request(peer, down));
    }

    private void replaceLease(@Nullable LeaseHandle next) {
        if (lease != null && lease != next) {
            lease.close();
        }
        lease = next;
    }

    private Peer fetch(String id) {
        try {
            GetPeerRequest request = GetPeerRequest.newBuilder().setId(id).build();
            return client.call(PeerServiceGrpc.getGetPeerMethod(), request, settings(client))
                    .getPeer();
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Peer.getDefaultInstance();
        }
    }

    private static RegisterPeerRequest request(Peer peer, @Nullable PeerDown down) {
        RegisterPeerRequest.Builder request =
                RegisterPeerRequest.newBuilder().setPeer(peer).setReplace(true);
        request.getOptionsBuilder().setReason("Consul API: " + (down == null ? "healthy" : DownReasons.describe(down)));
        return (down == null ? request.setLeaseTtl(Durations.fromMillis(LEASE_TTL.toMillis())) : request.setDown(down))
                .build();
    }

    private static Peer send(MeshKitClient client, RegisterPeerRequest request) {
        return client.call(PeerServiceGrpc.getRegisterPeerMethod(), request, settings(client))
                .getPeer();
    }

    private static CallSettings settings(MeshKitClient client) {
        return client.settings().withDeadline(CALL_TIMEOUT);
    }

    /** Stops renewing the lease, and leaves the record as it is. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
