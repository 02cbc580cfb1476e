package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.ResignResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's campaigns that may exist in the registry although nobody acts on them, because the campaign or the
 * resignation got no answer. The next campaign for the same scope ends them first. Otherwise it would wait behind them
 * until their leases expire, and report that somebody else holds the lock. Thread-safe.
 */
final class AbandonedCampaigns {
    /** Most names of locks are never used again. A campaign that is forgotten here ends with its lease. */
    private static final int REMEMBERED_MAX = 256;

    private final MeshKitClient client;
    private final Deque<Abandoned> campaigns = new ArrayDeque<>();

    /** @param withdrawal makes idempotent calls that end the campaign */
    private record Abandoned(String scope, Supplier<CompletableFuture<?>> withdrawal) {}

    AbandonedCampaigns(MeshKitClient client) {
        this.client = client;
    }

    /** Remembers a campaign with an unknown outcome. Sending it again with its request id reveals its lease. */
    void add(CampaignRequest request) {
        add(new Abandoned(
                request.getScope(),
                () -> client.callDirect(LeadershipServiceGrpc.getCampaignMethod(), request, client.settings())
                        .thenCompose(response -> resign(ResignRequest.newBuilder()
                                .setScope(request.getScope())
                                .setCandidateId(request.getCandidateId())
                                .setLeaseId(response.getLeaseId())
                                .build()))));
    }

    /**
     * Remembers a resignation until it has succeeded. The next campaign may begin before the attempt has failed.
     *
     * @return the outcome of the attempt
     */
    CompletableFuture<Void> add(ResignRequest request, CompletableFuture<Void> attempt) {
        Abandoned campaign = new Abandoned(
                request.getScope(),
                () -> attempt.exceptionallyCompose(_ -> resign(request).thenRun(() -> {})));
        add(campaign);
        return attempt.thenRun(() -> forget(campaign));
    }

    private synchronized void add(Abandoned campaign) {
        if (campaigns.size() == REMEMBERED_MAX) {
            campaigns.removeFirst();
        }
        campaigns.addLast(campaign);
    }

    /** Starts {@code next} when the scope has no abandoned campaigns. Fails instead if the registry does not answer. */
    <T> CompletableFuture<T> withdrawBefore(String scope, Supplier<CompletableFuture<T>> next) {
        Abandoned campaign = find(scope);
        if (campaign == null) {
            return next.get();
        }
        return campaign.withdrawal()
                .get()
                .handle((response, failure) -> {
                    // A rejection means that the campaign has ended already, or was never accepted.
                    if (failure != null && isUnanswered(failure)) {
                        throw Problems.of(failure);
                    }
                    return forget(campaign);
                })
                .thenCompose(forgotten -> withdrawBefore(scope, next));
    }

    /** A refused credential says nothing about the campaign, and may be replaced. */
    private static boolean isUnanswered(Throwable failure) {
        RegistryException problem = Problems.of(failure);
        return problem.code().retryable()
                || problem.code() == ErrorCode.UNAUTHENTICATED
                || problem.detail().getApplied() == ErrorDetail.Applied.APPLIED_UNKNOWN;
    }

    private synchronized @Nullable Abandoned find(String scope) {
        return campaigns.stream()
                .filter(campaign -> campaign.scope().equals(scope))
                .findFirst()
                .orElse(null);
    }

    private synchronized boolean forget(Abandoned campaign) {
        return campaigns.remove(campaign);
    }

    private CompletableFuture<ResignResponse> resign(ResignRequest request) {
        return client.callDirect(LeadershipServiceGrpc.getResignMethod(), request, client.settings());
    }
}
