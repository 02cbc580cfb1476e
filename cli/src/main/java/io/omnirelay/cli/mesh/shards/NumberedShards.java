package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.ShellWord;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Implements {@code mesh shards delete --count}, which undoes {@code mesh shards create} with the same count. */
final class NumberedShards {
    private static final Pattern ID = Pattern.compile("shard-(0|[1-9]\\d{0,8})");

    private static final int BATCH_MAX = DomainLimits.TRANSACTION_OPERATIONS_MAX;

    private NumberedShards() {}

    static int delete(MeshCommand mesh, String namespace, int count, MutationFlags flags) {
        if (count < 1) {
            throw OptionValues.invalid("--count", Integer.toString(count), "1 or more");
        }
        BulkChange.refuseSingleChangeOptions("--count", flags);
        try (Session session = mesh.session()) {
            List<Shard> shards = find(session, namespace, count);
            String records = BulkChange.count(shards.size(), "shard") + " in " + namespace;
            BulkChange.announce(records, mesh.streams());
            flags.confirm("delete", namespace, mesh.streams());
            for (int from = 0; from < shards.size(); from += BATCH_MAX) {
                TransactRequest request = deletion(shards.subList(from, Math.min(shards.size(), from + BATCH_MAX)));
                try {
                    session.call(TransactionServiceGrpc.getTransactMethod(), request, flags.options());
                } catch (RegistryException e) {
                    if (from > 0 && !flags.dryRun) {
                        mesh.streams().note("deleted " + from + " of " + records + " before this error");
                    }
                    throw e;
                }
            }
            mesh.print(
                    ListShardsResponse.newBuilder().addAllShards(shards).build(),
                    () -> mesh.streams().out().println((flags.dryRun ? "would delete " : "deleted ") + records));
        }
        return 0;
    }

    private static List<Shard> find(Session session, String namespace, int count) {
        List<Shard> shards = session.client()
                .shards()
                .list(ListShardsRequest.newBuilder().setNamespace(namespace).build())
                .filter(shard -> {
                    Matcher id = ID.matcher(shard.getShardId());
                    return id.matches() && Integer.parseInt(id.group(1)) < count;
                })
                .toList();
        if (shards.isEmpty()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    namespace + " has none of the shards from shard-0 to shard-" + (count - 1),
                    "To list its shards, run: omnirelay mesh shards list --namespace " + ShellWord.quote(namespace));
        }
        return shards;
    }

    private static TransactRequest deletion(List<Shard> shards) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        shards.forEach(shard -> request.addOperationsBuilder()
                .getDeleteShardBuilder()
                .setNamespace(shard.getNamespace())
                .setShardId(shard.getShardId()));
        return request.build();
    }
}
