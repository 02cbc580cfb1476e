package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static io.meshkit.domain.TransactHandlerTest.transact;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.options.Scope;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.TransactionOperation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No field of a request lets a team learn about another team's records, or attach its own to them. */
class ReferenceAuthorizerTest {
    private static final Caller TEAM = Teams.caller("team");
    private static final String WHY = "options {reason: 'r' change_ticket: 'T-1'} ";

    /** A request on the team's own records for each RPC. Its other fields are tried by reflection on the proto. */
    private static final List<String> SAMPLES = List.of(
            "RegisterPeer peer {id: 'new' cluster_id: 'mine'}",
            "UpdatePeer peer {id: 'mine' cluster_id: 'mine'} update_mask {paths: ['cluster_id', 'role']}",
            "LabelPeer id: 'mine' remove: 'x'",
            "DeregisterPeer id: 'mine'",
            "LeavePeer id: 'mine'",
            "CordonPeer id: 'mine'",
            "UncordonPeer id: 'mine'",
            "DrainPeer id: 'mine'",
            "ResumePeer id: 'mine'",
            "QuarantinePeer " + WHY + "id: 'mine'",
            "UnquarantinePeer " + WHY + "id: 'mine'",
            "CreateCluster " + WHY + "cluster {id: 'new' region: 'r' owners: 'o'}",
            "UpdateCluster " + WHY + "cluster {id: 'mine'} update_mask {paths: 'dependencies'}",
            "PromoteCluster " + WHY + "id: 'mine'",
            "DemoteCluster " + WHY + "id: 'mine'",
            "DeleteCluster " + WHY + "id: 'mine'",
            "UpsertShard shard {namespace: 'mine' shard_id: 'mine'}",
            "AssignShard namespace: 'mine' shard_id: 'mine'",
            "SetShardStatus namespace: 'mine' shard_id: 'mine' status: SHARD_STATUS_ACTIVE",
            "DeleteShard namespace: 'mine' shard_id: 'mine'",
            "PutConfig name: 'mine' text {content: 'x'}",
            "PatchConfig name: 'mine' patch {}",
            "DeleteConfig name: 'mine'",
            "ReleaseConfig name: 'mine' document {} plan {percentages: 100}",
            "PromoteConfig name: 'mine' revision: 1",
            "AbortConfigRelease name: 'mine'",
            "Campaign scope: 'mine' candidate_id: 'c' ttl {seconds: 10}",
            "Resign scope: 'mine' candidate_id: 'c'",
            "DeleteLeadership scope: 'mine'",
            "RegisterWorker worker {namespace: 'new' node_id: 'mine'} lease_ttl {seconds: 10}",
            "RetireWorker namespace: 'mine' node_id: 'mine'",
            "RemoveWorker namespace: 'mine' node_id: 'mine'",
            "ClaimShards namespace: 'mine' node_id: 'mine' lease_id: 1 shards {shard_id: 'mine' epoch: 1}",
            "ReleaseShards namespace: 'mine' node_id: 'mine' lease_id: 1 shards {shard_id: 'mine' epoch: 1}",
            "PutRebalancePolicy rebalance_policy {namespace: 'mine'}",
            "DeleteRebalancePolicy namespace: 'mine'",
            "CreateRebalancePlan namespace: 'new' moves {shard_id: 'mine' to_node_id: 'mine'}",
            "ApproveRebalancePlan id: 'mine.1'",
            "PauseRebalancePlan id: 'mine.1'",
            "ResumeRebalancePlan id: 'mine.1'",
            "CancelRebalancePlan id: 'mine.1'",
            "RollbackRebalancePlan id: 'mine.1'");

    /** The team's records, and one of each kind with the other name. */
    private static Registry registry(String other) {
        Registry registry = Teams.registry(true);
        for (String name : List.of("mine", other)) {
            for (String request : List.of(
                    "CreateCluster " + WHY + "cluster {id: '%' region: 'r' owners: 'o'}",
                    "RegisterPeer peer {id: '%' role: '%' cluster_id: '%'}",
                    "RegisterWorker worker {namespace: '%' node_id: '%'} lease_ttl {seconds: 10}",
                    "UpsertShard shard {namespace: '%' shard_id: '%'}",
                    "PutConfig name: '%' document {}",
                    "Campaign scope: '%' candidate_id: 'c' ttl {seconds: 10}",
                    "PutService service {name: '%'}")) {
                Teams.must(registry, ROOT, Make.request(request.replace("%", name)));
            }
        }
        Teams.must(registry, ROOT, Make.shard("new", "mine", ""));
        List<String> own = List.of("mine", "new");
        Teams.grant(registry, TEAM, operate().addAllNamespaces(own));
        Teams.grant(registry, TEAM, operate().addAllClusters(own));
        Teams.grant(registry, TEAM, operate().addAllConfigs(own));
        Teams.grant(registry, TEAM, Binding.newBuilder().setRole("mesh.lock").addAllLocks(own));
        return registry;
    }

    private static Binding.Builder operate() {
        return Binding.newBuilder().setRole("mesh.operate");
    }

    @Test
    void samples_coverEveryRpcThatALimitedOperatorMayUse() {
        List<String> verbs = CommandHandlers.all().stream()
                .filter(CommandHandler::allowsLimitedBindings)
                .map(handler -> RpcRule.of(handler.requestPrototype()))
                .filter(rule -> rule != null && rule.scope() == Scope.SCOPE_OPERATE)
                .map(RpcRule::rpcName)
                .toList();
        // Transactions are made of the samples, approvals have their own test, and the last one names nothing.
        List<String> covered =
                new ArrayList<>(List.of("Transact", "ApproveMutation", "RejectMutation", "StopExperiment"));
        SAMPLES.forEach(sample -> covered.add(Requests.rpcName(Make.request(sample))));

        assertThat(covered).containsExactlyInAnyOrderElementsOf(verbs);
    }

    @Test
    void everyTextField_namingAnotherTeamsRecord_isAnsweredAsIfThatDidNotExist() {
        try (Registry with = registry("theirs");
                Registry without = registry("others")) {
            for (String text : SAMPLES) {
                Message sample = Registry.with(Make.request(text), options -> options.setDryRun(true));
                assertThat(Teams.code(with.mutate(TEAM, sample)))
                        .as(text)
                        .isNotIn(ErrorCode.FORBIDDEN, ErrorCode.INVALID_REQUEST);
                for (Message probe : probes(sample)) {
                    Message same = Registry.with(probe, options -> options.setRequestId("probe"));
                    assertThat(with.mutate(TEAM, same).outcome())
                            .as(Requests.rpcName(probe) + " " + probe)
                            .isEqualTo(without.mutate(TEAM, same).outcome());
                }
            }
        }
    }

    private static List<Message> probes(Message sample) {
        List<Message> probes = new ArrayList<>(variants(sample, "theirs", 3));
        probes.addAll(variants(sample, "theirs/theirs", 3));
        // All teams share one set of peer ids, so a new peer cannot have an id that is taken.
        probes.removeIf(probe -> probe instanceof RegisterPeerRequest register
                && register.getPeer().getId().equals("theirs"));
        if (TransactionOperation.getDescriptor().getFields().stream()
                .anyMatch(field -> field.getMessageType().equals(sample.getDescriptorForType()))) {
            for (Message operation : List.copyOf(probes)) {
                probes.add(Requests.withOptions(transact(operation), Requests.options(sample)));
            }
        }
        return probes;
    }

    /** The message with the name in one text field, for each such field up to that depth. */
    private static List<Message> variants(Message message, String name, int depth) {
        List<Message> variants = new ArrayList<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            List<?> values = List.of();
            if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
                values = List.of(name);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth > 1) {
                values = variants(first(message, field), name, depth - 1);
            }
            for (Object value : values) {
                variants.add(message.toBuilder()
                        .setField(field, field.isRepeated() ? List.of(value) : value)
                        .build());
            }
        }
        return variants;
    }

    private static Message first(Message message, FieldDescriptor field) {
        if (!field.isRepeated()) {
            return (Message) message.getField(field);
        }
        return message.getRepeatedFieldCount(field) > 0
                ? (Message) message.getRepeatedField(field, 0)
                : message.toBuilder().newBuilderForField(field).build();
    }

    @Test
    void referenceToAnotherTeamsRecord_isForbidden_andOneToItsOwnIsNot() {
        try (Registry registry = registry("theirs")) {
            Teams.grant(
                    registry, TEAM, Binding.newBuilder().setRole("mesh.admin").addPeerRoles("mine"));
            Teams.grant(
                    registry, TEAM, Binding.newBuilder().setRole("mesh.read").addPeerRoles("other"));
            for (String request : List.of(
                    "RegisterWorker worker {namespace: 'new' node_id: '%'} lease_ttl {seconds: 10}",
                    "AssignShard namespace: 'new' shard_id: 'mine' leader_id: '%'",
                    "UpsertShard shard {namespace: 'mine' shard_id: 's' owner_node_id: '%'}",
                    "CreateRebalancePlan namespace: 'new' found {moves {shard_id: 'mine' to_node_id: '%'}}",
                    "CreateRebalancePlan namespace: 'new' found {loads {node_id: '%'}}",
                    "CreateCluster " + WHY + "cluster {id: 'new' region: 'r' owners: 'o' dependencies: '%'}",
                    "PatchConfig options {fencing_scope: '%' fencing_token: 99} name: 'mine' patch {}",
                    "PatchConfig options {fencing_shard: '%/%' fencing_token: 99} name: 'mine' patch {}",
                    "PutRebalancePolicy rebalance_policy {namespace: 'new' owners: OWNER_SOURCE_PEERS peer_roles: '%'}",
                    "PutService service {name: 'mine' role: '%' port: 1}",
                    "PutService service {name: 'mine' shard_namespace: '%'}")) {
                assertThat(Teams.code(registry.mutate(TEAM, Make.request(request.replace("%", "theirs")))))
                        .as(request)
                        .isEqualTo(ErrorCode.FORBIDDEN);
                assertThat(Teams.code(registry.mutate(TEAM, Make.request(request.replace("%", "mine")))))
                        .as(request)
                        .isNotIn(ErrorCode.FORBIDDEN, ErrorCode.INVALID_REQUEST);
            }
        }
    }

    @Test
    void referenceThatAnAdministratorHasMade_canBeKept() {
        try (Registry registry = registry("theirs")) {
            for (String text : List.of(
                    "AssignShard namespace: 'mine' shard_id: 'mine' leader_id: 'theirs'",
                    "AssignShard namespace: 'new' shard_id: 'mine' owner_node_id: 'theirs'",
                    "PutRebalancePolicy rebalance_policy {namespace: 'new' owners: OWNER_SOURCE_PEERS}",
                    "UpdateCluster " + WHY + "cluster {id: 'mine' dependencies: 'theirs'}"
                            + " update_mask {paths: 'dependencies'}")) {
                Message request = Make.request(text);
                assertThat(Teams.code(registry.mutate(TEAM, request))).as(text).isEqualTo(ErrorCode.FORBIDDEN);
                Teams.must(registry, ROOT, request);
                Teams.must(registry, TEAM, request);
            }
        }
    }

    @Test
    void transaction_mayReferToWhatItCreates_andAMissingRightPrecedesAnEarlierError() {
        try (Registry registry = registry("theirs")) {
            Message create = Make.register(
                    Peer.newBuilder().setId("p").setClusterId("mine").build());
            Message failing = Make.deleteConfig("new");

            assertThat(Teams.code(registry.mutate(TEAM, transact(failing, create, Make.cordon("p")))))
                    .isEqualTo(ErrorCode.NOT_FOUND);
            assertThat(Teams.code(registry.mutate(TEAM, transact(failing, Make.cordon("theirs")))))
                    .isEqualTo(ErrorCode.FORBIDDEN);
            Teams.must(registry, TEAM, transact(create, Make.assign("new", "mine", "p")));
        }
    }

    @Test
    void workerThatOutlivesItsPeer_doesNotPassToAnotherTeamsPeerOfThatId() {
        try (Registry registry = registry("theirs")) {
            Message own = Make.request("RegisterPeer peer {id: 'p' cluster_id: 'mine'}");
            Teams.must(registry, TEAM, own);
            Teams.must(
                    registry,
                    TEAM,
                    Make.request("RegisterWorker worker {namespace: 'new' node_id: 'p'} lease_ttl {seconds: 10}"));
            Teams.must(registry, TEAM, Make.deregister("p"));
            Teams.must(registry, TEAM, own);
            assertThat(new OwnerEligibility(registry.store, "new", registry.nowMs, FeatureLevel.NEWEST)
                            .eligibility("p")
                            .refusal())
                    .isNull();

            Teams.must(registry, TEAM, Make.deregister("p"));
            Teams.must(registry, ROOT, Make.register("p"));
            assertThat(new OwnerEligibility(registry.store, "new", registry.nowMs, FeatureLevel.NEWEST)
                            .eligibility("p")
                            .refusal())
                    .contains("no worker");
            assertThat(Teams.code(registry.mutate(TEAM, Make.assign("new", "mine", "p"))))
                    .isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void administratorLimitedByLabels_cannotGrantItselfMore() {
        try (Registry registry = Teams.registry(true)) {
            Teams.grant(
                    registry, TEAM, Binding.newBuilder().setRole("mesh.admin").setLabelSelector("team=a"));
            Message grant = Make.request(
                    "GrantAccess binding {meta {labels {key: 'team' value: 'a'}} principal: 'team' role: 'mesh.admin'}");

            assertThat(Teams.code(registry.mutate(TEAM, grant))).isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void belowLevel4_referencesAreAllowed_butAStaleFenceDoesNotShowTheToken() {
        try (Registry registry = Teams.registry(false)) {
            Teams.grant(registry, TEAM, operate().addNamespaces("mine"));
            Teams.must(registry, ROOT, Make.register("theirs"));
            Teams.must(registry, ROOT, Make.campaign("theirs", "c", false));
            Message assign = Make.shard("mine", "s", "theirs");
            Message fenced = Registry.with(
                    assign,
                    options ->
                            options.setRequestId("f").setFencingScope("theirs").setFencingToken(99));

            Teams.must(registry, TEAM, assign);
            assertThat(registry.mutate(ROOT, fenced).error().getMessage())
                    .contains("token 99 is not valid", "current token is 2");
            for (int attempt = 0; attempt < 2; attempt++) {
                Registry.Answer answer = registry.mutate(TEAM, fenced);
                assertThat(answer.code()).isEqualTo(ErrorCode.STALE_FENCING_TOKEN);
                assertThat(answer.error().getMessage()).doesNotContain("2");
            }
        }
    }
}
