package io.meshkit.client.internal.shards;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.client.internal.calls.Failures;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this process as a shard worker and maintains the lease under which it holds its shards. If the lease is not
 * renewed in time, for example because the registry is unreachable, the worker is suspended first. This class then
 * checks whether the lease is still alive, and either resumes with it or reports that it has ended. Must be used only
 * on the worker's event loop.
 */
public final class WorkerLease {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSlots.LOGGER_NAME);

    /** The timeout of {@link #verifyLease} grows to the full TTL in this many steps. */
    private static final int TIMEOUT_STEPS = 9;

    private final OwnerContext context;
    private final WorkerEventLoop eventLoop;
    private final IdempotentRetry retry;
    private final Supervision supervision;
    private final Worker worker;
    private final Duration ttl;
    private final Consumer<Runnable> oncePeerIsRegistered;
    private final Events events;
    private long leaseId;

    /** The lease that {@link #close} has stopped renewing, until the worker is removed. */
    private long closedLeaseId;

    private @Nullable KeptLease handle;
    /** Valid while at least a third of the TTL remains. Null while the worker is suspended or has no lease. */
    private @Nullable LeaseGuard leaseGuard;

    private boolean closed;
    private boolean credentialRejected;

    /** Receives changes of the lease's state on the event loop. */
    public interface Events {

        /** The lease is valid, and the worker may work on shards. */
        void resumed(long lease, LeaseGuard leaseGuard);

        /** The lease may be about to expire, and the worker must stop working on its shards. */
        void suspended();

        /** The lease has ended with all its claims. The listener decides when to {@link #register} again. */
        void ended();

        /** The registry has permanently rejected the worker. */
        void refused(RegistryException error);
    }

    public WorkerLease(
            OwnerContext context,
            WorkerEventLoop eventLoop,
            IdempotentRetry retry,
            Supervision supervision,
            Worker worker,
            Duration ttl,
            Consumer<Runnable> oncePeerIsRegistered,
            Events events) {
        this.context = context;
        this.eventLoop = eventLoop;
        this.retry = retry;
        this.worker = worker;
        this.ttl = ttl;
        this.oncePeerIsRegistered = oncePeerIsRegistered;
        this.events = events;
        this.supervision = supervision;
    }

    /** Registers the worker as soon as its peer (this process's service instance record) is registered. */
    public void register() {
        oncePeerIsRegistered.accept(() -> eventLoop.execute(this::registerNow));
    }

    private void registerNow() {
        if (closed || leaseId != 0) {
            return;
        }
        long sentNanos = context.nanoTime();
        RegisterWorkerRequest request = RegisterWorkerRequest.newBuilder()
                .setOptions(newMutationOptions())
                .setWorker(worker)
                .setLeaseTtl(Durations.fromMillis(ttl.toMillis()))
                .build();
        retry.send(OwnershipServiceGrpc.getRegisterWorkerMethod(), request, () -> !closed, (response, rejection) -> {
            if (response != null && !response.getWorker().getAcceptsReports()) {
                // A quorum below feature level 6 would count a shard that fails to start as served.
                var unused = sendRemoveWorker(response.getWorker().getLease().getId(), Duration.ZERO, ttl);
                events.refused(RegistryException.precondition(
                        "the registry is too old for the workers of this SDK, because it is below feature" + " level 6",
                        "Upgrade the registry to 0.6.0 or later and finalize the upgrade, then start the worker"
                                + " again."));
            } else if (response != null) {
                adoptLease(response.getWorker().getLease().getId(), sentNanos);
            } else if (rejection != null) {
                onRegistrationRejected(rejection);
            }
        });
    }

    private static MutationOptions newMutationOptions() {
        return MutationOptions.newBuilder().setRequestId(RequestIds.next()).build();
    }

    private void onRegistrationRejected(RegistryException rejection) {
        credentialRejected = Failures.isCredentialError(rejection.code());
        if (rejection.code() == ErrorCode.INVALID_REQUEST) {
            events.refused(rejection);
            return;
        }
        RegistryException problem =
                rejection.code() == ErrorCode.ALREADY_EXISTS ? nodeIdInUse(toString(), rejection) : rejection;
        supervision.retry(problem, () -> eventLoop.execute(this::register));
    }

    private void adoptLease(long lease, long sentNanos) {
        if (closed) {
            // The worker was closed while the call was in flight, so remove its record.
            var unused = sendRemoveWorker(lease, Duration.ZERO, ttl);
            return;
        }
        leaseId = lease;
        credentialRejected = false;
        KeptLease newHandle = context.keepAlive(
                lease,
                ttl,
                sentNanos,
                reason -> eventLoop.execute(() -> {
                    if (leaseId == lease) {
                        suspend(reason);
                    }
                }),
                supervision.part());
        supervision.succeeded();
        handle = newHandle;
        leaseGuard = new LeaseGuard(newHandle.lastsFor(), ttl);
        events.resumed(lease, leaseGuard);
    }

    /** Suspends the worker once less than a third of the TTL remains. Must be called periodically. */
    public void suspendIfExpiring() {
        if (leaseGuard != null && !leaseGuard.isValid()) {
            suspend("lease " + leaseId + " was not extended in time");
        }
    }

    private void suspend(String reason) {
        if (leaseGuard == null) {
            return;
        }
        supervision.failed(workStopped(reason));
        stopKeepAlives();
        events.suspended();
        verifyLease(0);
    }

    private void stopKeepAlives() {
        if (leaseGuard != null) {
            leaseGuard.invalidate();
            leaseGuard = null;
        }
        if (handle != null) {
            handle.stop().run();
            handle = null;
        }
    }

    /** Sends keep-alives until it is known whether the lease is still alive. */
    private void verifyLease(int attempt) {
        long lease = leaseId;
        if (closed || lease == 0 || leaseGuard != null) {
            return;
        }
        long sentNanos = context.nanoTime();
        KeepAliveRequest request = KeepAliveRequest.newBuilder().addIds(lease).build();
        // Only a third of the TTL is left, so the first attempts use short timeouts.
        Duration timeout =
                ttl.multipliedBy(Math.min(attempt + 1, TIMEOUT_STEPS)).dividedBy(TIMEOUT_STEPS);
        var unused = context.call(LeaseServiceGrpc.getKeepAliveMethod(), request, timeout)
                .whenComplete((response, failure) -> eventLoop.execute(() -> {
                    if (leaseId != lease || leaseGuard != null) {
                        return;
                    }
                    credentialRejected = failure != null
                            && Failures.isCredentialError(Problems.of(failure).code());
                    if (failure != null) {
                        supervision.retry(
                                Problems.of(failure), () -> eventLoop.execute(() -> verifyLease(attempt + 1)));
                    } else if (response.getLeases(0).getState() == LeaseState.LEASE_STATE_ENDED) {
                        end();
                    } else {
                        adoptLease(lease, sentNanos);
                    }
                }));
    }

    /** Handles the rejection of a claim or release that was made under the lease. */
    public void refused(long lease, @Nullable RegistryException error) {
        if (lease == 0 || lease != leaseId || error == null) {
            return;
        }
        // These errors mean that the worker record was removed, or belongs to another process.
        if (error.code() == ErrorCode.LEASE_EXPIRED || error.code() == ErrorCode.NOT_FOUND) {
            end();
        }
    }

    private void end() {
        boolean wasActive = leaseGuard != null;
        stopKeepAlives();
        leaseId = 0;
        if (wasActive) {
            supervision.failed(workStopped("its lease has expired or was revoked"));
            events.suspended();
        }
        events.ended();
    }

    /** Asks the registry to move the worker's shards to others, and passes the callback true on success. */
    public void retire(Duration timeout, Consumer<Boolean> callback) {
        RetireWorkerRequest request = RetireWorkerRequest.newBuilder()
                .setNamespace(worker.getNamespace())
                .setNodeId(worker.getNodeId())
                .setLeaseId(leaseId)
                .build();
        var unused = context.call(OwnershipServiceGrpc.getRetireWorkerMethod(), request, timeout)
                .whenComplete((response, failure) -> eventLoop.execute(() -> callback.accept(failure == null)));
    }

    /**
     * Removes the worker after all work has stopped. If the call fails, the lease expires by itself.
     *
     * @param restartWindow how long its shards should wait for the next process with its id; may be zero
     */
    public void remove(Duration restartWindow, Duration timeout, Runnable callback) {
        close();
        long lease = closedLeaseId;
        closedLeaseId = 0;
        if (lease == 0) {
            callback.run();
            return;
        }
        var unused = sendRemoveWorker(lease, restartWindow, timeout)
                .whenComplete((response, failure) -> eventLoop.execute(() -> {
                    if (failure != null) {
                        LOG.debug("failed to remove {}; its lease will expire", this, failure);
                    }
                    callback.run();
                }));
    }

    private CompletableFuture<WorkerMutationResponse> sendRemoveWorker(
            long lease, Duration restartWindow, Duration timeout) {
        RemoveWorkerRequest.Builder request = RemoveWorkerRequest.newBuilder()
                .setNamespace(worker.getNamespace())
                .setNodeId(worker.getNodeId())
                .setLeaseId(lease);
        if (!restartWindow.isZero()) {
            request.setRestartWindow(Durations.fromMillis(restartWindow.toMillis()));
        }
        return context.call(OwnershipServiceGrpc.getRemoveWorkerMethod(), request.build(), timeout);
    }

    /** Registers the worker again after it was removed. */
    public void reopen() {
        closed = false;
        register();
    }

    /** Stops sending keep-alives. */
    public void close() {
        closed = true;
        stopKeepAlives();
        closedLeaseId = leaseId == 0 ? closedLeaseId : leaseId;
        leaseId = 0;
    }

    /** Returns true if the last registration or keep-alive was rejected because of the credential. */
    public boolean isCredentialRejected() {
        return credentialRejected;
    }

    public boolean isHeld() {
        return leaseId != 0;
    }

    @Override
    public String toString() {
        return "worker " + worker.getNamespace() + "/" + worker.getNodeId();
    }

    private static RegistryException nodeIdInUse(String worker, RegistryException rejection) {
        return RegistryException.of(
                rejection.code(),
                "another process has the peer id of " + worker
                        + ", or an earlier process exited without deregistering: "
                        + rejection.detail().getMessage(),
                "Give each process its own peer id with ShardOwnerOptions.withNodeId(). This process gets its shards"
                        + " when the other process's lease expires.");
    }

    private static RegistryException workStopped(String reason) {
        return RegistryException.of(
                ErrorCode.LEASE_EXPIRED,
                "this worker has stopped serving its shards, because " + reason,
                "The worker resumes automatically once it has a valid lease. If this repeats, check the connection to"
                        + " the registry and the credential, and look for long pauses of this process.");
    }
}
