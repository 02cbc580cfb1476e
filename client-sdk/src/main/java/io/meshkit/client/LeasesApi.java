package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Blocking;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Renews and inspects the leases of peers, workers and election candidates. A lease expires unless it is renewed within
 * its TTL. Obtain it from {@link MeshKitClient#leases()}.
 */
public class LeasesApi {
    private final MeshKitClient client;

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected LeasesApi() {
        this(TestFakes.CLIENT);
    }

    LeasesApi(MeshKitClient client) {
        this.client = client;
    }

    /**
     * Renews the lease in the background until the handle is closed or the lease is lost.
     *
     * @param id the lease id from the registration or campaign
     * @param ttl the TTL that was requested
     * @param sentNanos the value of {@link System#nanoTime} from before that request was sent
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if the id or the TTL is not positive
     */
    public LeaseHandle keepAlive(long id, Duration ttl, long sentNanos, LeaseListener listener) {
        Objects.requireNonNull(listener, "listener");
        if (id <= 0) {
            throw RegistryException.invalid(
                    "the lease id " + id + " is invalid",
                    "Use the lease id that the registration or campaign returned.");
        }
        if (ttl.compareTo(Duration.ZERO) <= 0) {
            throw RegistryException.invalid(
                    "the TTL " + Quantities.format(ttl) + " is not positive",
                    "Use the TTL with which the lease was requested.");
        }
        Supervision supervision = client.supervisor().start(TaskStatus.Kind.LEASE, Long.toString(id));
        Callback callback = supervision.callback("the listener");
        Executor executor = client.callbacks().newSerialExecutor();
        LeaseListener guarded = new LeaseListener() {
            @Override
            public void kept(LeaseStatus status) {
                executor.execute(() -> callback.invoke(() -> listener.kept(status)));
            }

            @Override
            public void lost(String reason) {
                executor.execute(() -> callback.invoke(() -> listener.lost(reason)));
            }
        };
        return client.leaseKeeper()
                .startRenewing(id, ttl, client.clock().fromSystemNanos(sentNanos), guarded, supervision);
    }

    /** Renews the leases once, and returns one status per id, in order. */
    public List<LeaseStatus> keepAlive(List<Long> ids) {
        return Blocking.await(keepAliveAsync(ids));
    }

    public CompletableFuture<List<LeaseStatus>> keepAliveAsync(List<Long> ids) {
        return client.callAndMap(
                LeaseServiceGrpc.getKeepAliveMethod(),
                KeepAliveRequest.newBuilder().addAllIds(ids).build(),
                KeepAliveResponse::getLeasesList);
    }

    /** Returns the status of each lease, in order, without renewing it. */
    public List<LeaseStatus> list(List<Long> ids) {
        return Blocking.await(listAsync(ids));
    }

    public CompletableFuture<List<LeaseStatus>> listAsync(List<Long> ids) {
        return client.callAndMap(
                LeaseServiceGrpc.getListLeasesMethod(),
                ListLeasesRequest.newBuilder().addAllIds(ids).build(),
                ListLeasesResponse::getLeasesList);
    }

    public GetLeaseSummaryResponse summary() {
        return Blocking.await(summaryAsync());
    }

    public CompletableFuture<GetLeaseSummaryResponse> summaryAsync() {
        return client.callAsync(
                LeaseServiceGrpc.getGetLeaseSummaryMethod(), GetLeaseSummaryRequest.getDefaultInstance());
    }
}
