package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.AccessReview;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.VerbKind;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.ReadAuthorizer;
import io.meshkit.server.security.access.TestAccess;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RevokeTokenBatchRequest;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.UpsertShardRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** {@code can-i} says what the RPC itself would do: by any bindings, under any policies, on any record. */
@SampledTries
class AccessReviewProperties {
    private static final long NOW_MS = 100_000;
    private static final MutationOptions TICKET =
            MutationOptions.newBuilder().setReason("x").setChangeTicket("CHG-1").build();
    private static final Map<String, String> BLUE = Map.of("team", "blue");

    /** @param on what is asked about the RPC; its name is that of the request */
    private record Probe(Message request, CanIRequest on) {
        Rpc verb() {
            String name = request.getDescriptorForType().getName().replaceFirst("Request$", "");
            return Contract.rpcs().stream()
                    .filter(verb -> verb.name().equals(name))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static final List<Probe> PROBES = new ArrayList<>();

    private static void probe(Message request, CanIRequest.Builder on) {
        PROBES.add(new Probe(request, on.build()));
    }

    private static CanIRequest.Builder named(String name) {
        return CanIRequest.newBuilder().setName(name);
    }

    static {
        for (String peer : List.of("a", "b", "c")) {
            probe(CordonPeerRequest.newBuilder().setId(peer).build(), named(peer));
            probe(DrainPeerRequest.newBuilder().setId(peer).build(), named(peer));
            probe(LabelPeerRequest.newBuilder().setId(peer).putSet("k", "v").build(), named(peer));
            probe(RegisterPeerRequest.newBuilder().setPeer(peer(peer)).build(), named(peer));
            probe(GetPeerRequest.newBuilder().setId(peer).build(), named(peer));
        }
        probe(
                RegisterPeerRequest.newBuilder()
                        .setPeer(peer("a").toBuilder().setId("new"))
                        .build(),
                CanIRequest.newBuilder().setClusterId("eu").putAllLabels(BLUE));
        for (Shard shard : List.of(shard("pay", "s", BLUE), shard("ops", "s", Map.of()))) {
            String name = shard.getNamespace() + "/" + shard.getShardId();
            probe(
                    AssignShardRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .setShardId(shard.getShardId())
                            .setOwnerNodeId("c")
                            .build(),
                    named(name));
            probe(
                    SetShardStatusRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .setShardId(shard.getShardId())
                            .setStatus(ShardStatus.SHARD_STATUS_DRAINING)
                            .build(),
                    named(name));
            probe(
                    DeleteShardRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .setShardId(shard.getShardId())
                            .build(),
                    named(name));
            probe(
                    UpsertShardRequest.newBuilder()
                            .setShard(shard.toBuilder().setCapacityHint(3))
                            .build(),
                    named(name));
            probe(
                    UpsertShardRequest.newBuilder()
                            .setShard(shard.toBuilder().setShardId("new"))
                            .build(),
                    CanIRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .putAllLabels(shard.getMeta().getLabelsMap()));
            probe(
                    GetShardRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .setShardId(shard.getShardId())
                            .build(),
                    named(name));
            probe(
                    ListShardsRequest.newBuilder()
                            .setNamespace(shard.getNamespace())
                            .build(),
                    CanIRequest.newBuilder().setNamespace(shard.getNamespace()));
        }
        for (String document : List.of("app", "transport-policy")) {
            probe(patch(document, 2), named(document));
            probe(DeleteConfigRequest.newBuilder().setName(document).build(), named(document));
            probe(GetConfigRequest.newBuilder().setName(document).build(), named(document));
        }
        probe(PromoteClusterRequest.newBuilder().setId("eu").setOptions(TICKET).build(), named("eu"));
        probe(PromoteClusterRequest.newBuilder().setId("us").setOptions(TICKET).build(), named("us"));
        probe(
                ListPeersRequest.newBuilder().setClusterId("eu").build(),
                CanIRequest.newBuilder().setClusterId("eu"));
        probe(ListPeersRequest.getDefaultInstance(), CanIRequest.newBuilder());
        probe(ListAuditRequest.getDefaultInstance(), CanIRequest.newBuilder().setNamespace("pay"));
        probe(
                CampaignRequest.newBuilder()
                        .setScope("x")
                        .setCandidateId("me")
                        .setTtl(Durations.fromSeconds(5))
                        .build(),
                named("x"));
        probe(
                PutQuotaRequest.newBuilder()
                        .setNamespaceQuota(
                                NamespaceQuota.newBuilder().setNamespace("pay").setShardsMax(9))
                        .build(),
                named("pay"));
        probe(
                RevokeTokenBatchRequest.newBuilder().setBatchId("b").build(),
                CanIRequest.newBuilder().setNamespace("pay"));
    }

    private static PatchConfigRequest patch(String document, int value) {
        return PatchConfigRequest.newBuilder()
                .setName(document)
                .setPatch(Struct.newBuilder()
                        .putFields(
                                "a",
                                com.google.protobuf.Value.newBuilder()
                                        .setNumberValue(value)
                                        .build()))
                .build();
    }

    private static Peer peer(String id) {
        Peer.Builder peer = Peer.newBuilder().setId(id);
        return switch (id) {
            case "a" -> peer.setClusterId("eu").setMeta(labels(BLUE)).build();
            case "b" -> peer.setClusterId("us").build();
            default -> peer.build();
        };
    }

    private static Shard shard(String namespace, String id, Map<String, String> labels) {
        return Shard.newBuilder()
                .setNamespace(namespace)
                .setShardId(id)
                .setMeta(labels(labels))
                .build();
    }

    private static RecordMeta labels(Map<String, String> labels) {
        return RecordMeta.newBuilder().putAllLabels(labels).build();
    }

    private static Caller caller(String name) {
        return new Caller(name, Credential.newBuilder().setMethod("test").build());
    }

    @Provide
    Arbitrary<List<Binding>> bindings() {
        Arbitrary<Binding.Builder> narrowed = Arbitraries.of(0, 1, 2, 3, 4, 5).map(how -> {
            Binding.Builder binding = Binding.newBuilder().setPrincipal("team");
            return switch (how) {
                case 1 -> binding.addNamespaces("pay");
                case 2 -> binding.addClusters("eu");
                case 3 -> binding.setLabelSelector("team=blue");
                case 4 -> binding.addNamespaces("pay").setLabelSelector("team=blue");
                case 5 -> binding.addConfigs("a*");
                default -> binding;
            };
        });
        return Combinators.combine(
                        narrowed,
                        Arbitraries.of("mesh.read", "mesh.operate", "mesh.admin"),
                        Arbitraries.of(
                                List.<String>of(), List.<String>of(), List.of("CordonPeer", "PatchConfig", "GetShard")))
                .as((binding, role, verbs) ->
                        binding.setRole(role).addAllVerbs(verbs).build())
                .list()
                .ofMaxSize(3);
    }

    @Provide
    Arbitrary<List<ActionPolicy>> policies() {
        return Combinators.combine(
                        Arbitraries.of("p", "q"),
                        Arbitraries.of("*", "CordonPeer", "Delete*", "UpsertShard"),
                        Arbitraries.of("", "pay"),
                        Arbitraries.of("", "eu"),
                        Arbitraries.of(true, false))
                .as((id, verb, namespace, cluster, approval) -> {
                    ActionPolicy.Builder policy =
                            ActionPolicy.newBuilder().setId(id).addVerbs(verb);
                    if (!namespace.isEmpty()) {
                        policy.addNamespaces(namespace);
                    } else if (!cluster.isEmpty()) {
                        policy.addClusters(cluster);
                    }
                    return (approval ? policy.setRequiredApprovals(1) : policy.setRequireTicket(true)).build();
                })
                .list()
                .ofMaxSize(2)
                .uniqueElements(ActionPolicy::getId);
    }

    /** A registry with a few of everything. */
    private static FakeReplica registry(List<Binding> bindings, List<ActionPolicy> policies) {
        FakeReplica replica = new FakeReplica();
        List<Message> first = new ArrayList<>(List.of(
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(FeatureLevel.NEWEST)
                        .build(),
                SeedAccessRequest.newBuilder()
                        .addBindings(Binding.newBuilder().setPrincipal("root").setRole("mesh.admin"))
                        .build()));
        int requests = 0;
        for (Message request : first) {
            replica.apply(Commands.withRequestId(Commands.wrapAsSystem(request, "meshkit:x"), "s-" + ++requests));
        }
        List<Message> records = new ArrayList<>();
        for (String cluster : List.of("eu", "us")) {
            records.add(CreateClusterRequest.newBuilder()
                    .setOptions(TICKET)
                    .setCluster(
                            Cluster.newBuilder().setId(cluster).setRegion("r").addOwners("o"))
                    .build());
        }
        List.of("a", "b", "c")
                .forEach(id -> records.add(
                        RegisterPeerRequest.newBuilder().setPeer(peer(id)).build()));
        records.add(UpsertShardRequest.newBuilder()
                .setShard(shard("pay", "s", BLUE))
                .build());
        records.add(UpsertShardRequest.newBuilder()
                .setShard(shard("ops", "s", Map.of()))
                .build());
        records.add(patch("app", 1));
        records.add(patch("transport-policy", 1));
        bindings.forEach(binding ->
                records.add(GrantAccessRequest.newBuilder().setBinding(binding).build()));
        policies.forEach(policy -> records.add(
                PutActionPolicyRequest.newBuilder().setActionPolicy(policy).build()));
        for (Message record : records) {
            CommandOutcome outcome =
                    replica.apply(Commands.withRequestId(Commands.wrap(record, caller("root")), "r-" + ++requests));
            if (!(record instanceof PutActionPolicyRequest)) {
                assertThat(outcome.getRejection().getMessage()).isEmpty();
            }
        }
        return replica;
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void answer_isWhatTheVerbWouldDo(
            @ForAll("bindings") List<Binding> bindings, @ForAll("policies") List<ActionPolicy> policies) {
        FakeReplica replica = registry(bindings, policies);
        AccessState access = TestAccess.state(replica);
        try (StoreSnapshot view = replica.snapshot()) {
            Grants grants = access.grants(view, caller("team"));
            for (Probe probe : PROBES) {
                AccessReview question = reviewOf(probe);
                boolean allowed = question.evaluate(view, grants, NOW_MS).getAllowed();
                if (probe.verb().kind() == VerbKind.VERB_KIND_READ) {
                    assertThat(allowed).as(probe.toString()).isEqualTo(reads(view, access, grants, probe));
                } else {
                    checkMutation(view, question.evaluate(view, grants, NOW_MS).getRequirementsList(), allowed, probe);
                }
            }
        }
    }

    @Property(tries = 20, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void namedBindings_areThoseThatAllowTheCallAlone(@ForAll("bindings") List<Binding> unnamed) {
        List<Binding> bindings = IntStream.range(0, unnamed.size())
                .mapToObj(i -> unnamed.get(i).toBuilder().setId("b" + i).build())
                .toList();
        Map<String, List<Boolean>> allowedAlone = new TreeMap<>();
        for (Binding binding : bindings) {
            allowedAlone.put(
                    binding.getId(),
                    reviewAll(
                            List.of(binding),
                            (review, view, grants) ->
                                    review.evaluate(view, grants, NOW_MS).getAllowed()));
        }

        List<List<String>> named = reviewAll(
                bindings,
                (review, view, grants) -> review.evaluate(view, grants, NOW_MS).getBindingsList());

        IntStream.range(0, PROBES.size())
                .forEach(i -> assertThat(named.get(i))
                        .as(PROBES.get(i).toString())
                        .isEqualTo(allowedAlone.keySet().stream()
                                .filter(id -> allowedAlone.get(id).get(i))
                                .toList()));
    }

    private static AccessReview reviewOf(Probe probe) {
        Rpc rpc = probe.verb();
        return new AccessReview(
                rpc.access(), rpc.requestPrototype(), rpc.responsePrototype().getDescriptorForType(), probe.on());
    }

    private interface Question<T> {
        T ask(AccessReview review, StoreView view, Grants grants);
    }

    /** Returns the answer for each probe, in a registry with these bindings. */
    private static <T> List<T> reviewAll(List<Binding> bindings, Question<T> question) {
        FakeReplica replica = registry(bindings, List.of());
        try (StoreSnapshot view = replica.snapshot()) {
            Grants grants = TestAccess.state(replica).grants(view, caller("team"));
            return PROBES.stream()
                    .map(probe -> question.ask(reviewOf(probe), view, grants))
                    .toList();
        }
    }

    private static void checkMutation(
            StoreView view, List<PolicyRequirement> requirements, boolean allowed, Probe probe) {
        CommandOutcome outcome =
                new RegistryStateMachine().dryRun(view, Commands.wrap(probe.request(), caller("team")), NOW_MS);
        // The question cannot name the records that a request refers to, which are checked after its own.
        boolean forbidden = outcome.getRejection().getCode().equals(ErrorCode.FORBIDDEN.name())
                && !outcome.getRejection().getMessage().contains(" refers to ");
        assertThat(allowed).as(probe + " " + outcome.getRejection()).isEqualTo(!forbidden);
        if (outcome.hasRejection()) {
            return;
        }
        MutationResult result = result(probe.request(), outcome);
        if (result.getChanged()) {
            assertThat(requirements)
                    .as(probe.toString())
                    .extracting(PolicyRequirement::getPolicy, PolicyRequirement::getKind)
                    .isEqualTo(result.getRequirementsList().stream()
                            .map(asked -> org.assertj.core.api.Assertions.tuple(asked.getPolicy(), asked.getKind()))
                            .toList());
        }
    }

    private static MutationResult result(Message request, CommandOutcome outcome) {
        try {
            Message prototype = CommandHandlers.forRequest(request).responsePrototype();
            Message response = prototype.getParserForType().parseFrom(outcome.getResponse());
            return (MutationResult)
                    response.getField(response.getDescriptorForType().findFieldByName("result"));
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean reads(StoreView view, AccessState access, Grants grants, Probe probe) {
        Rpc verb = probe.verb();
        ReadInfoFields fields = ReadInfoFields.of(
                probe.request().getDescriptorForType(), verb.responsePrototype().getDescriptorForType());
        try {
            new ReadAuthorizer(access, TestAccess.denials())
                    .authorizeRead(
                            view,
                            new Principal(grants),
                            verb.access(),
                            probe.request(),
                            fields.record(),
                            _ -> ((QueryResult.Answered) Queries.execute(view, probe.request())).response());
            return true;
        } catch (RegistryException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN);
            return false;
        }
    }
}
