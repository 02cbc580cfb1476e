package io.meshkit.client;

import io.meshkit.client.internal.threads.Answer;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Leases of peers, leaders and candidates. */
public class LeasesApi {
    private final MeshKitClient client;

    /** A fake for tests: only what is overridden answers. */
    protected LeasesApi() {
        this(Fake.CLIENT);
    }

    LeasesApi(MeshKitClient client) {
        this.client = client;
    }

    /**
     * Keeps the lease alive until the handle is closed or the lease is lost.
     *
     * @param id        as registering or campaigning answered
     * @param ttl       as it was asked for
     * @param sentNanos {@link System#nanoTime} before the request that took the lease was sent
     */
    public LeaseHandle keepAlive(long id, Duration ttl, long sentNanos, LeaseListener listener) {
        return client.keeper().keep(id, ttl, client.clock().at(sentNanos), listener);
    }

    /** Extends the leases once. One status per id, in order. */
    public List<LeaseStatus> keepAlive(List<Long> ids) {
        return Answer.of(keepAliveAsync(ids));
    }

    public CompletableFuture<List<LeaseStatus>> keepAliveAsync(List<Long> ids) {
        return client.ask(
                LeaseServiceGrpc.getKeepAliveMethod(),
                KeepAliveRequest.newBuilder().addAllIds(ids).build(),
                KeepAliveResponse::getLeasesList);
    }

    /** What remains of the leases; extends none. One status per id, in order. */
    public List<LeaseStatus> list(List<Long> ids) {
        return Answer.of(listAsync(ids));
    }

    public CompletableFuture<List<LeaseStatus>> listAsync(List<Long> ids) {
        return client.ask(
                LeaseServiceGrpc.getListLeasesMethod(),
                ListLeasesRequest.newBuilder().addAllIds(ids).build(),
                ListLeasesResponse::getLeasesList);
    }

    public GetLeaseSummaryResponse summary() {
        return Answer.of(summaryAsync());
    }

    public CompletableFuture<GetLeaseSummaryResponse> summaryAsync() {
        return client.callAsync(
                LeaseServiceGrpc.getGetLeaseSummaryMethod(), GetLeaseSummaryRequest.getDefaultInstance());
    }
}
