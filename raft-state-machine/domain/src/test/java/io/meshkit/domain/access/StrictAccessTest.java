package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.TransactHandlerTest;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.options.Scope;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.RevokeTokenBatchRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.meshkit.v1.Role;
import io.meshkit.v1.SeedAccessRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What access is held to beyond the first release: from feature level 2 on. */
class StrictAccessTest {
    private static final String ADMIN = "spiffe://mesh/operator/ann";
    private static final String POLICY = "transport-policy";

    private Registry registry;

    @BeforeEach
    void start() {
        startAt(FeatureLevel.NEWEST);
    }

    /** The rules of the last level that counted administrators by their bindings must replay unchanged. */
    private void restartBeforeAccessGuards() {
        registry.close();
        startAt(FeatureLevel.ACCESS_GUARDS - 1);
    }

    private void startAt(int level) {
        registry = new Registry().atLevel(level);
        registry.seedAccess();
        registry.mutate(ROOT, Make.create("eu", ClusterState.CLUSTER_STATE_PASSIVE));
        registry.mutate(ROOT, Make.create("us", ClusterState.CLUSTER_STATE_PASSIVE));
    }

    @AfterEach
    void stop() {
        registry.close();
    }

    private static Caller caller(String principal) {
        return new Caller(principal, Credential.newBuilder().setMethod("test").build());
    }

    private Registry.Answer grant(Binding.Builder binding) {
        return registry.mutate(
                ROOT, GrantAccessRequest.newBuilder().setBinding(binding).build());
    }

    private Caller with(String principal, Binding.Builder binding) {
        assertThat(grant(binding.setPrincipal(principal)).error()).isNull();
        return caller(principal);
    }

    private static Binding.Builder role(String role) {
        return Binding.newBuilder().setRole(role);
    }

    private ErrorCode code(Caller caller, Message request) {
        Registry.Answer answer = registry.mutate(caller, request);
        return answer.isRejected() ? answer.code() : null;
    }

    private ErrorDetail error(Caller caller, Message request) {
        return registry.mutate(caller, request).error();
    }

    @Test
    void documentThatTheRegistryObeys_isForAdministrators_byEveryVerb() {
        Caller operator = with("op", role("mesh.operate"));
        assertThat(code(operator, Make.patch("app", "{\"a\": 1}"))).isNull();

        assertThat(error(operator, Make.patch(POLICY, "{\"a\": 1}")).getMessage())
                .isEqualTo(
                        "op may not use PatchConfig on config transport-policy, which configures the registry itself");
        assertThat(code(ROOT, Make.patch(POLICY, "{\"a\": 1}"))).isNull();
        for (Message change : List.of(
                Make.patch(POLICY, "{\"a\": 2}"),
                Make.patch(POLICY, "{\"a\": 1}"),
                Make.deleteConfig(POLICY),
                TransactHandlerTest.transact(Make.patch("app", "{\"a\": 2}"), Make.patch(POLICY, "{\"a\": 2}")))) {
            assertThat(code(operator, change)).as(change.toString()).isEqualTo(ErrorCode.FORBIDDEN);
        }
        Caller trusted = with("trusted", role("mesh.admin").addVerbs("PatchConfig"));
        assertThat(code(trusted, Make.patch(POLICY, "{\"a\": 3}"))).isNull();
    }

    @Test
    void documentThatTheRegistryObeys_isApprovedByAdministratorsAlone() {
        Caller operator = with("op", role("mesh.operate"));
        Caller admin = with("adm", role("mesh.admin"));
        registry.mutate(
                ROOT,
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("p")
                                .addVerbs("PatchConfig")
                                .setRequiredApprovals(1))
                        .build());
        Registry.Answer asked = registry.mutate(
                admin, Registry.with(Make.patch(POLICY, "{\"a\": 1}"), options -> options.setRequestApproval(true)));
        ApproveMutationRequest approve = ApproveMutationRequest.newBuilder()
                .setId(asked.result().getApprovalId())
                .build();

        assertThat(code(operator, approve)).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(code(ROOT, approve)).isNull();
    }

    @Test
    void documentThatTheRegistryObeys_beforeTheUpgradeIsFinalized_isAsItWas() {
        try (Registry older = new Registry()) {
            older.seedAccess();
            older.mutate(
                    ROOT,
                    GrantAccessRequest.newBuilder()
                            .setBinding(role("mesh.operate").setPrincipal("op"))
                            .build());
            assertThat(older.mutate(caller("op"), Make.patch(POLICY, "{}")).isRejected())
                    .isFalse();
        }
    }

    @Test
    void grant_narrowedToConfigDocuments_holdsForThemAlone() {
        Caller team = with("team", role("mesh.operate").addConfigs("pay-*").addConfigs("shared"));

        assertThat(code(team, Make.patch("pay-limits", "{\"a\": 1}"))).isNull();
        assertThat(code(team, Make.patch("shared", "{\"a\": 1}"))).isNull();
        assertThat(code(team, Make.deleteConfig("pay-limits"))).isNull();
        assertThat(code(team, Make.deleteConfig("pay-limits"))).isEqualTo(ErrorCode.NOT_FOUND);
        for (Message other : List.of(
                Make.patch("sharedtoo", "{}"),
                Make.patch("", "{}"),
                Make.deleteConfig("none"),
                Make.register("pay-1"),
                Make.shard("pay-1", "s", ""))) {
            assertThat(code(team, other)).as(other.toString()).isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void narrowedTeam_doesNotLearnWhichPeersOfOthersExistOrAreCordoned() {
        registry.mutate(ROOT, Make.register("theirs"));
        registry.mutate(ROOT, Make.cordon("theirs"));
        registry.mutate(ROOT, Make.shard("pay", "s", ""));
        Caller team = with("team", role("mesh.operate").addClusters("eu"));
        Caller shards = with("shards", role("mesh.operate").addNamespaces("pay"));

        for (String peer : List.of("theirs", "nobody")) {
            assertThat(code(team, Make.shard("pay", "t", peer))).as(peer).isEqualTo(ErrorCode.FORBIDDEN);
            assertThat(code(shards, Make.assign("pay", "s", peer))).isEqualTo(ErrorCode.FORBIDDEN);
            assertThat(code(shards, Make.shard("pay", "t", peer))).isEqualTo(ErrorCode.FORBIDDEN);
        }
        with("shards", role("mesh.operate").addVerbs("AssignShard"));
        for (String peer : List.of("theirs", "nobody")) {
            assertThat(error(shards, Make.assign("pay", "s", peer)).getMessage())
                    .isEqualTo("peer " + peer + " cannot take the shard");
        }
        assertThat(error(ROOT, Make.assign("pay", "s", "theirs")).getMessage()).contains("CORDONED");
        Caller reader = with("shards", role("mesh.read"));
        assertThat(error(reader, Make.assign("pay", "s", "theirs")).getMessage())
                .as("who may read peers is told")
                .contains("CORDONED");
    }

    @Test
    void narrowedTeam_isForbiddenToRefer_beforeWhatItRefersToIsLookedUp() {
        Caller team = with("team", role("mesh.operate").addClusters("eu"));
        Peer own = Peer.newBuilder().setId("own").setClusterId("eu").build();
        assertThat(code(team, Make.register(own))).isNull();

        for (String cluster : List.of("us", "nowhere")) {
            Peer elsewhere = own.toBuilder().setClusterId(cluster).build();
            assertThat(code(team, Make.updatePeer(elsewhere, "cluster_id"))).isEqualTo(ErrorCode.FORBIDDEN);
            assertThat(code(team, Make.register(elsewhere))).isEqualTo(ErrorCode.FORBIDDEN);
            assertThat(code(
                            team,
                            Make.register(elsewhere.toBuilder().setId("new").build())))
                    .isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @Test
    void approval_ofAPolicyThatNamesApprovers_isTheirs() {
        Caller asking = with("ann", role("mesh.operate"));
        Caller colleague = with("bob", role("mesh.operate"));
        Caller sre = new Caller(
                "eve",
                Credential.newBuilder().setMethod("test").addGroups("sre").build());
        with("eve", role("mesh.operate"));
        registry.mutate(ROOT, Make.register("p"));
        assertThat(code(
                        ROOT,
                        PutActionPolicyRequest.newBuilder()
                                .setAllowUnknownSubject(true)
                                .setActionPolicy(ActionPolicy.newBuilder()
                                        .setId("p")
                                        .addVerbs("CordonPeer")
                                        .setRequiredApprovals(1)
                                        .addApprovers("sre"))
                                .build()))
                .isNull();
        String id = registry.mutate(
                        asking, Registry.with(Make.cordon("p"), options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        ApproveMutationRequest approve =
                ApproveMutationRequest.newBuilder().setId(id).build();
        Message cordon = Registry.with(Make.cordon("p"), options -> options.setApprovalId(id));

        assertThat(error(colleague, approve).getMessage()).contains("would not count");
        assertThat(error(asking, cordon).getMessage())
                .isEqualTo(
                        "policy p requires the approval of another user from sre, and " + id + " has 0 of 1 approvals");
        assertThat(code(sre, approve)).isNull();
        assertThat(code(asking, cordon)).isNull();
    }

    @Test
    void auditHeads_tellWhatHappened_notWhatTheRecordsHold() {
        registry.mutate(ROOT, Make.patch("app", "{\"a\": \"s3cret\"}"));
        ListAuditHeadsRequest heads =
                ListAuditHeadsRequest.newBuilder().setKind("config").build();

        List<AuditEntry> entries =
                registry.query(heads, ListAuditResponse.class).getEntriesList();

        assertThat(entries).hasSize(1);
        assertThat(entries.getFirst().getVerb()).isEqualTo("PatchConfig");
        assertThat(entries.getFirst().getChanges(0).getName()).isEqualTo("app");
        assertThat(entries.toString()).doesNotContain("s3cret");
        assertThat(ListAuditHeadsRequest.getDescriptor().getFields())
                .extracting(FieldDescriptor::getNumber, FieldDescriptor::getName)
                .isEqualTo(ListAuditRequest.getDescriptor().getFields().stream()
                        .map(field -> tuple(field.getNumber(), field.getName()))
                        .toList());
    }

    // ---- admin lockout ---------------------------------------------------------------------------------------

    private String bind(String principal) {
        Binding binding = grant(role("mesh.admin").setPrincipal(principal)).record("binding");
        return binding.getId();
    }

    private RevokeAccessRequest revoke(String binding) {
        return RevokeAccessRequest.newBuilder().setId(binding).build();
    }

    private static IssueTokenRequest token(String id, String principal, long ttlMs) {
        return IssueTokenRequest.newBuilder()
                .setPrincipal(principal)
                .setTokenId(id)
                .setBatchId("b")
                .setSecretSha256(ByteString.copyFrom(new byte[32]))
                .setTtl(Times.duration(ttlMs))
                .build();
    }

    private static RevokeTokenRequest revokeToken(String id) {
        return RevokeTokenRequest.newBuilder().setId(id).build();
    }

    private long until() {
        return AdminAccess.expiresAtMs(registry.store, registry.nowMs);
    }

    @Test
    void lastAdminAccess_isACredentialToo_whateverTakesItAway() {
        restartBeforeAccessGuards();
        String certificate = bind(ADMIN);
        assertThat(until()).isEqualTo(AdminAccess.NEVER_EXPIRES);
        bind("ann");
        assertThat(error(ROOT, revoke(certificate)).getMessage())
                .isEqualTo("without binding " + certificate + ", no administrator would have a valid credential");

        registry.mutate(ROOT, token("t-5s", "ann", 5_000));
        assertThat(error(ROOT, revoke(certificate)).getMessage())
                .contains("no administrator would have a valid credential after 20");
        assertThat(code(
                        ROOT,
                        GrantAccessRequest.newBuilder()
                                .setBinding(
                                        role("mesh.admin").setId(certificate).setPrincipal("ann"))
                                .build()))
                .as("given to somebody else")
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);

        registry.mutate(ROOT, token("t-30d", "ann", TimeUnit.DAYS.toMillis(30)));
        assertThat(code(ROOT, revoke(certificate))).isNull();
        assertThat(until()).isEqualTo(registry.nowMs + TimeUnit.DAYS.toMillis(30));

        assertThat(code(ROOT, revokeToken("t-5s"))).as("not the last").isNull();
        assertThat(code(ROOT, revokeToken("t-30d"))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        RevokeTokenBatchRequest batch =
                RevokeTokenBatchRequest.newBuilder().setBatchId("b").build();
        assertThat(code(ROOT, batch)).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(code(ROOT, batch.toBuilder().setForce(true).build())).isNull();
        assertThat(until()).isEqualTo(AdminAccess.NONE);
    }

    @Test
    void tokens_thatEndSoon_areFound() {
        registry.mutate(ROOT, token("t-soon", "x", 60_000));
        registry.mutate(ROOT, token("t-later", "x", 600_000));
        ListTokensRequest soon = ListTokensRequest.newBuilder()
                .setExpiresBefore(Times.timestamp(registry.nowMs + 120_000))
                .build();
        assertThat(registry.query(soon, ListTokensResponse.class).getTokensList())
                .extracting(AccessToken::getId)
                .containsExactly("t-soon");
    }

    @Test
    void lastAdminAccess_byARoleOfOnesOwn_orByAGroup_counts() {
        restartBeforeAccessGuards();
        PutRoleRequest boss = PutRoleRequest.newBuilder()
                .setRole(Role.newBuilder()
                        .setName("boss")
                        .addPermissions(Permission.newBuilder().setScope(Scope.SCOPE_ADMIN)))
                .build();
        registry.mutate(ROOT, boss);
        assertThat(grant(role("boss").setGroup("bosses")).error()).isNull();
        assertThat(until()).isEqualTo(AdminAccess.NONE);
        registry.mutate(
                ROOT,
                token("t-narrow", "x", TimeUnit.DAYS.toMillis(60)).toBuilder()
                        .addGroups("bosses")
                        .setScopeMax(Scope.SCOPE_READ)
                        .build());
        assertThat(until()).isEqualTo(AdminAccess.NONE);
        registry.mutate(
                ROOT,
                token("t-wide", "x", TimeUnit.DAYS.toMillis(60)).toBuilder()
                        .addGroups("bosses")
                        .build());
        assertThat(until()).isEqualTo(registry.nowMs + TimeUnit.DAYS.toMillis(60));

        PutRoleRequest weaker = boss.toBuilder()
                .setRole(boss.getRole().toBuilder()
                        .setPermissions(0, Permission.newBuilder().setScope(Scope.SCOPE_READ)))
                .build();
        assertThat(code(ROOT, weaker)).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(code(ROOT, weaker.toBuilder().setForce(true).build())).isNull();
    }

    @Test
    void restore_addsAnAdministrator_toARegistryThatHasAccessRecords() {
        SeedAccessRequest seed = SeedAccessRequest.newBuilder()
                .addBindings(role("mesh.admin").setPrincipal("back"))
                .addTokens(SeedAccessRequest.SeedToken.newBuilder()
                        .setToken(AccessToken.newBuilder().setId("s-1").setPrincipal("back"))
                        .setSecretSha256(ByteString.copyFrom(new byte[32])))
                .build();
        assertThat(registry.mutate(ROOT, seed).code())
                .as("nobody can ask for it")
                .isEqualTo(ErrorCode.FORBIDDEN);
        registry.apply(Commands.wrapAsSystem(seed, "meshkit:upkeep"));
        assertThat(until()).as("a second seed").isEqualTo(AdminAccess.NONE);

        registry.apply(Commands.wrapAsSystem(seed.toBuilder().setRestore(true).build(), "meshkit:upkeep"));

        assertThat(until()).isEqualTo(AdminAccess.NEVER_EXPIRES);
        Caller back = new Caller(
                "back", Credential.newBuilder().setMethod("token").setId("s-1").build());
        assertThat(code(back, revoke(bind("somebody")))).isNull();
        assertThat(registry.journal).anyMatch(entry -> entry.getVerb().equals("SeedAccess"));
    }

    // ---- grants that give nothing ----------------------------------------------------------------------------

    @Test
    void grant_thatGivesNothing_isRefusedWithWhatMayBeMeant_unlessForced() {
        Binding.Builder ended = role("mesh.read").setPrincipal("x").setExpiresAt(Times.timestamp(registry.nowMs));
        Binding.Builder unknown = role("mesh.read").setPrincipal("x").addClusters("eus");
        Binding.Builder both =
                role("mesh.read").setPrincipal("x").addClusters("eu").addNamespaces("pay");

        assertThat(grant(ended).error().getMessage()).contains("2023-11-14T22:13:20Z is in the past");
        assertThat(grant(unknown).error().getHint()).startsWith("Did you mean eu?");
        assertThat(grant(both).error().getMessage())
                .startsWith("the binding would match no record, because it combines limits");

        for (Binding.Builder binding : List.of(ended, unknown, both)) {
            GrantAccessRequest forced = GrantAccessRequest.newBuilder()
                    .setBinding(binding)
                    .setForce(true)
                    .build();
            assertThat(code(ROOT, forced)).isNull();
            assertThat(grant(binding).error()).as("what is there already stays").isNull();
        }
    }
}
