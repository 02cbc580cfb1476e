package io.meshkit.client;

import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import java.util.concurrent.CompletableFuture;

/**
 * Manages peers, which are the registered instances of your services. Obtain it from {@link MeshKitClient#peers()}. To
 * keep this process registered, use {@link ServiceRegistration} instead.
 */
public class PeersApi extends PeersMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected PeersApi() {
        this(TestFakes.CLIENT);
    }

    PeersApi(MeshKitClient client) {
        super(client);
    }

    /** Reports that a drain has finished. */
    public PeerMutationResponse drained(String id, MutationOptions options) {
        return Blocking.await(drainedAsync(id, options));
    }

    public PeerMutationResponse drained(String id) {
        return drained(id, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<PeerMutationResponse> drainedAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getDrainPeerMethod(),
                DrainPeerRequest.newBuilder()
                        .setId(id)
                        .setComplete(true)
                        .setOptions(options)
                        .build());
    }

    public CompletableFuture<PeerMutationResponse> drainedAsync(String id) {
        return drainedAsync(id, MutationOptions.getDefaultInstance());
    }
}
