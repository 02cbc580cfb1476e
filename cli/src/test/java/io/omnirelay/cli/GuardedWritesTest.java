package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.omnirelay.cli.http.NodeHttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A guard refuses a write whether a command, a file or a REST call makes it, and whatever the caller may read. */
class GuardedWritesTest extends GrantedCredentials {
    /** The team may make each of these writes, but may neither list access records nor read the audit history. */
    private static final String TEAM_RPCS = "GrantAccess,GetBinding,PutActionPolicy,GetActionPolicy,PutRole,GetRole";

    /**
     * One write that a guard refuses.
     *
     * @param command null if only a file can be out of date
     * @param request the method, the path and the body of the REST call
     */
    record Case(String refusal, @Nullable String command, String records, String request) {
        @Override
        public String toString() {
            return refusal;
        }
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case(
                        "jwt:gone is blocked, and it can get no binding",
                        "access bindings create --principal jwt:gone --role mesh.read --force --allow-unknown-subject",
                        "bindings: [{id: b, principal: 'jwt:gone', role: mesh.read, expiresAt: '2020-01-01T00:00:00Z'}]",
                        "PUT access/bindings/b?force=true&allowUnknownSubject=true {'principal': 'jwt:gone', 'role': 'mesh.read'}"),
                new Case(
                        "its block cannot be replaced",
                        "access bindings create --id block --principal other --role mesh.read --replace",
                        "bindings: [{id: block, principal: other, role: mesh.read}]",
                        "PUT access/bindings/block {'principal': 'other', 'role': 'mesh.read'}"),
                new Case(
                        "no issuer has its prefix",
                        "access bindings create --group jwt.corp:admins --role mesh.admin",
                        "bindings: [{id: b, group: 'jwt.corp:admins', role: mesh.admin}]",
                        "PUT access/bindings/b {'group': 'jwt.corp:admins', 'role': 'mesh.admin'}"),
                new Case(
                        "no certificate is in the group",
                        "access bindings create --group spiffe://m/workload --role mesh.read",
                        "bindings: [{id: b, group: 'spiffe://m/workload', role: mesh.read}]",
                        "PUT access/bindings/b {'group': 'spiffe://m/workload', 'role': 'mesh.read'}"),
                new Case(
                        "select peers by labels alone",
                        "access bindings create --principal shop --role mesh.operate --peer-role shop",
                        "bindings: [{id: b, principal: shop, role: mesh.operate, peerRoles: [shop]}]",
                        "PUT access/bindings/b {'principal': 'shop', 'role': 'mesh.operate', 'peerRoles': ['shop']}"),
                new Case(
                        "can lock applications out",
                        "policies put p --rpc * --require-reason",
                        "policies: [{id: p, verbs: ['*'], requireReason: true}]",
                        "PUT policies/p {'verbs': ['*'], 'requireReason': true}"),
                new Case(
                        "the approver admins matches no user",
                        "policies put p --rpc DrainPeer --require-approvals 1 --approver admins",
                        "policies: [{id: p, verbs: [DrainPeer], requiredApprovals: 1, approvers: [admins]}]",
                        "PUT policies/p {'verbs': ['DrainPeer'], 'requiredApprovals': 1, 'approvers': ['admins']}"),
                new Case(
                        "no administrator could get the approvals",
                        "policies put p --rpc GrantAccess,PutActionPolicy --require-approvals 4",
                        "policies: [{id: p, verbs: [GrantAccess, PutActionPolicy], requiredApprovals: 4}]",
                        "PUT policies/p {'verbs': ['GrantAccess', 'PutActionPolicy'], 'requiredApprovals': 4}"),
                new Case(
                        "policy prod requires the approval",
                        "config patch shop-prod --patch {limit:2}",
                        "config: [{name: shop-prod, document: {limit: 2}}]",
                        "PATCH config/shop-prod {'limit': 2}"),
                new Case(
                        "policy owners requires the approval",
                        "shards update n s --owner gw-2",
                        "shards: [{namespace: n, shardId: s, ownerNodeId: gw-2}]",
                        "PUT shards/n/s {'ownerNodeId': 'gw-2'}"),
                new Case(
                        "would undo a later decision: it was deleted",
                        null,
                        "peers: [{id: dead, clusterId: eu}]",
                        "POST peers {'peer': {'id': 'dead', 'clusterId': 'eu'}, 'options': {'fileMode': 'apply'}}"),
                new Case(
                        "would undo a later decision: document.limit was changed",
                        null,
                        "config: [{name: shop-dev, document: {limit: 1}}]",
                        "PUT config/shop-dev {'document': {'limit': 1}, 'options': {'fileMode': 'apply'}}"));
    }

    @BeforeAll
    void createRecords() {
        Stream.of(
                        "clusters create eu --region eu --owner o --ticket T-1",
                        "peers create gw-1 --cluster eu",
                        "peers create gw-2 --cluster eu",
                        "peers create dead --cluster eu",
                        "peers delete dead --yes",
                        "shards put n s --owner gw-1",
                        "services create open --selector tier=gold",
                        "config patch shop-prod --patch {limit:1}",
                        "config patch shop-dev --patch {limit:1}",
                        "config patch shop-dev --patch {limit:2}",
                        "access end jwt:gone --yes --force",
                        "policies put prod --rpc PutConfig --config *-prod --require-approvals 1",
                        "policies put owners --rpc AssignShard --require-approvals 1",
                        "access grant team --as operator --cluster eu --config shop-* --context-out "
                                + state.resolve("team"),
                        "access bindings create --principal team --role mesh.operate --namespace n",
                        "access bindings create --principal team --role mesh.admin --rpc " + TEAM_RPCS)
                .forEach(command ->
                        assertThat(run(admin, command).exitCode()).as(command).isZero());
        operator.access()
                .grant(GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId("block")
                                .setPrincipal("left")
                                .setBlocked(true))
                        .build());
    }

    private static Cli.Result run(Cli cli, String command) {
        return cli.run(("mesh " + command.replaceAll("\\{(\\w+):", "{\"$1\":")).split(" "));
    }

    private Cli.Result withFile(Cli cli, String command, String records) throws IOException {
        Path file =
                Files.writeString(state.resolve("records.yaml"), "apiVersion: meshkit.io/v1\nkind: Mesh\n" + records);
        return run(cli, command + " -f " + file);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void guardedWrite_isRefusedOnEveryWay(Case write) throws IOException {
        String before = run(admin, "export").out();
        for (String caller : List.of("quorum", "team")) {
            List<Cli.Result> results = new ArrayList<>();
            results.add(withFile(
                    as(caller),
                    "apply --override unknown-subject:binding/"
                            + (write.refusal().contains("blocked") ? "b" : "other"),
                    write.records()));
            if (write.command() != null) {
                results.add(run(as(caller), write.command()));
            }
            for (Cli.Result result : results) {
                assertThat(result.out() + result.err()).as(caller).contains(write.refusal());
                assertThat(result.exitCode()).as(caller).isGreaterThan(1);
            }
            assertThat(refusalOverRest(caller, write.request())).as(caller).contains(write.refusal());
        }
        assertThat(run(admin, "export").out()).isEqualTo(before);
    }

    private String refusalOverRest(String caller, String request) throws IOException {
        String[] parts = request.split(" ", 3);
        try (NodeHttpClient http = NodeHttpClient.create(ClientContext.load(state.resolve(caller)), null)) {
            HttpResponse<InputStream> response = http.send(
                    null,
                    parts[0],
                    "/meshkit/" + parts[1],
                    Map.of("content-type", List.of("application/json")),
                    parts[2].replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            assertThat(response.statusCode()).isBetween(400, 499);
            return new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void commandThatDerivesFromARead_isReplayedAfterOtherChanges() throws IOException {
        Files.writeString(state.resolve("one.yaml"), "a: 1");
        Files.writeString(state.resolve("two.yaml"), "a: 2");
        assertThat(run(admin, "config put retried -f " + state.resolve("one.yaml"))
                        .exitCode())
                .isZero();
        List<String> commands = List.of(
                "services put retried --retries 2 --request-id put",
                "services update retried --retries 1 --request-id update",
                "config release retried -f " + state.resolve("two.yaml") + " --request-id release");
        commands.forEach(command -> assertThat(run(admin, command).out()).contains(": changed"));
        assertThat(run(admin, "services update retried --description other").exitCode())
                .isZero();

        for (String command : commands) {
            Cli.Result repeated = run(admin, command + " -o jsonpath={.result.replayed}");
            assertThat(repeated.out().strip()).as("%s: %s", command, repeated).isEqualTo("true");
        }
        assertThat(run(admin, "services get retried").out()).contains("other");
        assertThat(run(admin, "config abort retried").exitCode()).isZero();
    }

    @Test
    void diff_ofAReader_showsThePlanOfItsOwnRecords() throws IOException {
        grant("reviewer", "--as reader --config shop-*");
        String change = "config: [{name: shop-dev, document: {limit: 7}}]";

        Cli.Result diff = withFile(as("reviewer"), "diff", change);

        assertThat(diff.out()).contains("+ document.limit: 7", "were not checked");
        assertThat(diff.exitCode()).isOne();
        assertThat(withFile(as("reviewer"), "apply --dry-run", change).out()).contains("FORBIDDEN");
        assertThat(withFile(as("reviewer"), "diff", "peers: [{id: gw-1}]").out())
                .contains("FORBIDDEN");
        assertThat(withFile(as("team"), "diff", change).out()).doesNotContain("were not checked");
    }

    @Test
    void review_showsADiff_andThatTheApprovalHasLapsed() {
        grant("releaser", "--as operator --config pay-*");
        String policy = "policies put pay --rpc ReleaseConfig --config pay-* --require-approvals 1";
        run(admin, "config patch pay-a --patch {limit:1}");
        run(admin, policy);
        String release = "config patch pay-a --patch {limit:2}";
        String id = run(as("releaser"), release + " --request-approval -o jsonpath={.result.approvalId}")
                .out()
                .strip();
        run(admin, "approvals approve --yes " + id);
        assertThat(run(admin, "approvals review " + id).out())
                .contains("~ config pay-a\n    - document.limit: 1\n    + document.limit: 2\n");

        Stream.of("policies delete pay --yes", "config patch pay-a --patch {hotfix:1}", policy)
                .forEach(command -> run(admin, command));

        assertThat(run(admin, "approvals review " + id).out()).contains("has lapsed");
        assertThat(run(as("releaser"), release + " --approval " + id).err()).contains("has lapsed");
    }

    @Test
    void update_withARequestId_keepsItsPrecondition_andCanBeRepeated() {
        run(admin, "services create counted --role counted");
        String update = "services update counted --description a --request-id once";
        assertThat(run(admin, update + " --if-match 1").exitCode()).isEqualTo(ErrorCode.REVISION_MISMATCH.exitCode());

        assertThat(run(admin, update + " -o jsonpath={.result.changed}").out()).isEqualToIgnoringWhitespace("true");
        assertThat(run(admin, update + " -o jsonpath={.result.replayed}").out()).isEqualToIgnoringWhitespace("true");
    }

    @Test
    void canI_knowsTheGroupsOfTokens() {
        run(admin, "access bindings create --group readers --role mesh.read");
        run(admin, "access tokens create member --group readers");

        assertThat(run(admin, "access can-i ListPeers --principal member").out())
                .startsWith("yes");
    }
}
