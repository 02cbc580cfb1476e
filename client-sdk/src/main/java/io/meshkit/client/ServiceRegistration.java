package io.meshkit.client;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.TaskArguments;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this process as a peer (a service instance), and renews its lease in the background until it is closed. If
 * the lease is lost, it registers again as soon as the registry is available. The <em>description</em> is the
 * {@link Peer} that the application supplies: its id, role, endpoints and labels. If another client changes it in the
 * registry, the registration restores it within one TTL, and at most 15 seconds.
 *
 * <p>A peer id belongs to one process. When another process registers under the same id, as in a rolling update, this
 * registration reports that it was replaced and stops its keep-alives. Closing it then does not affect the other
 * process. If that process leaves first, as in a failed rollout, this one registers again. Thread-safe.
 */
public final class ServiceRegistration implements BackgroundTask, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRegistration.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** How often a registration that was replaced checks whether the other process has left. */
    private static final Duration SUCCESSOR_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final MeshKitClient client;
    private final String peerId;
    private final Duration ttl;
    private final RegistrationCalls calls;
    private final Listener listener;
    private final @Nullable HealthSampler health;
    private final Supervision supervision;
    private final Callback listenerCallback;
    private final Executor listenerExecutor;
    private final Loop loop;
    private volatile PeerDown closeReason = DownReasons.STOPPED;

    // Guarded by this.
    private Description description;
    private State state = State.REGISTERING;
    private final List<Runnable> onRegisteredTasks = new ArrayList<>();

    /** The last lease. A lost one stays, so that the task shows the loss until the peer is registered again. */
    private @Nullable Lease lease;

    /** True if the last attempt was rejected because of the credential. */
    private boolean credentialRejected;

    /** Completes when the peer has left or that has failed; null until the registration is closed. */
    private @Nullable CompletableFuture<?> deregistration;

    /** @param version counts the application's updates */
    private record Description(Peer peer, long version) {}

    /**
     * @param description what was registered with the lease
     * @param loss completes with the reason if the lease is lost
     */
    private record Lease(
            LeaseHandle handle, PeerLease grant, Description description, CompletableFuture<String> loss) {}

    /** The state of a registration. */
    public enum State {
        /** Registration is being attempted, with retries. */
        REGISTERING,
        REGISTERED,
        /** Another process has registered under the id. This one registers again if that one leaves. */
        REPLACED,
        /**
         * The registry rejects the description or the credential. In the second case registration is still retried,
         * because a credential can be renewed and permissions can be granted.
         */
        REFUSED,
        CLOSED
    }

    /** Receives the registration's events, one call at a time, in order. It may block. */
    public interface Listener {
        /** The peer was registered, and this is its record in the registry. */
        default void registered(Peer record) {}

        /** The lease was lost; the peer is registered again as soon as possible. */
        default void lost(String reason) {}

        /** Another process has registered under the peer id and replaced this one. */
        default void replaced(Peer replacement) {}

        /** Another client changed the peer's record, and it was restored. The text lists the fields, for a log. */
        default void repaired(String change) {}

        /** Registration failed. If {@code last} is true, it is not retried until the description is corrected. */
        default void failed(RegistryException cause, boolean last) {}
    }

    private ServiceRegistration(
            MeshKitClient client, Peer peer, Duration ttl, Listener listener, @Nullable Supplier<PeerHealth> health) {
        TaskArguments.requireId("peer id", peer.getId());
        TaskArguments.requireTtl(ttl);
        this.client = client;
        this.description = new Description(peer, 0);
        this.peerId = peer.getId();
        this.ttl = ttl;
        this.calls = new RegistrationCalls(client, peerId, ttl);
        this.listener = Objects.requireNonNull(listener, "listener");
        this.supervision = client.supervisor().start(TaskStatus.Kind.REGISTRATION, peerId);
        this.listenerCallback = supervision.callback("the listener");
        this.listenerExecutor = client.callbacks().newSerialExecutor();
        this.health = health == null ? null : new HealthSampler(health, supervision.callback("the health supplier"));
        this.loop = new Loop(supervision, new Steps());
    }

    /** The same as {@link MeshKitClient#register(Peer, Duration)}. */
    public static ServiceRegistration start(MeshKitClient client, Peer peer, Duration ttl) {
        return start(client, peer, ttl, new Listener() {});
    }

    /** Like {@link #start(MeshKitClient, Peer, Duration)}, with a listener for its events. */
    public static ServiceRegistration start(MeshKitClient client, Peer peer, Duration ttl, Listener listener) {
        return new ServiceRegistration(client, peer, ttl, listener, null).begin();
    }

    /**
     * Like {@link #start(MeshKitClient, Peer, Duration)}, and reports the peer's health. Clients of the service prefer
     * other peers if this one has an error rate of 0.5 or more, or signals full backpressure.
     *
     * @param health called every second; an exception counts as an error rate of 1. A change that crosses one of these
     *     two thresholds is reported at once, and any other change at most once per TTL
     */
    public static ServiceRegistration start(
            MeshKitClient client, Peer peer, Duration ttl, Supplier<PeerHealth> health) {
        return start(client, peer, ttl, health, new Listener() {});
    }

    /** Like {@link #start(MeshKitClient, Peer, Duration, Supplier)}, with a listener for its events. */
    public static ServiceRegistration start(
            MeshKitClient client, Peer peer, Duration ttl, Supplier<PeerHealth> health, Listener listener) {
        return new ServiceRegistration(client, peer, ttl, listener, Objects.requireNonNull(health, "health")).begin();
    }

    private ServiceRegistration begin() {
        // Warn if DNS or xDS cannot resolve a role with this name.
        ServiceRules.nameWarning(description.peer().getRole()).ifPresent(LOG::warn);
        client.registrations().add(this);
        loop.wakeWithin(Duration.ZERO);
        supervision.onClientClose(() -> beginClosing(DownReasons.STOPPED, CLOSE_TIMEOUT));
        return this;
    }

    private void notifyListener(Runnable event) {
        listenerExecutor.execute(() -> listenerCallback.invoke(event));
    }

    String peerId() {
        return peerId;
    }

    /** Runs the task when the peer is registered, or immediately if it already is. The task must not block. */
    void onceRegistered(Runnable task) {
        synchronized (this) {
            if (state != State.REGISTERED) {
                onRegisteredTasks.add(task);
                return;
            }
        }
        task.run();
    }

    public synchronized State state() {
        if (!isRegistering()) {
            return state;
        }
        return credentialRejected ? State.REFUSED : State.REGISTERING;
    }

    /** The loss of the lease is handled after any call that is in flight, but must show at once. */
    private synchronized boolean isRegistering() {
        return state == State.REGISTERING
                || (state == State.REGISTERED
                        && lease != null
                        && !lease.handle().isGood());
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    /** Waits until the peer is registered. Returns false on timeout, or if it is replaced, closed or invalid. */
    public synchronized boolean awaitRegistered(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (isRegistering()) {
            long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (remainingMs <= 0) {
                return false;
            }
            wait(remainingMs);
        }
        return state == State.REGISTERED;
    }

    /** Changes the description, for example to another address or other labels; returns at once. */
    public synchronized void update(Peer description) {
        if (!description.getId().equals(peerId)) {
            throw new IllegalArgumentException("cannot change the peer id; this registration is for " + peerId);
        }
        this.description = new Description(description, this.description.version() + 1);
        if (state == State.REFUSED) {
            state = State.REGISTERING;
            supervision.restart();
        }
        loop.retryWithin(Duration.ZERO);
    }

    /** Brings the registry in line with the description. An update or the loss of the lease wakes it. */
    private final class Steps implements Loop.Task {
        /** A lease that was lost, until it is known whether another process has taken the id. */
        private @Nullable PeerLease lost;

        @Override
        public Duration step() {
            State current;
            Description wanted;
            boolean isUpdated;
            synchronized (ServiceRegistration.this) {
                if (state == State.REGISTERED && lease != null && lease.loss().isDone()) {
                    state = State.REGISTERING;
                    lost = lease.grant();
                    String reason = lease.loss().join();
                    notifyListener(() -> listener.lost(reason));
                }
                current = state;
                wanted = description;
                isUpdated = lease != null && lease.description().version() != wanted.version();
            }
            switch (current) {
                case REGISTERING -> {
                    boolean isReplaced = lost != null && yieldToSuccessor(lost);
                    // Asking again would mistake the lease of an attempt whose response was lost for a successor's.
                    lost = null;
                    if (!isReplaced) {
                        registerOrReplace(wanted);
                    }
                }
                case REGISTERED -> {
                    if (isUpdated) {
                        registerOrReplace(wanted);
                    }
                }
                case REPLACED -> registerIfIdIsFree(wanted);
                case REFUSED, CLOSED -> {}
            }
            return state() == State.REPLACED ? SUCCESSOR_CHECK_INTERVAL : Loop.UNTIL_WOKEN;
        }

        @Override
        public Duration onFailure(RegistryException problem, Duration backoff) {
            synchronized (ServiceRegistration.this) {
                if (state == State.REPLACED || state == State.CLOSED) {
                    LOG.debug("failed to register peer {}, which is {}", peerId, state, problem);
                    return SUCCESSOR_CHECK_INTERVAL;
                }
                credentialRejected = Failures.isCredentialError(problem.code());
            }
            notifyListener(() -> listener.failed(problem, false));
            return backoff;
        }
    }

    /** Returns true if the lease was lost to another process, and enters the state REPLACED. */
    private boolean yieldToSuccessor(PeerLease lost) {
        Peer existing = calls.findPeer();
        if (existing == null || !existing.hasLease() || !isNewerLease(existing.getLease(), lost)) {
            return false;
        }
        if (transitionTo(State.REPLACED, null)) {
            supervision.stopWhileReplaced(RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "another process has registered as peer " + peerId + ", so this one is no longer registered",
                    "This is expected in a rolling update. Otherwise give each process its own peer id."));
            notifyListener(() -> listener.replaced(existing));
        }
        return true;
    }

    /** Registers again if the process that took over the id is gone, but never replaces one that has come since. */
    private void registerIfIdIsFree(Description wanted) {
        Peer existing = calls.findPeer();
        if (existing == null) {
            register(wanted, calls::register);
        } else if (existing.getStatus() != PeerStatus.PEER_STATUS_ALIVE) {
            register(wanted, peer -> calls.replace(existing, peer));
        }
    }

    private void registerOrReplace(Description wanted) {
        try {
            register(wanted, calls::registerOrReplace);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.INVALID_REQUEST || !refuse(wanted, e)) {
                throw e;
            }
        }
    }

    /** Stops until the next update. Returns false if the application has already replaced the invalid description. */
    private synchronized boolean refuse(Description invalid, RegistryException cause) {
        if (invalid.version() != description.version() || !transitionTo(State.REFUSED, null)) {
            return false;
        }
        supervision.stop(cause);
        notifyListener(() -> listener.failed(cause, true));
        return true;
    }

    private void register(Description wanted, Function<Peer, PeerMutationResponse> call) {
        Peer peer =
                health == null ? wanted.peer() : HealthReporter.withTimestampedHealth(wanted.peer(), health.sample());
        long sentNanos = client.clock().getAsLong();
        Peer record = call.apply(peer).getPeer();
        long id = record.getLease().getId();
        Supervision leaseSupervision = supervision.part();
        CompletableFuture<String> loss = new CompletableFuture<>();
        LeaseListener onLost = reason -> {
            loss.complete(reason);
            loop.retryWithin(Duration.ZERO);
        };
        LeaseHandle handle = client.leaseKeeper().startRenewing(id, ttl, sentNanos, onLost, leaseSupervision);
        if (!transitionTo(State.REGISTERED, new Lease(handle, record.getLease(), wanted, loss))) {
            deregister(handle, CLOSE_TIMEOUT);
            return;
        }
        notifyListener(() -> listener.registered(record));
        new RecordRepair(
                        client,
                        wanted.peer(),
                        id,
                        ttl,
                        change -> notifyListener(() -> listener.repaired(change)),
                        problem -> notifyListener(() -> listener.failed(problem, false)))
                .start(leaseSupervision.part());
        if (health != null) {
            HealthReporter.start(client, health, peer, id, ttl, leaseSupervision);
        }
    }

    /**
     * Returns true if the other lease was granted after ours. The grant times are compared too, because lease ids can
     * go backwards when a forced region failover loses recent writes.
     */
    private static boolean isNewerLease(PeerLease other, PeerLease ownLease) {
        return other.getId() != ownLease.getId()
                && (other.getId() > ownLease.getId()
                        || Timestamps.compare(other.getGrantedAt(), ownLease.getGrantedAt()) > 0);
    }

    /** Changes the state and the lease. Returns false if the registration is already closed. */
    private synchronized boolean transitionTo(State next, @Nullable Lease newLease) {
        if (state == State.CLOSED) {
            return false;
        }
        if (lease != null) {
            lease.handle().close();
        }
        if (state == State.REPLACED && next == State.REGISTERED) {
            supervision.restart();
        }
        state = next;
        credentialRejected = false;
        lease = newLease;
        if (next == State.REGISTERED) {
            supervision.succeeded();
            onRegisteredTasks.forEach(ClientThreads.BACKGROUND::execute);
            onRegisteredTasks.clear();
        }
        notifyAll();
        return true;
    }

    /** Deregisters the peer (status {@code left}), waiting at most a second. On failure, the lease expires instead. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Like {@link #close()}, but keeps trying for this long instead of one second. If clients of the service must see
     * the deregistration before this process stops, allow enough time for a Raft leader election.
     */
    public void close(Duration timeout) {
        close(DownReasons.STOPPED, timeout);
    }

    /** Like {@link #close(Duration)}, with a reason that operators can see; see {@link DownReasons#of}. */
    public void close(PeerDown cause, Duration timeout) {
        Blocking.awaitUninterruptibly(beginClosing(cause, timeout), timeout);
    }

    private CompletableFuture<?> beginClosing(PeerDown cause, Duration timeout) {
        client.registrations().remove(this);
        synchronized (this) {
            if (deregistration != null) {
                return deregistration;
            }
            LeaseHandle existing = state == State.REGISTERED && lease != null ? lease.handle() : null;
            closeReason = cause;
            transitionTo(State.CLOSED, null);
            supervision.close();
            // A registration in flight deregisters when it completes, which can take long in an outage.
            CompletableFuture<Void> lastStep =
                    loop.currentStep().completeOnTimeout(null, CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            deregistration = existing == null
                    ? lastStep
                    : CompletableFuture.allOf(lastStep, client.release(() -> deregister(existing, timeout)));
            client.supervisor().awaitOnClose(deregistration);
            return deregistration;
        }
    }

    private void deregister(LeaseHandle existing, Duration timeout) {
        existing.close();
        try {
            new DownReport(client, closeReason, timeout).leave(peerId, existing.id());
        } catch (RegistryException | IllegalStateException e) {
            LOG.debug("failed to mark peer {} as left; its lease will expire", peerId, e);
        }
    }
}
