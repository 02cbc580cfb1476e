package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.MutationOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock, implemented as a leader election for the lock's name. Closing it or its client releases
 * the lock if it is held.
 *
 * <p>A process that is paused or cut off loses the lock when its lease expires. Send mutations with {@link #guarded},
 * and have your own stores reject a {@link #fencingToken} that is lower than one they have seen.
 *
 * <p>Each object is one contender, and is not reentrant: threads that compete for the lock need one each.
 */
public final class FencedLock implements BackgroundTask, AutoCloseable {
    private final LeadershipApi election;
    private final Duration ttl;
    private final Instant createdAt = Instant.now();
    private volatile @Nullable LeadershipHandle heldLeadership;
    private volatile @Nullable LeadershipHandle lastCampaign;
    private volatile LockQueues.@Nullable Wait lastWait;

    /** True from {@link #close} until the next attempt. */
    private volatile boolean isClosed;

    FencedLock(LeadershipApi election, Duration ttl) {
        this.election = election;
        this.ttl = ttl;
    }

    /**
     * Waits until this object holds the lock. See {@link #tryLock} for the order and the errors.
     *
     * @return this object, for a try-with-resources statement
     */
    public FencedLock lock() throws InterruptedException {
        var unused = tryLock(ChronoUnit.FOREVER.getDuration());
        return this;
    }

    /**
     * Acquires the lock. Contenders get it in the order in which they join the registry's queue, which has 64 places. Further
     * ones wait for a place, and the threads of one client take at most eight at a time.
     *
     * @param timeout how long to wait for other holders. The calls to the registry have the client's deadline
     * @return false if the registry has confirmed, after the timeout, that another contender holds the lock
     * @throws RegistryException if the registry refuses the request or does not answer
     * @throws IllegalStateException if this object holds the lock already, or another thread closes it meanwhile
     */
    public boolean tryLock(Duration timeout) throws InterruptedException {
        if (isHeld()) {
            throw new IllegalStateException("lock " + election.scope() + " is already held, and is not reentrant");
        }
        close();
        isClosed = false;
        long start = System.nanoTime();
        long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        try (LockQueues.Wait wait = election.client().lockQueues().join(election.scope())) {
            lastWait = wait;
            // A later close() sees the wait, and ends it.
            requireOpen();
            boolean mayQueue = wait.awaitPlace(timeoutNanos);
            for (int round = 0; ; round++) {
                try {
                    return acquire(mayQueue, start, timeoutNanos);
                } catch (RegistryException e) {
                    if (!isHeldAndNotQueued(e)) {
                        throw e;
                    }
                }
                long remainingNanos = timeoutNanos - (System.nanoTime() - start);
                if (remainingNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.sleep(Math.min(remainingNanos, Backoff.nanos(RetryPolicy.DEFAULT, round)));
            }
        }
    }

    /** Returns true if the lock has a holder, and the campaign has not asked to wait or has found the queue full. */
    private static boolean isHeldAndNotQueued(RegistryException refusal) {
        String message = refusal.detail().getMessage();
        return (refusal.code() == ErrorCode.PRECONDITION_FAILED && message.contains(" is already held by "))
                || (refusal.code() == ErrorCode.LIMIT_EXCEEDED && message.endsWith(" waiting candidates"));
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("lock " + election.scope() + " was closed while a thread waited for it");
        }
    }

    private boolean acquire(boolean mayQueue, long start, long timeoutNanos) throws InterruptedException {
        while (true) {
            requireOpen();
            LeadershipHandle handle = campaign(mayQueue);
            lastCampaign = handle;
            long remainingNanos = timeoutNanos - (System.nanoTime() - start);
            try {
                // A later close() sees the campaign, and ends it.
                requireOpen();
                if (!awaitTurn(handle, remainingNanos)) {
                    return false;
                }
                if (handle.isLeader()) {
                    heldLeadership = handle;
                    return true;
                }
                if (remainingNanos <= 0) {
                    throw RegistryException.of(
                            ErrorCode.DEADLINE_EXCEEDED,
                            "the registry granted lock " + election.scope() + " too late for its lease to be of use",
                            "Retry, or give the lock a longer TTL.");
                }
            } finally {
                if (!handle.equals(heldLeadership)) {
                    handle.close();
                }
            }
        }
    }

    /** Waits until the candidacy is elected or has ended. Returns false if the registry says that it is still waiting. */
    private static boolean awaitTurn(LeadershipHandle handle, long timeoutNanos) throws InterruptedException {
        if (timeoutNanos <= 0) {
            return handle.outcome().isDone();
        }
        try {
            var unused = handle.outcome().get(timeoutNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            return true;
        } catch (TimeoutException e) {
            // Silence may also mean that the registry is unreachable.
            return !handle.isStillWaiting();
        }
    }

    private LeadershipHandle campaign(boolean mayQueue) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        var request = CampaignRequest.newBuilder()
                .setCandidateId("lock-" + UUID.randomUUID())
                .setQueue(mayQueue);
        var campaign = election.campaignAsync(TaskStatus.Kind.LOCK, request, ttl, reason -> {});
        try {
            return campaign.get();
        } catch (InterruptedException e) {
            // A campaign that is accepted after its cancellation resigns by itself.
            if (!campaign.cancel(true)) {
                var unused = campaign.thenAccept(LeadershipHandle::close);
            }
            throw e;
        } catch (ExecutionException e) {
            // The call has failed. This rethrows its cause without the ExecutionException wrapper.
            return Blocking.await(campaign);
        }
    }

    /** Returns RUNNING while the lock is held or awaited, STOPPED if it was lost, and otherwise CLOSED. */
    @Override
    public TaskStatus taskStatus() {
        LeadershipHandle handle = lastCampaign;
        return handle == null
                ? new TaskStatus(TaskStatus.Kind.LOCK, election.scope(), TaskStatus.State.CLOSED, createdAt, null)
                : handle.taskStatus();
    }

    /** Returns true if the lock is guaranteed to be held at this moment. */
    public boolean isHeld() {
        LeadershipHandle handle = heldLeadership;
        return handle != null && handle.isLeader();
    }

    /**
     * Returns the fencing token, which is greater than that of every earlier holder.
     *
     * @throws RegistryException LEASE_EXPIRED if the lock is not held
     */
    public long fencingToken() {
        return handle().fencingToken();
    }

    /**
     * Returns options with which the registry rejects a mutation if another contender has acquired the lock since.
     *
     * @throws RegistryException LEASE_EXPIRED if the lock is not held
     */
    public MutationOptions guarded() {
        return handle().guarded();
    }

    private LeadershipHandle handle() {
        LeadershipHandle handle = heldLeadership;
        if (handle == null) {
            throw RegistryException.of(
                    ErrorCode.LEASE_EXPIRED,
                    "lock " + election.scope() + " is not held",
                    "Call lock first, or check that tryLock returns true.");
        }
        return handle;
    }

    /** Releases the lock, or ends the wait for it. Waits a second at most, and never fails. The lock can be acquired again. */
    @Override
    public void close() {
        isClosed = true;
        LockQueues.Wait wait = lastWait;
        if (wait != null) {
            wait.wake();
        }
        LeadershipHandle handle = lastCampaign;
        heldLeadership = null;
        if (handle != null) {
            handle.close();
        }
    }
}
