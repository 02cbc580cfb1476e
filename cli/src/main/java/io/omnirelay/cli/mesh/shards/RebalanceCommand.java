package io.omnirelay.cli.mesh.shards;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.GetRebalancePlanRequest;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordVerb;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.kinds.Verb;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Streams.Rows;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh shards rebalance}: shows how evenly the shards of each namespace are spread over their owners,
 * and manages rebalance plans. A plan is a list of shard moves, which the registry executes once the plan is approved.
 * It is "open" until it has finished. Here a "node" is a service instance that owns shards, not a registry server.
 */
@Manages(RecordGroup.PLANS)
@Command(
        name = "rebalance",
        description = "Shows how evenly shards are distributed, and manages rebalance plans.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RebalanceCommand {

    @ParentCommand
    ShardsCommand shards;

    @Command(description = "Shows the shard distribution and rebalancing status of each namespace.")
    int status(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NAMESPACE",
                            description = "Show one namespace, with details per node. Default: all namespaces.")
                    @Nullable
                    String namespace) {
        Streams streams = shards.mesh.streams();
        return shards.mesh.view(
                RebalanceServiceGrpc.getListRebalanceStatusMethod(),
                ListRebalanceStatusRequest.newBuilder()
                        .setNamespace(Texts.orEmpty(namespace))
                        .build(),
                response -> {
                    RebalanceTexts.STATUSES.print(response.getStatusesList(), streams);
                    if (namespace != null && streams.rows() != Rows.NAMES) {
                        response.getStatusesList().forEach(status -> {
                            streams.out().println();
                            RebalanceTexts.LOADS.print(status.getLoadsList(), streams);
                        });
                    }
                });
    }

    @Command(
            description = "Creates and shows a plan with the best moves for a namespace, or with the specified moves.",
            footer = {"", "No shard moves until the plan is approved, with --approve or the approve command."})
    int plan(
            @Parameters(paramLabel = "NAMESPACE", description = "The namespace.") String namespace,
            @Option(
                            names = "--move",
                            paramLabel = "SHARD=NODE",
                            description = "Move this shard to this node. Repeatable. Default: the registry"
                                    + " chooses the moves.")
                    @Nullable
                    Map<String, String> moves,
            @Option(
                            names = "--force",
                            description =
                                    "Plan all moves needed for perfect balance, ignoring the policy's limits on how"
                                            + " many shards move and when.")
                    boolean force,
            @Option(names = "--approve", description = "Approve the plan and start it immediately.") boolean approve,
            @Mixin MutationFlags flags) {
        CreateRebalancePlanRequest.Builder request =
                CreateRebalancePlanRequest.newBuilder().setNamespace(namespace).setForce(force);
        if (moves != null) {
            moves.forEach((shard, node) -> request.addMoves(RebalanceMove.newBuilder()
                    .setShardId(shard)
                    .setToNodeId(node)
                    .setReason(flags.reason)));
        }
        try (Session session = shards.mesh.session()) {
            RebalancePlanMutationResponse response =
                    session.call(RebalanceServiceGrpc.getCreateRebalancePlanMethod(), request.build(), flags.options());
            boolean awaitsApproval = isPending(response.getRebalancePlan()) && !flags.changesNothing();
            if (approve && awaitsApproval) {
                response = approve(session, response.getRebalancePlan().getId(), flags);
            }
            show(response, awaitsApproval && !approve);
        }
        return 0;
    }

    private static boolean isPending(RebalancePlan plan) {
        return plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_PENDING && plan.getMovesCount() > 0;
    }

    /** Approves a plan that was just created, with its own request id and without the creation's etag condition. */
    private RebalancePlanMutationResponse approve(Session session, String id, MutationFlags flags) {
        MutationOptions options = flags.options();
        String requestId = options.getRequestId();
        try {
            return session.call(
                    RebalanceServiceGrpc.getApproveRebalancePlanMethod(),
                    ApproveRebalancePlanRequest.newBuilder().setId(id).build(),
                    options.toBuilder()
                            .clearIfMatch()
                            .setRequestId(requestId.isEmpty() ? "" : requestId + ".approve")
                            .build());
        } catch (RegistryException e) {
            shards.mesh.streams().err().println("plan " + id + " was created and awaits approval");
            throw e;
        }
    }

    private void show(RebalancePlanMutationResponse response, boolean awaitsApproval) {
        shards.mesh.printMutation(RebalanceServiceGrpc.getCreateRebalancePlanMethod(), response);
        Streams streams = shards.mesh.streams();
        RebalancePlan plan = response.getRebalancePlan();
        if (shards.mesh.global().format() != Format.TABLE
                || streams.rows() == Rows.NAMES
                || !response.getResult().getApprovalId().isEmpty()) {
            return;
        }
        streams.out().println();
        RebalanceTexts.print(plan, streams);
        if (awaitsApproval) {
            streams.out().println();
            streams.out().println("To start it: omnirelay mesh shards rebalance approve " + plan.getId());
        }
    }

    static final class OpenPlan {
        @Parameters(
                arity = "0..1",
                paramLabel = "PLAN",
                description = "The plan's id, or its namespace. Default: the only plan that is open.")
        @Nullable
        String idOrNamespace;
    }

    @Command(description = "Approves a plan and starts its moves.")
    int approve(@Mixin OpenPlan plan, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        return mutate(plan, verb.declared(), flags);
    }

    @Command(description = "Pauses a plan. Moves in progress finish, but no new ones start.")
    int pause(@Mixin OpenPlan plan, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        return mutate(plan, verb.declared(), flags);
    }

    @Command(description = "Resumes a paused plan.")
    int resume(@Mixin OpenPlan plan, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        return mutate(plan, verb.declared(), flags);
    }

    @Command(description = "Cancels a plan permanently. Shards that have moved stay where they are.")
    int cancel(@Mixin OpenPlan plan, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        return mutate(plan, verb.declared(), flags);
    }

    @Command(description = "Stops a plan and immediately moves its shards back. Also works for finished plans.")
    int rollback(@Mixin OpenPlan plan, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        return mutate(plan, verb.declared(), flags);
    }

    private int mutate(OpenPlan plan, Verb verb, MutationFlags flags) {
        try (Session session = shards.mesh.session()) {
            String id = PlanSelector.open(session, plan.idOrNamespace);
            if (!verb.confirmation().isEmpty()) {
                flags.confirm(verb.confirmation(), id, shards.mesh.streams());
            }
            Message.Builder request = verb.newRequest();
            request.setField(request.getDescriptorForType().findFieldByName("id"), id);
            shards.mesh.mutate(session, verb.method(), request.build(), flags);
        }
        return 0;
    }

    @Command(
            description = "Shows each move of a plan as it finishes, until the plan is finished.",
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:The plan is completed.", "1:Moves have failed.", "6:The plan was cancelled."})
    int watch(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "PLAN",
                            description =
                                    "The plan's id, or a namespace for its newest plan. Default: the only open plan.")
                    @Nullable
                    String plan) {
        String id;
        try (Session session = shards.mesh.session()) {
            id = PlanSelector.openOrNewest(session, plan);
        }
        return PlanWatch.run(shards.mesh, id);
    }

    @Command(
            name = "get",
            description = "Shows a plan: its moves with their reasons, and what each node has before and after.")
    int show(
            @Parameters(paramLabel = "PLAN", description = "The plan's id, or a namespace for its newest plan.")
                    String plan) {
        String id;
        try (Session session = shards.mesh.session()) {
            id = PlanSelector.openOrNewest(session, plan);
        }
        Streams streams = shards.mesh.streams();
        return shards.mesh.view(
                RebalanceServiceGrpc.getGetRebalancePlanMethod(),
                GetRebalancePlanRequest.newBuilder().setId(id).build(),
                response -> {
                    RecordGroup.PLANS.table().print(List.of(response.getRebalancePlan()), streams);
                    if (streams.rows() != Rows.NAMES) {
                        streams.out().println();
                        RebalanceTexts.print(response.getRebalancePlan(), streams);
                    }
                });
    }
}
