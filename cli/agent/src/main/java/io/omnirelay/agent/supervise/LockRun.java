package io.omnirelay.agent.supervise;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.LeadershipHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.CampaignRequest;
import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh lock}: runs a command while holding a distributed lock. The lock is a leader election in the
 * registry, and its name is called the <em>scope</em>.
 *
 * <p>The client renews the lock's lease after a third of its TTL. If renewals fail and only a third of the TTL remains,
 * the command gets SIGTERM; if only a tenth remains, SIGKILL. The lock is released only after all the command's
 * processes have ended.
 */
public final class LockRun implements WrappedRun {
    private static final long POLL_MS = 50;
    private static final long RETRY_MS = 500;
    /** How long a campaign may go on after a signal. If it is abandoned, it can block the lock for a whole TTL. */
    private static final long STOP_GRACE_MS = 1_000;

    private static final int HOST_CHARS_MAX = 80;

    private final MeshKitClient client;
    private final String scope;
    private final Duration ttl;
    private final @Nullable Duration acquireTimeout;
    private final Consumer<String> log;
    private final String candidateId = generateCandidateId();
    private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();
    private final long startNanos = System.nanoTime();
    private @Nullable String stopSignal;
    private boolean interrupted;

    /** @param acquireTimeout how long to wait for the lock, or null for no limit */
    public LockRun(
            MeshKitClient client, String scope, Duration ttl, @Nullable Duration acquireTimeout, Consumer<String> log) {
        this.client = client;
        this.scope = scope;
        this.ttl = ttl;
        this.acquireTimeout = acquireTimeout;
        this.log = log;
    }

    /** Returns a unique candidate id, which tells operators where the holder runs. */
    private static String generateCandidateId() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName().replaceAll("[^A-Za-z0-9.-]", "");
        } catch (UnknownHostException e) {
            host = "unknown";
        }
        return "lock-" + host.substring(0, Math.min(host.length(), HOST_CHARS_MAX)) + "-"
                + ProcessHandle.current().pid() + "-"
                + UUID.randomUUID().toString().substring(0, 8);
    }

    @Override
    public void signal(String name) {
        signals.add(name);
    }

    /**
     * Acquires the lock, runs the command and returns its exit code.
     *
     * @throws RegistryException PRECONDITION_FAILED if the lock stays taken; LEASE_EXPIRED if it was lost and the
     *     command was stopped
     */
    @Override
    public int run(List<String> command) throws InterruptedException {
        ProcessTree.requireProgram(command);
        TokenRenewal renewal = new TokenRenewal(client);
        try {
            for (boolean isFirstAttempt = true; stopSignal == null; isFirstAttempt = false) {
                try (LeadershipHandle handle = campaign(isFirstAttempt)) {
                    if (handle != null && awaitElection(handle)) {
                        return runWhileHolding(handle, command);
                    }
                }
                pause(RETRY_MS);
            }
        } finally {
            // During an outage, waiting for the renewal would delay the stop.
            if (stopSignal == null) {
                renewal.close();
            }
        }
        interrupted = stopSignal.equals("INT");
        return Signals.exitCode(stopSignal);
    }

    @Override
    public boolean wasInterrupted() {
        return interrupted;
    }

    /** Enters the election. Returns null after a signal, or a retryable error in any attempt but the first. */
    private @Nullable LeadershipHandle campaign(boolean isFirstAttempt) throws InterruptedException {
        try {
            return awaitUnlessStopped(client.leadership(scope)
                    .campaignAsync(
                            CampaignRequest.newBuilder()
                                    .setCandidateId(candidateId)
                                    .setKind("lock")
                                    .setQueue(!Duration.ZERO.equals(acquireTimeout)),
                            ttl,
                            reason -> {}));
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.PRECONDITION_FAILED && Duration.ZERO.equals(acquireTimeout)) {
                throw lockHeld(scope, e.detail().getMessage());
            }
            if (e.code() == ErrorCode.FORBIDDEN) {
                throw withHint(
                        e,
                        "An administrator can create a credential for this lock with: omnirelay mesh access grant NAME"
                                + " --lock "
                                + scope + " --context-out DIR");
            }
            if (!e.code().retryable()) {
                throw e;
            }
            if (isFirstAttempt || hasTimedOut()) {
                throw withHint(e, "The command was not run. Check the quorum with omnirelay doctor.");
            }
            return null;
        }
    }

    /** Returns the campaign's handle, or null if a signal has arrived and the registry does not answer soon. */
    private @Nullable LeadershipHandle awaitUnlessStopped(Future<LeadershipHandle> campaign)
            throws InterruptedException {
        while (stopSignal == null) {
            takePendingSignal();
            try {
                return campaign.get(stopSignal == null ? POLL_MS : STOP_GRACE_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                // Look for a signal again.
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RegistryException error ? error : new IllegalStateException(e);
            }
        }
        campaign.cancel(true);
        return null;
    }

    /** Waits until the lock is held with over half its TTL left. Returns false if the lease is lost or on a signal. */
    private boolean awaitElection(LeadershipHandle handle) throws InterruptedException {
        if (!handle.elected().isDone()) {
            log.accept("waiting for lock " + scope);
        }
        takePendingSignal();
        while (stopSignal == null && handle.lease().isGood()) {
            if (handle.isLeader() && !leaseRemainsAtMostFraction(handle, 2)) {
                return true;
            }
            if (!handle.elected().isDone() && hasTimedOut()) {
                throw lockHeld(scope, "another process still holds lock " + scope);
            }
            pause(POLL_MS);
        }
        return false;
    }

    private boolean hasTimedOut() {
        return acquireTimeout != null && System.nanoTime() - startNanos >= acquireTimeout.toNanos();
    }

    private void takePendingSignal() throws InterruptedException {
        pause(0);
    }

    /** Sleeps until the time is up or a signal arrives. Before the command runs, SIGHUP and SIGQUIT also mean stop. */
    private void pause(long millis) throws InterruptedException {
        String signal = stopSignal == null ? signals.poll(millis, TimeUnit.MILLISECONDS) : null;
        if (signal != null && (Signals.isStopSignal(signal) || signal.equals("HUP") || signal.equals("QUIT"))) {
            stopSignal = signal;
        }
    }

    private int runWhileHolding(LeadershipHandle handle, List<String> command) throws InterruptedException {
        Map<String, String> environment = Map.of(
                "OMNIRELAY_FENCING_SCOPE", scope, "OMNIRELAY_FENCING_TOKEN", Long.toString(handle.fencingToken()));
        try (ProcessTree tree = ProcessTree.start(new Launch(command, environment, Launch.Mode.JOB, Duration.ZERO))) {
            while (!tree.hasExited() && !leaseRemainsAtMostFraction(handle, 3)) {
                forwardSignal(tree);
            }
            boolean isLockLost = !tree.hasExited();
            // On another thread, because a blocked standard error must not let the command outlive the lock.
            Thread notice = Thread.ofPlatform()
                    .daemon()
                    .unstarted(
                            () -> log.accept("stopping the command, because lock " + scope + " could not be renewed"));
            if (isLockLost) {
                notice.start();
            }
            // This also stops the processes that an exited command has left behind.
            if (tree.isRunning()) {
                tree.signalAll("TERM");
            }
            long deadlineNanos = System.nanoTime() + ttl.toNanos();
            while (tree.isRunning()
                    && !leaseRemainsAtMostFraction(handle, 10)
                    && System.nanoTime() - deadlineNanos < 0) {
                forwardSignal(tree);
            }
            int exitCode = tree.killAndAwait(log);
            if (isLockLost) {
                notice.join();
                throw RegistryException.of(
                        ErrorCode.LEASE_EXPIRED,
                        "the command was stopped, because the lease of lock " + scope
                                + " was revoked or could not be renewed",
                        "Check the quorum with omnirelay doctor. To tolerate longer outages, increase --ttl.");
            }
            interrupted = tree.wasInterrupted();
            return exitCode;
        }
    }

    private void forwardSignal(ProcessTree tree) throws InterruptedException {
        String signal = signals.poll(POLL_MS, TimeUnit.MILLISECONDS);
        if (signal != null && Signals.isStopSignal(signal)) {
            tree.signalAll(signal);
        } else if (signal != null) {
            tree.signalRoot(signal);
        }
    }

    /** Returns true if at most {@code ttl / divisor} of the lease is certain to remain. */
    private boolean leaseRemainsAtMostFraction(LeadershipHandle handle, int divisor) {
        return handle.lease().remaining().compareTo(ttl.dividedBy(divisor)) <= 0;
    }

    private static RegistryException lockHeld(String scope, String message) {
        return RegistryException.precondition(
                message, "The command was not run. To see the holder, run: omnirelay mesh leaders get " + scope);
    }

    /** Also drops the advice to repeat the same request id: an unanswered campaign expires with its lease. */
    private static RegistryException withHint(RegistryException error, String hint) {
        return new RegistryException(
                error.detail().toBuilder().setHint(hint).clearApplied().build());
    }
}
