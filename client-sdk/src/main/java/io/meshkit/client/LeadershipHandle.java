package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.watches.ManagedListener;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.WatchResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A handle to one candidacy in a leader election, and to the leadership once it is elected. It keeps the candidate's
 * lease alive until it or its client is closed, and stops if the lease is lost. Thread-safe.
 *
 * <p>{@link #isLeader} is conservative, but a thread can pause between checking and acting. Only the fencing token
 * makes writes safe, so send every mutation with {@link #guarded}.
 */
public final class LeadershipHandle implements BackgroundTask, AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final LeadershipApi election;
    private final String candidateId;
    private final CompletableFuture<Long> elected = new CompletableFuture<>();
    private final Consumer<String> onLost;
    private final Supervision supervision;
    private volatile LeaseHandle lease;

    /** The call that gives up the candidacy, or null until the handle is closed. */
    private @Nullable CompletableFuture<Void> resignation;

    @SuppressWarnings("NullAway.Init") // The lease is set before the handle is published.
    LeadershipHandle(LeadershipApi election, String candidateId, Supervision supervision, Consumer<String> onLost) {
        this.supervision = supervision;
        this.election = election;
        this.candidateId = candidateId;
        this.onLost = onLost;
    }

    /** Starts renewing the lease of an accepted campaign. */
    LeadershipHandle start(CampaignResponse response, Duration ttl, long sentNanos) {
        if (response.getElected()) {
            elected.complete(response.getFencingToken());
        }
        lease = election.client()
                .leaseKeeper()
                .startRenewing(response.getLeaseId(), ttl, sentNanos, new Listener(), supervision);
        // A forced failover to another region loses recent writes, so the registry may forget that this candidate was
        // elected while its lease survives. After a failover, treat the lease as lost unless each keep-alive confirms
        // the token.
        var unused = elected.thenAccept(
                token -> lease.requireStatus(status -> !election.hasFailedOver() || status.getFencingToken() == token));
        if (!response.getElected() && !supervision.isClosed()) {
            watchScope();
        }
        return this;
    }

    /** Watches the election's record (its "scope"), to learn of being elected sooner than from the next keep-alive. */
    private void watchScope() {
        Supervision part = supervision.part();
        CompletableFuture<Void> unneeded = new CompletableFuture<>();
        Watch watch = election.watch(new ManagedListener() {
            @Override
            public Supervision owner() {
                return part;
            }

            @Override
            public boolean isExemptFromLimit() {
                return true;
            }

            @Override
            public void onRefused(RegistryException cause) {
                // A credential may campaign without the right to watch. The keep-alives then report the election.
                if (cause.code() == ErrorCode.FORBIDDEN) {
                    unneeded.complete(null);
                }
            }

            @Override
            public void onMessage(WatchResponse message) {
                message.getState().getRecordsList().forEach(record -> onRecord(record.getLeadership()));
                message.getChange()
                        .getEventsList()
                        .forEach(event -> onRecord(event.getRecord().getLeadership()));
            }
        });
        var unused = CompletableFuture.anyOf(elected, unneeded).whenComplete((result, failure) -> watch.close());
    }

    private void onRecord(Leadership record) {
        if (record.getLeaderId().equals(candidateId) && record.getLeaseId() == lease.id()) {
            elected.complete(record.getFencingToken());
        }
    }

    private final class Listener implements LeaseListener {
        @Override
        public void kept(LeaseStatus status) {
            if (status.getFencingToken() > 0) {
                elected.complete(status.getFencingToken());
            }
        }

        @Override
        public void lost(String reason) {
            elected.completeExceptionally(candidacyEnded(reason));
            onLost.accept(reason);
        }
    }

    /** Completes with the fencing token when the candidate leads; fails with LEASE_EXPIRED if it never will. */
    public CompletableFuture<Long> elected() {
        return elected.isDone() ? elected.copy() : election.client().onCallbackExecutor(elected.copy());
    }

    /** Like {@link #elected}, for stages that do not block. */
    CompletableFuture<Long> outcome() {
        return elected;
    }

    /** Asks the registry whether another candidate still leads. Throws if there is no answer. */
    boolean isStillWaiting() {
        LeaseStatus status = election.client()
                .call(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder().addIds(lease.id()).build())
                .getLeases(0);
        if (status.getFencingToken() > 0) {
            elected.complete(status.getFencingToken());
        }
        return status.getState() == LeaseState.LEASE_STATE_ALIVE && !elected.isDone();
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    /** Returns true if the candidate is guaranteed to be the leader at this moment. */
    public boolean isLeader() {
        return elected.isDone() && !elected.isCompletedExceptionally() && lease.isGood();
    }

    /** Returns the fencing token, or throws LEASE_EXPIRED unless {@link #isLeader} is true. */
    public long fencingToken() {
        if (!isLeader()) {
            throw RegistryException.of(
                    ErrorCode.LEASE_EXPIRED,
                    "this candidate is not the leader of scope " + election.scope(),
                    "Wait until it is elected. If it has lost its lease, start a new campaign.");
        }
        return elected.join();
    }

    /** Adds the fencing token, so that the registry rejects the mutation if another leader was elected since. */
    public MutationOptions guarded(MutationOptions options) {
        return options.toBuilder()
                .setFencingScope(election.scope())
                .setFencingToken(fencingToken())
                .build();
    }

    /** Like {@link #guarded(MutationOptions)}, without other options. */
    public MutationOptions guarded() {
        return guarded(MutationOptions.getDefaultInstance());
    }

    /** Returns the candidate's lease. */
    public LeaseHandle lease() {
        return lease;
    }

    /** Gives up the leadership or the position in the queue. The next candidate is elected immediately. */
    public void resign() {
        lease.close();
        elected.completeExceptionally(
                candidacyEnded("the candidate has resigned from the election for scope " + election.scope()));
        election.resign(candidateId, lease.id());
    }

    /** Like {@link #resign}, but waits at most a second and never fails. If the call fails, the lease expires. */
    @Override
    public void close() {
        Blocking.awaitUninterruptibly(release(), CLOSE_TIMEOUT);
    }

    /**
     * Closes the handle without waiting. The future completes when the registry has answered or the call has failed.
     */
    CompletableFuture<Void> release() {
        lease.close();
        elected.completeExceptionally(
                candidacyEnded("the leadership handle for scope " + election.scope() + " was closed"));
        synchronized (this) {
            if (resignation == null) {
                resignation = election.tryToResign(candidateId, lease.id(), CLOSE_TIMEOUT);
            }
            return resignation;
        }
    }

    /** Calls the onLost listener, unless the candidacy has already ended. */
    void notifyOfClosedClient() {
        if (lease.isGood()) {
            lease.close();
            onLost.accept("the client was closed");
        }
    }

    private static RegistryException candidacyEnded(String reason) {
        return RegistryException.of(ErrorCode.LEASE_EXPIRED, reason, "To become the leader, start a new campaign.");
    }
}
