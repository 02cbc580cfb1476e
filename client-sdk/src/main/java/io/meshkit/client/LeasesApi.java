package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.LeaseStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Renews and inspects the leases of peers, workers and election candidates. A lease expires unless it is renewed within
 * its TTL. Obtain it from {@link MeshKitClient#leases()}.
 */
public class LeasesApi extends LeasesMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected LeasesApi() {
        this(TestFakes.CLIENT);
    }

    LeasesApi(MeshKitClient client) {
        super(client);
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
}
