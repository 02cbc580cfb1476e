package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Implements one call of {@link ShardsApi#create}. It lists the namespace's shards, and creates the missing ones from
 * {@code shard-0} to {@code shard-<count - 1>} in transactions of up to 256.
 */
final class ShardCreation {
    private static final int COUNT_MAX = 100_000;
    /** The maximum number of operations in one transaction, as limited by the API. */
    private static final int BATCH_MAX = 256;

    private final MeshKitClient client;
    private final String namespace;
    private final MutationOptions options;
    private final List<Shard> createdShards = new ArrayList<>();

    ShardCreation(MeshKitClient client, String namespace, MutationOptions options) {
        this.client = client;
        this.namespace = namespace;
        this.options = options;
    }

    CompletableFuture<List<Shard>> create(int count) {
        if (count < 1 || count > COUNT_MAX || namespace.isEmpty()) {
            return CompletableFuture.failedFuture(RegistryException.invalid(
                    "cannot create " + count + " shards in namespace '" + namespace + "'",
                    namespace.isEmpty() ? "Specify a namespace." : "Specify a count from 1 to " + COUNT_MAX + "."));
        }
        ListShardsRequest listRequest =
                ListShardsRequest.newBuilder().setNamespace(namespace).build();
        return client.shards().listAsync(listRequest).thenCompose(existingShards -> {
            Set<String> ids = existingShards.stream().map(Shard::getShardId).collect(Collectors.toSet());
            return create(IntStream.range(0, count)
                    .mapToObj(number -> "shard-" + number)
                    .filter(id -> !ids.contains(id))
                    .toList());
        });
    }

    private CompletableFuture<List<Shard>> create(List<String> ids) {
        CompletableFuture<?> chain = CompletableFuture.completedFuture(null);
        for (int from = 0; from < ids.size(); from += BATCH_MAX) {
            List<String> batch = ids.subList(from, Math.min(ids.size(), from + BATCH_MAX));
            chain = chain.thenCompose(
                            _ -> client.callAsync(TransactionServiceGrpc.getTransactMethod(), buildTransaction(batch)))
                    .thenAccept(response ->
                            response.getRecordsList().forEach(record -> createdShards.add(record.getShard())));
        }
        return chain.thenApply(done -> List.copyOf(createdShards));
    }

    private TransactRequest buildTransaction(List<String> ids) {
        TransactRequest.Builder request = TransactRequest.newBuilder().setOptions(options);
        if (!options.getRequestId().isEmpty()) {
            // Each batch needs its own request id, or it would be treated as a retry of the first batch.
            request.getOptionsBuilder().setRequestId(options.getRequestId() + "." + ids.getFirst());
        }
        ids.forEach(id -> request.addOperationsBuilder()
                .getUpsertShardBuilder()
                .getShardBuilder()
                .setNamespace(namespace)
                .setShardId(id));
        return request.build();
    }
}
