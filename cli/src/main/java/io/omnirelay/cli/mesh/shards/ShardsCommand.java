package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.ListShardHistoryRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.ShardHistory;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.SimulateShardsRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.RecordTables;
import io.omnirelay.cli.output.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh shards}: lists, creates, assigns and deletes shards. A shard is a unit of an application's
 * work; the registry stores only its assignment. Its <em>owner</em> is the peer (service instance) that should work on
 * it, its <em>holder</em> is the one that currently does, and its <em>owner epoch</em> is a fencing token that grows
 * with each handover. A <em>worker</em> is a peer that takes on shards through the SDK.
 *
 * <p>Most subcommands build a request, which {@link MeshCommand} sends and whose response it prints.
 */
@Manages(RecordGroup.SHARDS)
@Command(name = "shards", description = "Manages shards and their assignment to peers.", addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent and the parameters are set by picocli.
public final class ShardsCommand {
    private static final String NAMESPACE_HELP = "The shard's namespace.";
    private static final String SHARD_HELP = "The shard's id within the namespace.";

    @ParentCommand
    MeshCommand mesh;

    /** The two arguments that identify a shard. */
    static final class ShardId {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = NAMESPACE_HELP)
        String namespace;

        @Parameters(index = "1", paramLabel = "SHARD", description = SHARD_HELP)
        String shard;

        String name() {
            return namespace + "/" + shard;
        }
    }

    /** The {@code --expected-epoch} option, which rejects a change if the shard has changed hands since that epoch. */
    static final class EpochFlag {
        @Option(
                names = "--expected-epoch",
                paramLabel = "N",
                description = "Fail unless this is the shard's current owner epoch.")
        long expectedEpoch;
    }

    @Command(description = "Lists changes to shards between two revisions, oldest first.")
    int diff(
            @Mixin ListFlags flags,
            @Option(
                            names = "--from",
                            paramLabel = "REVISION",
                            description = "Only changes after this revision. Default: all retained changes.")
                    long from,
            @Option(
                            names = "--to",
                            paramLabel = "REVISION",
                            description = "Last revision, inclusive. Default: the newest.")
                    long to,
            @Option(
                            names = {"-n", "--namespace"},
                            paramLabel = "NAMESPACE")
                    @Nullable
                    String namespace,
            @Option(
                            names = "--owner",
                            paramLabel = "PEER",
                            description = "Only shards with this owner before or after the change.")
                    @Nullable
                    String owner) {
        return mesh.list(
                ShardServiceGrpc.getDiffShardsMethod(),
                DiffShardsRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setFromVersion(from)
                        .setToVersion(to)
                        .setNamespace(Texts.orEmpty(namespace))
                        .setOwnerNodeId(Texts.orEmpty(owner))
                        .build(),
                ShardDiff.class,
                RecordTables.DIFFS,
                flags);
    }

    @Command(description = "Lists the changes of one shard, oldest first.")
    int history(@Mixin ShardId id, @Mixin ListFlags flags) {
        return mesh.list(
                ShardServiceGrpc.getListShardHistoryMethod(),
                ListShardHistoryRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setNamespace(id.namespace)
                        .setShardId(id.shard)
                        .build(),
                ShardHistory.class,
                RecordTables.HISTORY,
                flags);
    }

    @Command(
            description = "Simulates how a strategy would assign the shards of a namespace; changes nothing.",
            footer = {"", "Without --sim-node, uses the active peers, each weighted by its meshkit.io/weight label."})
    int simulate(
            @Option(
                            names = {"-n", "--namespace"},
                            required = true,
                            paramLabel = "NAMESPACE")
                    String namespace,
            @Option(
                            names = "--strategy",
                            paramLabel = "ID",
                            description =
                                    "Placement strategy: rendezvous (default), weighted-rendezvous, bounded-rendezvous,"
                                            + " ring, locality.")
                    @Nullable
                    String strategy,
            @Option(
                            names = "--sim-node",
                            paramLabel = "ID[=WEIGHT][@REGION[/ZONE]]",
                            description = "A node to simulate with. Repeatable.")
                    @Nullable
                    List<String> nodes,
            @Option(names = "--changes-only", description = "Omit shards whose owner would not change.")
                    boolean changesOnly) {
        SimulateShardsRequest.Builder request = SimulateShardsRequest.newBuilder()
                .setNamespace(namespace)
                .setStrategyId(Texts.orEmpty(strategy))
                .setChangesOnly(changesOnly);
        if (nodes != null) {
            nodes.forEach(node -> request.addNodes(SimulationView.parseNode(node)));
        }
        return mesh.view(
                ShardServiceGrpc.getSimulateShardsMethod(),
                request.build(),
                response -> SimulationView.print(response, mesh.streams()));
    }

    @IgnoredOptions("--consistency")
    @Command(description = "Creates the shards shard-0, shard-1 and so on, skipping those that exist.")
    int create(
            @Parameters(paramLabel = "NAMESPACE", description = "The shards' namespace.") String namespace,
            @Option(names = "--count", required = true, paramLabel = "N", description = "Total number of shards.")
                    int count,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            description = "Reason for the change, recorded in the audit history.")
                    @Nullable
                    String reason,
            @Option(
                            names = "--ticket",
                            paramLabel = "TICKET",
                            description = "Change ticket, recorded in the audit history.")
                    @Nullable
                    String ticket,
            @Option(names = "--dry-run", description = "Show what would be created, and change nothing.")
                    boolean dryRun) {
        MutationOptions options = MutationOptions.newBuilder()
                .setReason(Texts.orEmpty(reason))
                .setChangeTicket(Texts.orEmpty(ticket))
                .setDryRun(dryRun)
                .build();
        try (Session session = mesh.session()) {
            List<Shard> created = session.client().shards().create(namespace, count, options);
            mesh.print(
                    ListShardsResponse.newBuilder().addAllShards(created).build(),
                    () -> mesh.streams()
                            .out()
                            .println((dryRun ? "would create " : "created ") + created.size() + " of " + count
                                    + " shards in " + namespace
                                    + (created.size() < count ? "; the others already exist" : "")));
        }
        return 0;
    }

    @Command(description = "Assigns a shard to a peer.")
    int assign(
            @Mixin ShardId id,
            @Option(
                            names = "--owner",
                            required = true,
                            paramLabel = "PEER",
                            description = "The new owner; an empty value unassigns the shard.")
                    String owner,
            @Option(names = "--leader", paramLabel = "PEER") @Nullable String leader,
            @Mixin EpochFlag epoch,
            @Mixin MutationFlags flags) {
        return mesh.mutate(
                ShardServiceGrpc.getAssignShardMethod(),
                AssignShardRequest.newBuilder()
                        .setNamespace(id.namespace)
                        .setShardId(id.shard)
                        .setOwnerNodeId(owner)
                        .setLeaderId(Texts.orEmpty(leader))
                        .setExpectedOwnerEpoch(epoch.expectedEpoch)
                        .build(),
                flags);
    }

    @Command(name = "set-status", description = "Activates, drains, pauses or disables a shard.")
    int setStatus(
            @Mixin ShardId id,
            @Parameters(
                            index = "2",
                            paramLabel = "STATUS",
                            description = "New status: active, draining, paused, disabled.")
                    String status,
            @Mixin EpochFlag epoch,
            @Mixin MutationFlags flags) {
        return mesh.mutate(
                ShardServiceGrpc.getSetShardStatusMethod(),
                SetShardStatusRequest.newBuilder()
                        .setNamespace(id.namespace)
                        .setShardId(id.shard)
                        .setStatusValue(parseStatus(status))
                        .setExpectedOwnerEpoch(epoch.expectedEpoch)
                        .build(),
                flags);
    }

    @Command(description = "Ends the quarantine of a shard that has crashed its workers, so that it is served again.")
    int release(@Mixin ShardId id, @Mixin MutationFlags flags) {
        try (Session session = mesh.session()) {
            Shard shard = session.client().shards().get(id.namespace, id.shard);
            if (shard.getStatusValue() > ShardStatus.SHARD_STATUS_ACTIVE_VALUE) {
                throw RegistryException.precondition(
                        "shard " + id.name() + " is " + Names.format(shard.getStatus()),
                        "To have it served, run: omnirelay mesh shards set-status " + id.namespace + " " + id.shard
                                + " active");
            }
            flags.requireUnchanged(shard.getMeta());
        }
        // This changes nothing if the shard is not quarantined.
        return setStatus(id, "active", new EpochFlag(), flags);
    }

    @Command(description = "Deletes a shard.")
    int delete(
            @Parameters(index = "0", paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Parameters(index = "1", arity = "0..1", paramLabel = "SHARD", description = SHARD_HELP) @Nullable
                    String shard,
            @Option(
                            names = "--count",
                            paramLabel = "N",
                            description =
                                    "Delete shard-0, shard-1 and so on instead, to undo create with the same count.")
                    @Nullable
                    Integer count,
            @Mixin MutationFlags flags) {
        if (count != null) {
            if (shard != null) {
                throw OptionValues.conflict("a shard id", "--count");
            }
            return NumberedShards.delete(mesh, namespace, count, flags);
        }
        if (shard == null) {
            throw OptionValues.missing("SHARD", "a shard id, or --count for the shards that create has added");
        }
        return mesh.mutate(
                ShardServiceGrpc.getDeleteShardMethod(),
                DeleteShardRequest.newBuilder()
                        .setNamespace(namespace)
                        .setShardId(shard)
                        .build(),
                flags,
                "delete",
                namespace + "/" + shard);
    }

    private static int parseStatus(String name) {
        return Names.parse(ShardStatus.getDescriptor(), name).getNumber();
    }
}
