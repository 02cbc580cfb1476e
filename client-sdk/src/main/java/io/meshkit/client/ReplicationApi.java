package io.meshkit.client;

import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.VerifyReplicationResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Sets up replication between regions, and fails over between them. Each region is a quorum; the primary accepts writes
 * and the others follow it. Each call is first sent to the quorum of the client's configured endpoints, called "this
 * quorum" or "this region" below. Obtain it from {@link MeshKitClient#replication()}.
 */
public class ReplicationApi extends ReplicationMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ReplicationApi() {
        this(TestFakes.CLIENT);
    }

    ReplicationApi(MeshKitClient client) {
        super(client);
    }

    /** Compares the records of this region with those of each other one, page by page; the deadline is per page. */
    public VerifyReplicationResponse verify() {
        return Blocking.await(verifyAsync());
    }

    public CompletableFuture<VerifyReplicationResponse> verifyAsync() {
        return client.onCallbackExecutor(new ComparisonPages(client).fetchAll());
    }
}
