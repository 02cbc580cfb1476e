package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.TextTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh workers}: exposes the shard ownership protocol to scripts. A worker is a process that registers
 * with a lease, claims the shards assigned to it, and releases them when they move. It belongs to a peer (a service
 * instance), which the API calls its "node".
 *
 * <p>A shard's epoch increases whenever its owner changes or a worker stops holding it, and serves as a fencing token.
 */
@Manages(RecordGroup.WORKERS)
@Command(
        name = "workers",
        description = {
            "Manages workers: the processes that work on shards.",
            "In Java the SDK does all of this; these commands are for scripts and other languages."
        },
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent and the parameters are set by picocli.
public final class WorkersCommand {
    private static final TextTable<ShardClaimOutcome> OUTCOMES = TextTable.<ShardClaimOutcome>builder()
            .name("SHARD", ShardClaimOutcome::getShardId)
            .state("OUTCOME", outcome -> Names.format(outcome.getKind()))
            .number("EPOCH", ShardClaimOutcome::getEpoch)
            .text("HOLDER", ShardClaimOutcome::getHolderNodeId)
            .build();

    @ParentCommand
    MeshCommand mesh;

    /** The two arguments that identify a worker. */
    static class WorkerId {
        @Parameters(
                index = "0",
                paramLabel = "NAMESPACE",
                description = "The namespace whose shards the worker works on.")
        String namespace;

        @Parameters(index = "1", paramLabel = "NODE", description = "The id of the worker's peer.")
        String node;
    }

    /** The {@code --lease} option, which makes a change conditional on the worker's current lease. */
    static final class LeaseFlag {
        @Option(names = "--lease", paramLabel = "ID", description = "Apply only if this is the worker's lease.")
        long id;
    }

    /** The arguments of claim and release: a worker, and shards with their epochs. */
    static final class Claims extends WorkerId {
        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "SHARD=EPOCH",
                description = "A shard and its epoch: the owner epoch for claim, or the epoch that the claim returned"
                        + " for release.")
        Map<String, Long> shards;

        List<ShardClaim> list() {
            return shards.entrySet().stream()
                    .map(shard -> ShardClaim.newBuilder()
                            .setShardId(shard.getKey())
                            .setEpoch(shard.getValue())
                            .build())
                    .toList();
        }
    }

    @Command(
            name = "create",
            description = "Registers a worker, so that the registry assigns shards to it.",
            footer = {"", "The worker must keep its lease alive: omnirelay mesh leaders renew LEASE."})
    int register(
            @Mixin WorkerId id,
            @Option(
                            names = "--lease-ttl",
                            paramLabel = "TIME",
                            required = true,
                            description = "TTL of the lease: 1s to 24h. When the lease expires, the shards go to"
                                    + " other workers.")
                    String leaseTtl,
            @Option(
                            names = "--weight",
                            paramLabel = "NUMBER",
                            description = "The worker's share of the shards, relative to other workers. Default: 1.")
                    double weight,
            @Option(
                            names = "--capacity",
                            paramLabel = "NUMBER",
                            description =
                                    "Maximum sum of the capacity hints of the worker's shards. Default: no limit.")
                    double capacity,
            @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Repeatable.") @Nullable
                    Map<String, String> labels,
            @Mixin MutationFlags flags) {
        Worker.Builder worker = Worker.newBuilder()
                .setNamespace(id.namespace)
                .setNodeId(id.node)
                .setWeight(weight)
                .setCapacity(capacity);
        if (labels != null) {
            worker.getMetaBuilder().putAllLabels(labels);
        }
        return mesh.mutate(
                OwnershipServiceGrpc.getRegisterWorkerMethod(),
                RegisterWorkerRequest.newBuilder()
                        .setWorker(worker)
                        .setLeaseTtl(Texts.duration("--lease-ttl", leaseTtl))
                        .build(),
                flags);
    }

    @Command(
            description = "Claims shards for a worker. The worker may work only on the shards that it then holds.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {
                "0:The worker holds all of the shards.",
                "6:The worker does not hold all of the shards; the table says why."
            })
    int claim(@Mixin Claims claims, @Mixin LeaseFlag lease, @Mixin MutationFlags flags) {
        ClaimShardsRequest request = ClaimShardsRequest.newBuilder()
                .setNamespace(claims.namespace)
                .setNodeId(claims.node)
                .setLeaseId(lease.id)
                .addAllShards(claims.list())
                .build();
        try (Session session = mesh.session()) {
            ShardClaimsResponse response =
                    session.call(OwnershipServiceGrpc.getClaimShardsMethod(), request, flags.options());
            printOutcomes(response);
            return response.getOutcomesList().stream()
                            .allMatch(outcome -> outcome.getKind() == ShardClaimOutcome.Kind.HELD)
                    ? 0
                    : ErrorCode.PRECONDITION_FAILED.exitCode();
        }
    }

    @Command(
            description = "Releases shards that a worker has stopped working on, so that other workers can claim them.")
    int release(@Mixin Claims claims, @Mixin LeaseFlag lease, @Mixin MutationFlags flags) {
        ReleaseShardsRequest request = ReleaseShardsRequest.newBuilder()
                .setNamespace(claims.namespace)
                .setNodeId(claims.node)
                .setLeaseId(lease.id)
                .addAllShards(claims.list())
                .build();
        try (Session session = mesh.session()) {
            printOutcomes(session.call(OwnershipServiceGrpc.getReleaseShardsMethod(), request, flags.options()));
        }
        return 0;
    }

    private void printOutcomes(ShardClaimsResponse response) {
        // Use the generic output for JSON and YAML, and for a request that awaits approval and so has no outcomes yet.
        if (mesh.global().format() != Format.TABLE
                || !response.getResult().getApprovalId().isEmpty()) {
            mesh.printMutation(OwnershipServiceGrpc.getClaimShardsMethod(), response);
            return;
        }
        OUTCOMES.print(response.getOutcomesList(), mesh.streams());
    }
}
