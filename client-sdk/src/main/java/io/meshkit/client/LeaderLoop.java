package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.TaskArguments;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.client.internal.threads.ApplicationCode;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.MutationOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task in only one process at a time, using leader election. It campaigns for a scope (the name of the
 * election), runs the task while it leads, and campaigns again until it is closed. The task runs on a separate thread,
 * which is interrupted when the leadership ends or is about to.
 *
 * <p>The interrupt comes a third of the TTL before the lease can expire, by this process's own clock. A paused or slow
 * process may keep working regardless, so its mutations should use {@link Term#guarded}: the registry rejects them once
 * another leader is elected. The loop campaigns again only after the task has returned, so one process never runs the
 * task twice at a time. Thread-safe.
 */
public final class LeaderLoop implements BackgroundTask, AutoCloseable {
    private static final int TTL_MARGIN_DIVISOR = 3;
    private static final int CHECKS_PER_TTL = 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** A failure of the task is over once the next candidacy has lasted this long without another. */
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A task that has not returned this long after its interrupt is reported. */
    private static final long RETURN_TIMEOUT_SECONDS = 10;

    private final MeshKitClient client;
    private final String scope;
    private final String candidateId;
    private final Duration ttl;
    private final Work work;
    private final Thread thread;
    private final ApplicationCode origin = ApplicationCode.ofCurrentThread();
    private final Supervision supervision;
    private final Supervision workSupervision;

    /** Ends the loop's waits. Interrupts are meant only for the task, which may also set the flag itself. */
    private final CompletableFuture<Void> closing = new CompletableFuture<>();

    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** What the loop's thread is waiting on. */
    private final Semaphore wakeups = new Semaphore(0);

    private @Nullable Term term;

    /** The task that only the leader runs. */
    @FunctionalInterface
    public interface Work {
        /**
         * Called each time the candidate is elected. When it returns or throws, the leadership is given up.
         *
         * @param term reports whether this process still leads, and fences its mutations
         * @throws Exception which is logged like any error, after which this process campaigns again
         */
        void lead(Term term) throws Exception;
    }

    private LeaderLoop(MeshKitClient client, String scope, String candidateId, Duration ttl, Work work) {
        this.client = client;
        this.scope = scope;
        this.candidateId = candidateId;
        this.ttl = ttl;
        this.work = work;
        this.supervision = client.supervisor().start(TaskStatus.Kind.LEADER_LOOP, scope);
        this.workSupervision = supervision.part();
        this.thread =
                Thread.ofPlatform().name("meshkit-leader-" + scope).daemon().unstarted(this::run);
    }

    /** The same as {@link MeshKitClient#lead}. */
    public static LeaderLoop start(MeshKitClient client, String scope, String candidateId, Duration ttl, Work work) {
        TaskArguments.requireId("scope", scope);
        TaskArguments.requireId("candidate id", candidateId);
        TaskArguments.requireTtl(ttl);
        LeaderLoop loop = new LeaderLoop(client, scope, candidateId, ttl, Objects.requireNonNull(work, "work"));
        loop.thread.start();
        loop.supervision.onClientClose(loop::beginClosing);
        return loop;
    }

    /** One period of leadership, from the election to its end. Thread-safe. */
    public final class Term {
        private final LeadershipHandle handle;
        private final Supervision overdue = supervision.part();
        private boolean working = true;
        private boolean ended;

        private Term(LeadershipHandle handle) {
            this.handle = handle;
        }

        /** Returns true if enough of the lease remains to act as the leader. Once false, it stays false. */
        public boolean isLeading() {
            synchronized (LeaderLoop.this) {
                return !ended && handle.isLeader();
            }
        }

        public long fencingToken() {
            return handle.fencingToken();
        }

        /** Adds the fencing token, so that the registry rejects the mutation if another leader was elected since. */
        public MutationOptions guarded(MutationOptions options) {
            return handle.guarded(options);
        }

        /** Like {@link #guarded(MutationOptions)}, without other options. */
        public MutationOptions guarded() {
            return guarded(MutationOptions.getDefaultInstance());
        }

        private void end() {
            synchronized (LeaderLoop.this) {
                if (!ended && working) {
                    thread.interrupt();
                    var unused =
                            scheduleOffTimer(this::reportIfOverdue, TimeUnit.SECONDS.toNanos(RETURN_TIMEOUT_SECONDS));
                }
                ended = true;
            }
        }

        /** An interrupt closes the file that the task is using, which can block, and it does so under the lock. */
        private boolean scheduleOffTimer(Runnable step, long delayNanos) {
            return client.schedule(() -> ClientThreads.BACKGROUND.execute(step), delayNanos);
        }

        private void reportIfOverdue() {
            synchronized (LeaderLoop.this) {
                if (!working) {
                    return;
                }
            }
            RegistryException problem = RegistryException.precondition(
                    "the leader's task has not returned " + RETURN_TIMEOUT_SECONDS
                            + " s after its leadership term ended",
                    "Change the task to return when it is interrupted. Until it returns, this process cannot resign or"
                            + " campaign again.");
            if (closing.isDone()) {
                supervision.warnAfterClose(problem);
            } else {
                overdue.failed(problem);
            }
        }

        /** Records that the work has returned, after which the thread is not interrupted. */
        private void onWorkReturned() {
            synchronized (LeaderLoop.this) {
                working = false;
                ended = true;
                // Clear an interrupt that was meant for the work.
                var unused = Thread.interrupted();
            }
            overdue.close();
        }

        /** Ends the term if only a third of the TTL remains, and otherwise schedules the next check. */
        private void checkLease() {
            if (isLeading() && handle.lease().remaining().compareTo(ttl.dividedBy(TTL_MARGIN_DIVISOR)) > 0) {
                if (scheduleOffTimer(this::checkLease, ttl.toNanos() / CHECKS_PER_TTL)) {
                    return;
                }
                // The client is closed, so the lease will not be renewed.
            }
            end();
        }
    }

    /** Returns true if this process is currently the leader. */
    public synchronized boolean isLeading() {
        return term != null && term.isLeading();
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    private void run() {
        try {
            while (!closing.isDone()) {
                long pauseNanos;
                try {
                    pauseNanos = campaignAndLead();
                } catch (RuntimeException | Error e) {
                    supervision.failed(Problems.of(e));
                    pauseNanos = supervision.nextBackoffNanos();
                }
                Blocking.awaitUninterruptibly(closing, Duration.ofNanos(pauseNanos));
            }
        } finally {
            finished.complete(null);
        }
    }

    /** Runs one candidacy, and returns the pause before the next. Throws if the campaign fails. */
    private long campaignAndLead() {
        LeadershipApi election = client.leadership(scope);
        Supervision candidacy = supervision.part();
        CampaignRequest.Builder request =
                CampaignRequest.newBuilder().setCandidateId(candidateId).setQueue(true);
        // A client thread makes the call, so that a token supplier or observer that blocks cannot stop the loop.
        CompletableFuture<LeadershipHandle> campaign = CompletableFuture.supplyAsync(
                        () -> election.campaignAsync(
                                candidacy, request, ttl, reason -> ClientThreads.BACKGROUND.execute(this::endTerm)),
                        ClientThreads.BACKGROUND)
                .thenCompose(Function.identity());
        if (!awaitUnlessClosed(campaign)) {
            election.resignWhenAccepted(campaign);
            return 0;
        }
        try (LeadershipHandle handle = campaign.join()) {
            supervision.succeeded();
            candidacy.schedule(workSupervision::succeeded, RECOVERY_NANOS);
            if (awaitUnlessClosed(handle.outcome()) && handle.isLeader()) {
                lead(new Term(handle));
            }
        }
        return workSupervision.nextBackoffNanos();
    }

    /** Waits until the future has succeeded or failed. Returns false if the loop is closed. */
    private boolean awaitUnlessClosed(CompletableFuture<?> future) {
        wakeups.drainPermits();
        var unused = future.whenComplete((result, failure) -> wakeups.release());
        while (!future.isDone() && !closing.isDone()) {
            wakeups.acquireUninterruptibly();
        }
        return !closing.isDone();
    }

    /** Ends the current term if its lease is lost. */
    private synchronized void endTerm() {
        if (term != null && !term.handle.isLeader()) {
            term.end();
        }
    }

    private void lead(Term newTerm) {
        synchronized (this) {
            if (closing.isDone()) {
                return;
            }
            // A thread of the application may have interrupted this one after the previous term.
            var unused = Thread.interrupted();
            term = newTerm;
        }
        newTerm.checkLease();
        Throwable thrown = origin.run(() -> work.lead(newTerm));
        boolean wasLeading = newTerm.isLeading();
        newTerm.onWorkReturned();
        if (thrown == null) {
            workSupervision.succeeded();
        } else if (wasLeading || !isCausedByEndOfTerm(thrown)) {
            workSupervision.failed(TaskErrors.thrownBy("the task", thrown));
        }
    }

    private static boolean isCausedByEndOfTerm(Throwable thrown) {
        return thrown instanceof InterruptedException
                || (thrown instanceof RegistryException error
                        && (error.isInterrupt()
                                || error.code() == ErrorCode.LEASE_EXPIRED
                                || error.code() == ErrorCode.STALE_FENCING_TOKEN));
    }

    /** Interrupts the work, and resigns when it has returned. Waits up to a second for this. Never fails. */
    @Override
    public void close() {
        beginClosing();
        if (Thread.currentThread() != thread) {
            Blocking.awaitUninterruptibly(finished, CLOSE_TIMEOUT);
        }
    }

    private void beginClosing() {
        client.supervisor().awaitOnClose(finished, this::resignIfCalledByTask);
        supervision.close();
        synchronized (this) {
            closing.complete(null);
            if (term != null) {
                term.end();
            }
        }
        wakeups.release();
    }

    /** A task that closes the client cannot return before the client is closed, so the loop resigns for it. */
    private synchronized void resignIfCalledByTask() {
        if (Thread.currentThread() == thread && term != null) {
            var unused = term.handle.release().thenRun(() -> finished.complete(null));
        }
    }

    /** Waits until the work has returned. Returns false on timeout. */
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
        thread.join(Math.max(1, timeout.toMillis()));
        return !thread.isAlive();
    }
}
