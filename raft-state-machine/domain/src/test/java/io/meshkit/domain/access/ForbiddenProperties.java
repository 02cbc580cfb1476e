package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mutations;
import io.meshkit.domain.Registry;
import io.meshkit.domain.ShardFleet;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.options.Scope;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CancelRebalancePlanRequest;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.DeleteIssuingPolicyRequest;
import io.meshkit.v1.DeleteQuotaRequest;
import io.meshkit.v1.DeleteRebalancePolicyRequest;
import io.meshkit.v1.DeleteRoleRequest;
import io.meshkit.v1.DeleteServiceRequest;
import io.meshkit.v1.ExperimentFault;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.MakeTokenRenewableRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.PauseRebalancePlanRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PromoteConfigRequest;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.ResumeRebalancePlanRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.RevokeJoinTokenRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.meshkit.v1.Role;
import io.meshkit.v1.RollbackRebalancePlanRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.StopExperimentRequest;
import io.meshkit.v1.UnquarantinePeerRequest;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Rights come first: a caller without access gets the same answer from a full registry as from an empty one. */
@SampledTries
class ForbiddenProperties {
    /** Of bindings that cover nothing there is. */
    private static final Caller OUTSIDER =
            new Caller("out", Credential.newBuilder().setMethod("test").build());

    private static final List<Message> MORE = List.of(
            Make.updatePeer(Peer.newBuilder().setId("a").setClusterId("eu").build(), "cluster_id"),
            RevokeJoinTokenRequest.newBuilder().setId("j").build(),
            PutRoleRequest.newBuilder()
                    .setRole(Role.newBuilder()
                            .setName("r")
                            .addPermissions(Permission.newBuilder().setScope(Scope.SCOPE_READ)))
                    .build(),
            DeleteRoleRequest.newBuilder().setName("r").build(),
            GrantAccessRequest.newBuilder()
                    .setBinding(
                            Binding.newBuilder().setId("b").setPrincipal("x").setRole("r"))
                    .build(),
            RevokeAccessRequest.newBuilder().setId("b").build(),
            RevokeTokenRequest.newBuilder().setId("t").build(),
            MakeTokenRenewableRequest.newBuilder().setId("t").build(),
            PutQuotaRequest.newBuilder()
                    .setNamespaceQuota(
                            NamespaceQuota.newBuilder().setNamespace("n").setShardsMax(1))
                    .build(),
            PutServiceRequest.newBuilder()
                    .setService(Service.newBuilder().setName("s"))
                    .build(),
            DeleteServiceRequest.newBuilder().setName("s").build(),
            StartExperimentRequest.newBuilder()
                    .setOptions(Make.TICKET)
                    .setPlan(ExperimentPlan.newBuilder()
                            .setFault(ExperimentFault.EXPERIMENT_FAULT_RESTART)
                            .addNodes("n")
                            .setDuration(Times.duration(1_000)))
                    .build(),
            StopExperimentRequest.getDefaultInstance(),
            DeleteQuotaRequest.newBuilder().setNamespace("n").build(),
            PutActionPolicyRequest.newBuilder()
                    .setActionPolicy(ActionPolicy.newBuilder()
                            .setId("p")
                            .addVerbs("RegisterPeer")
                            .setRequireReason(true))
                    .build(),
            DeleteActionPolicyRequest.newBuilder().setId("p").build(),
            PutIssuingPolicyRequest.newBuilder()
                    .setIssuingPolicy(IssuingPolicy.newBuilder().setName("i"))
                    .build(),
            DeleteIssuingPolicyRequest.newBuilder().setName("i").build(),
            QuarantinePeerRequest.newBuilder().setId("a").build(),
            UnquarantinePeerRequest.newBuilder().setId("a").build(),
            ShardFleet.register("p"),
            RetireWorkerRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .setNodeId("p")
                    .build(),
            RemoveWorkerRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .setNodeId("p")
                    .build(),
            ClaimShardsRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .setNodeId("p")
                    .setLeaseId(1)
                    .addShards(ShardFleet.claim("s", 1))
                    .build(),
            ReleaseShardsRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .setNodeId("p")
                    .setLeaseId(1)
                    .addShards(ShardFleet.claim("s", 1))
                    .build(),
            PutRebalancePolicyRequest.newBuilder()
                    .setRebalancePolicy(RebalancePolicy.newBuilder().setNamespace(ShardFleet.NS))
                    .build(),
            DeleteRebalancePolicyRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .build(),
            Make.shard(ShardFleet.NS, "s", ""),
            ReleaseConfigRequest.newBuilder()
                    .setName("a")
                    .setText(ConfigText.newBuilder().setContent("y"))
                    .setPlan(ConfigReleasePlan.newBuilder().addPercentages(5))
                    .build(),
            PromoteConfigRequest.newBuilder().setName("a").setRevision(1).build(),
            AbortConfigReleaseRequest.newBuilder().setName("a").build(),
            PurgeConfigRequest.newBuilder()
                    .setName("a")
                    .setAll(true)
                    .setOptions(MutationOptions.newBuilder().setReason("r"))
                    .build(),
            PutConfigRequest.newBuilder()
                    .setName("a")
                    .setText(ConfigText.newBuilder().setContent("x"))
                    .build(),
            CreateRebalancePlanRequest.newBuilder()
                    .setNamespace(ShardFleet.NS)
                    .addMoves(RebalanceMove.newBuilder().setShardId("s").setToNodeId("p"))
                    .build(),
            ApproveRebalancePlanRequest.newBuilder().setId("orders.9").build(),
            PauseRebalancePlanRequest.newBuilder().setId("orders.9").build(),
            ResumeRebalancePlanRequest.newBuilder().setId("orders.9").build(),
            CancelRebalancePlanRequest.newBuilder().setId("orders.9").build(),
            RollbackRebalancePlanRequest.newBuilder().setId("orders.9").build());

    @Provide
    Arbitrary<List<Message>> history() {
        return any().list().ofMaxSize(30);
    }

    @Provide
    Arbitrary<Message> any() {
        return Arbitraries.frequencyOf(Tuple.of(6, Mutations.any()), Tuple.of(1, Arbitraries.of(MORE)));
    }

    private static Registry registry() {
        Registry registry = new Registry().atNewestLevel();
        registry.seedAccess();
        registry.mutate(
                ROOT,
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setPrincipal(OUTSIDER.principal())
                                .setRole("mesh.admin")
                                .addNamespaces("nowhere"))
                        .build());
        return registry;
    }

    @Property(tries = 400, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void refusal_ofACallerWithoutAccess_revealsNothingOfTheState(
            @ForAll("history") List<Message> history, @ForAll("any") Message probe) {
        try (Registry empty = registry();
                Registry full = registry()) {
            history.forEach(mutation -> full.mutate(ROOT, mutation));

            Registry.Answer answer = full.mutate(OUTSIDER, probe);

            assertThat(answer.error()).as(probe.toString()).isNotNull();
            assertThat(answer.error()).isEqualTo(empty.mutate(OUTSIDER, probe).error());
        }
    }

    /** RPCs that no binding can be narrowed for are refused before they are decided at all. */
    @Example
    void probes_coverEveryVerbThatBindingsCanBeNarrowedFor() {
        TreeSet<String> probed = new TreeSet<>(List.of("ApproveMutation", "RejectMutation"));
        MORE.forEach(request -> probed.add(Requests.rpcName(request)));
        Mutations.any().generator(1_000).stream(new Random(1))
                .limit(5_000)
                .forEach(request -> probed.add(Requests.rpcName(request.value())));

        TreeSet<String> narrowable = new TreeSet<>();
        CommandHandlers.all().stream()
                .filter(handler -> handler.allowsLimitedBindings() && RpcRule.of(handler.requestPrototype()) != null)
                .forEach(handler -> narrowable.add(Requests.rpcName(handler.requestPrototype())));
        assertThat(probed).containsAll(narrowable);
    }
}
