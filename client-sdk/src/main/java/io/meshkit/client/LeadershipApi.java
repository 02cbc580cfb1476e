package io.meshkit.client;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RequestIds;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.UserFuture;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetLeadershipRequest;
import io.meshkit.v1.GetLeadershipResponse;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.WatchLeadershipsRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader election for one scope, which is the name that candidates compete for, such as "billing". Obtain it from
 * {@link MeshKitClient#leadership}.
 */
public class LeadershipApi {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipApi.class);

    private final MeshKitClient client;
    private final String scope;

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected LeadershipApi() {
        this(TestFakes.CLIENT, "fake");
    }

    LeadershipApi(MeshKitClient client, String scope) {
        this.client = client;
        this.scope = scope;
    }

    /** Returns the current leadership record. */
    public Leadership get() {
        return Blocking.await(getAsync());
    }

    public CompletableFuture<Leadership> getAsync() {
        return client.callAndMap(
                LeadershipServiceGrpc.getGetLeadershipMethod(),
                GetLeadershipRequest.newBuilder().setScope(scope).build(),
                GetLeadershipResponse::getLeadership);
    }

    /**
     * Campaigns, joins the queue if another candidate leads, and keeps the lease alive in the background.
     *
     * @param onLost called once when the candidacy or the leadership is lost, after which the caller must stop acting
     *     as the leader; it may block and campaign again
     * @return a handle, without waiting for the election; see {@link LeadershipHandle#elected()}
     * @throws io.meshkit.api.RegistryException if the campaign is rejected
     */
    public LeadershipHandle campaign(String candidateId, Duration ttl, Consumer<String> onLost) {
        return Blocking.await(campaignAsync(candidateId, ttl, onLost));
    }

    public CompletableFuture<LeadershipHandle> campaignAsync(
            String candidateId, Duration ttl, Consumer<String> onLost) {
        return campaignAsync(
                CampaignRequest.newBuilder().setCandidateId(candidateId).setQueue(true), ttl, onLost);
    }

    /** Like {@link #campaign(String, Duration, Consumer)}, with the labels, kind and queueing from the request. */
    public LeadershipHandle campaign(CampaignRequest.Builder request, Duration ttl, Consumer<String> onLost) {
        return Blocking.await(campaignAsync(request, ttl, onLost));
    }

    public CompletableFuture<LeadershipHandle> campaignAsync(
            CampaignRequest.Builder request, Duration ttl, Consumer<String> onLost) {
        return campaignAsync(TaskStatus.Kind.CANDIDACY, request, ttl, onLost);
    }

    /** Campaigns as a task of this kind. */
    CompletableFuture<LeadershipHandle> campaignAsync(
            TaskStatus.Kind kind, CampaignRequest.Builder request, Duration ttl, Consumer<String> onLost) {
        Objects.requireNonNull(onLost, "onLost");
        Supervision supervision;
        try {
            supervision = client.supervisor().start(kind, scope);
        } catch (IllegalStateException closed) {
            return CompletableFuture.failedFuture(closed);
        }
        Callback callback = supervision.callback("the onLost listener");
        CompletableFuture<LeadershipHandle> campaign = campaignAsync(
                supervision,
                request,
                ttl,
                reason -> client.callbacks().executeListener(() -> callback.invoke(() -> onLost.accept(reason))));
        supervision.onClientClose(() -> {
            var unused = campaign.thenAccept(LeadershipHandle::notifyOfClosedClient);
            resignWhenAccepted(campaign);
        });
        // Cancelling the result does not cancel the call, which could then hold the leadership until its lease expires.
        CompletableFuture<LeadershipHandle> result = new CompletableFuture<>();
        var unused = campaign.whenComplete((handle, failure) -> {
            if (failure != null) {
                result.completeExceptionally(FutureFailures.unwrap(failure));
            } else if (!result.complete(handle)) {
                var unusedRelease = handle.release();
            }
        });
        return UserFuture.of(
                result,
                Function.identity(),
                LeadershipHandle::close,
                client.callbacks().forStages());
    }

    /**
     * Campaigns under a supervision, which the handle closes, or which is closed if the call fails.
     *
     * @param onLost must not block, like the stages that depend on the result
     */
    CompletableFuture<LeadershipHandle> campaignAsync(
            Supervision supervision, CampaignRequest.Builder request, Duration ttl, Consumer<String> onLost) {
        try {
            CampaignRequest campaignRequest = request.setScope(scope)
                    .setTtl(Durations.fromMillis(ttl.toMillis()))
                    .build();
            return client.abandonedCampaigns()
                    .withdrawBefore(scope, () -> {
                        // The lease's TTL is counted from when the request was sent, which errs on the safe side.
                        long sentNanos = client.clock().getAsLong();
                        return send(campaignRequest)
                                .thenApply(response -> new LeadershipHandle(
                                                this, campaignRequest.getCandidateId(), supervision, onLost)
                                        .start(response, ttl, sentNanos));
                    })
                    .whenComplete((handle, failure) -> {
                        if (failure != null) {
                            supervision.close();
                        }
                    });
        } catch (RuntimeException e) {
            supervision.close();
            throw e;
        }
    }

    private CompletableFuture<CampaignResponse> send(CampaignRequest request) {
        // A caller that sets the options may retry with its own request id, and expects the same campaign.
        if (request.hasOptions()) {
            return client.callDirect(LeadershipServiceGrpc.getCampaignMethod(), request, client.settings());
        }
        CampaignRequest identified = request.toBuilder()
                .setOptions(MutationOptions.newBuilder().setRequestId(RequestIds.next()))
                .build();
        return send(identified).whenComplete((response, failure) -> {
            if (failure != null && Problems.of(failure).detail().getApplied() == ErrorDetail.Applied.APPLIED_UNKNOWN) {
                client.abandonedCampaigns().add(identified);
            }
        });
    }

    /** Gives up a campaign that may still be in flight. */
    void resignWhenAccepted(CompletableFuture<LeadershipHandle> campaign) {
        client.supervisor().awaitOnClose(campaign.thenCompose(LeadershipHandle::release));
    }

    /** Watches the scope's record. */
    Watch watch(WatchListener listener) {
        return client.watch(WatchLeadershipsRequest.newBuilder().setScope(scope).build(), listener);
    }

    void resign(String candidateId, long lease) {
        client.call(LeadershipServiceGrpc.getResignMethod(), resignation(candidateId, lease));
    }

    /** Resigns in the background, and only logs a failure. */
    CompletableFuture<Void> tryToResign(String candidateId, long lease, Duration timeout) {
        ResignRequest request = resignation(candidateId, lease);
        CompletableFuture<Void> attempt = client.release(() -> client.call(
                LeadershipServiceGrpc.getResignMethod(),
                request,
                client.settings().withDeadline(timeout)));
        return client.abandonedCampaigns().add(request, attempt).exceptionally(failure -> {
            LOG.debug("failed to resign from scope {}; its lease will expire", scope, failure);
            return null;
        });
    }

    MeshKitClient client() {
        return client;
    }

    private ResignRequest resignation(String candidateId, long lease) {
        return ResignRequest.newBuilder()
                .setScope(scope)
                .setCandidateId(candidateId)
                .setLeaseId(lease)
                .build();
    }

    String scope() {
        return scope;
    }

    /** Returns true if the client has seen a failover to another region, which may have lost the election's result. */
    boolean hasFailedOver() {
        return client.failovers() > 0;
    }
}
