package io.meshkit.client;

import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages shards, the units of work or data that the registry assigns to peers (service instances). Obtain it from
 * {@link MeshKitClient#shards()}. To process shards in this process, start a worker with {@link MeshKitClient#own}.
 */
public class ShardsApi extends ShardsMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ShardsApi() {
        this(TestFakes.CLIENT);
    }

    ShardsApi(MeshKitClient client) {
        super(client);
    }

    /**
     * Creates those of the shards {@code shard-0} to {@code shard-<count - 1>} that do not exist yet, in transactions
     * of up to 256. Existing shards stay as they are, so an application can call this at each start.
     *
     * @param count 1 to 100,000
     * @param options the options of each transaction; its first shard's id is appended to any request id
     * @return the shards that were created
     */
    public List<Shard> create(String namespace, int count, MutationOptions options) {
        return Blocking.await(createAsync(namespace, count, options));
    }

    public List<Shard> create(String namespace, int count) {
        return create(namespace, count, MutationOptions.getDefaultInstance());
    }

    public CompletableFuture<List<Shard>> createAsync(String namespace, int count, MutationOptions options) {
        return client.onCallbackExecutor(new ShardCreation(client, namespace, options).create(count));
    }

    public CompletableFuture<List<Shard>> createAsync(String namespace, int count) {
        return createAsync(namespace, count, MutationOptions.getDefaultInstance());
    }
}
