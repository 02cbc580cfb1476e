package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static io.meshkit.domain.access.TokenKind.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.replication.CredentialPages;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CallerRow;
import io.meshkit.v1.CopyCredentialsRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.RecordCallersRequest;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.SharedCredentials;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that random runs do not reach: names, other regions' copies, and the ways back in. */
class EndAccessTest {
    private final Registry registry = Mesh.quorum("eu");

    private Registry.Answer send(String request) {
        registry.nowMs += 1_000;
        return registry.mutate(ROOT, Make.request(request));
    }

    private Registry.Answer must(String request) {
        Registry.Answer answer = send(request);
        assertThat(answer.error()).as(request).isNull();
        return answer;
    }

    private Caller seen(String principal, Credential.Builder credential) {
        registry.nowMs += 1_000;
        Caller caller =
                new Caller(principal, credential.setIssuedAtMs(registry.nowMs).build());
        CallerRow.Builder row = CallerRow.newBuilder().setPrincipal(principal).setCredential(credential);
        registry.apply(
                Mesh.system(RecordCallersRequest.newBuilder().addCallers(row).build()));
        return caller;
    }

    private Caller signIn(String principal, String displayName) {
        return seen(
                principal,
                Credential.newBuilder()
                        .setMethod(Caller.JWT_METHOD)
                        .addGroups("jwt:ops")
                        .setDisplayName(displayName));
    }

    private boolean writes(Caller caller) {
        return !registry.mutate(caller, Make.patch("a", "{}")).isRejected();
    }

    private void unblock(String principal) {
        must("RevokeAccess id: '"
                + Blocks.bindingsOf(registry.store, principal).getFirst().getId() + "'");
    }

    private static Message token(String principal, String id) {
        return IssueTokenRequest.newBuilder()
                .setPrincipal(principal)
                .setTokenId(id)
                .setSecretSha256(ByteString.copyFrom(new byte[32]))
                .build();
    }

    @Test
    void unblocking_letsOnlyNewCredentialsIn_alsoAfterARecovery() {
        must("GrantAccess binding {group: 'jwt:ops' role: 'mesh.operate'}");
        Caller earlier = signIn("jwt:1", "");
        must("EndAccess principal: 'jwt:1'");
        Caller later = signIn("jwt:1", "");
        assertThat(writes(later)).isFalse();

        unblock("jwt:1");

        assertThat(writes(earlier)).isFalse();
        assertThat(writes(later)).isTrue();
        Registry recovered = Backup.of(registry, "q-eu").load(registry.nowMs);
        assertThat(AccessResolver.resolve(recovered.store, earlier).isEmpty()).isTrue();
        assertThat(AccessResolver.resolve(recovered.store, later).isEmpty()).isFalse();
    }

    @Test
    void displayName_isRefusedWithItsPrincipal_evenIfOverridden() {
        signIn("jwt:1", "gina@example.com");

        for (String name : List.of("gina@example.com", "jwt:gina@example.com")) {
            assertThat(send("EndAccess allow_unknown_subject: true principal: '" + name + "'")
                            .error()
                            .getMessage())
                    .contains("display name of jwt:1");
        }
        assertThat(send("GrantAccess binding {principal: 'jwt:gina@example.com' role: 'mesh.read'}")
                        .error()
                        .getMessage())
                .contains("display name of jwt:1");
        must("GrantAccess binding {principal: 'jwt.other:gina@example.com' role: 'mesh.read'}");

        signIn("jwt:1", "gina.new@example.com");
        must("GrantAccess binding {principal: 'jwt:gina@example.com' role: 'mesh.read'}");
    }

    @Test
    void administratorWithAJwt_countsOnlyAfterSigningIn_andFor30Days() {
        must("GrantAccess binding {group: 'jwt:ops' role: 'mesh.admin'}");
        String leave = "EndAccess options {dry_run: true} principal: 'root'";
        assertThat(send(leave).error().getMessage()).contains("no administrator");

        signIn("jwt:1", "");
        must(leave);

        registry.nowMs += 31L * 86_400_000;
        assertThat(send(leave).error().getMessage()).contains("no administrator");
    }

    @Test
    void restoreFile_letsTheAdministratorsCertificateInAgain() {
        Caller administrator = seen(
                "spiffe://m/admin",
                Credential.newBuilder().setMethod(Caller.MTLS_METHOD).setId("ab"));
        must("EndAccess principal: 'spiffe://m/admin'");
        unblock("spiffe://m/admin");
        must("GrantAccess binding {id: 'b' principal: 'spiffe://m/admin' role: 'mesh.admin'}");
        assertThat(writes(administrator)).isFalse();

        registry.apply(Mesh.system(
                Make.request("SeedAccess restore: true bindings {principal: 'spiffe://m/admin' role: 'mesh.admin'}")));

        assertThat(writes(administrator)).isTrue();
    }

    @Test
    void sharedToken_isCopiedOnlyIfItsRegionKnewOfTheEnd() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        mesh.accept("eu", Make.request("ShareCredentials "));
        mesh.accept("eu", Make.request("GrantAccess binding {principal: 'job' role: 'mesh.read'}"));
        mesh.settle();
        mesh.accept("eu", Make.request("EndAccess principal: 'job'"));
        mesh.accept("us", token("job", "t-earlier"));
        mesh.accept("eu", token("job", "t-later"));

        copyCredentials(mesh, "us", "eu");
        copyCredentials(mesh, "eu", "us");
        mesh.settle();

        for (String region : List.of("eu", "us")) {
            assertThat(TOKEN.all(mesh.store(region)))
                    .extracting(AccessToken::getId)
                    .containsExactly("t-later");
        }
    }

    private static void copyCredentials(Mesh mesh, String from, String to) {
        SharedCredentials page = CredentialPages.list(
                        mesh.store(from), "q-" + from, ListSharedCredentialsRequest.getDefaultInstance())
                .getCredentials();
        mesh.regions
                .get(to)
                .apply(Mesh.system(
                        CopyCredentialsRequest.newBuilder().setCredentials(page).build()));
    }

    @Test
    void regionWithItsOwnBindings_revokesThemAndBlocks() {
        Mesh mesh = new Mesh(ReplicationScope.newBuilder().addKinds("config").build(), "eu", "us");
        mesh.accept("us", Make.request("GrantAccess binding {principal: 'jwt:1' role: 'mesh.read'}"));

        mesh.accept("eu", Make.request("EndAccess allow_unknown_subject: true principal: 'jwt:1'"));
        mesh.settle();

        assertThat(Blocks.bindingsOf(mesh.store("us"), "jwt:1")).singleElement().matches(Binding::getBlocked);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GrantAccess binding {principal: 'job' role: 'mesh.admin'}", "IssueToken"})
    void approvalForThePrincipal_lapses(String text) {
        Message grant = text.equals("IssueToken") ? token("job", "t-2") : Make.request(text);
        registry.mutate(ROOT, token("job", "t-1"));
        must("PutActionPolicy allow_lockout: true action_policy {id: 'p' verbs: ['GrantAccess', 'IssueToken']"
                + " required_approvals: 1}");
        String id = registry.mutate(ROOT, Registry.with(grant, options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        must("EndAccess principal: 'job'");

        Registry.Answer answer = registry.mutate(ROOT, Registry.with(grant, options -> options.setApprovalId(id)));

        assertThat(answer.error().getMessage()).contains("has lapsed, because the access of job has been ended");
    }

    @Test
    void linkOfARegion_isRefused() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        String end = "EndAccess allow_unknown_subject: true allow_lockout: true principal: '%s'";

        Registry.Answer answer =
                mesh.mutate("eu", Make.request(end.formatted(Mesh.region("us").getPrincipal())));

        assertThat(answer.error().getHint()).contains("replication remove");
        assertThat(mesh.mutate("eu", Make.request("RevokeAccess id: 'region.us'"))
                        .error()
                        .getMessage())
                .contains("region us might no longer replicate");
    }

    @Test
    void lastAdministratorOfTheOtherRegions_needsAnOverride() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        mesh.accept("eu", Make.request("GrantAccess binding {principal: 'jwt:ann' role: 'mesh.admin'}"));
        mesh.regions
                .get("eu")
                .apply(Mesh.system(
                        Make.request("RecordCallers callers {principal: 'jwt:ann' credential {method: 'jwt'}}")));

        assertThat(mesh.mutate("eu", Make.request("EndAccess principal: 'jwt:ann'"))
                        .error()
                        .getMessage())
                .contains("in the other regions");
        mesh.accept("eu", Make.request("EndAccess principal: 'jwt:ann' allow_lockout: true"));
    }

    @Test
    void rejoin_namesTheEndsThatAForcedFailoverHasLost() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        mesh.accept("eu", Make.request("EndAccess allow_unknown_subject: true principal: 'jwt:replicated'"));
        mesh.settle();
        mesh.away.add("eu");
        mesh.accept("eu", Make.request("EndAccess allow_unknown_subject: true principal: 'jwt:lost'"));
        assertThat(mesh.force("us").error()).isNull();
        mesh.away.clear();
        mesh.settle();
        String rejoin = "RejoinRegion lost_records: " + mesh.state("eu").getLostRecords();

        assertThat(mesh.mutate("eu", Make.request(rejoin)).error().getMessage())
                .contains("jwt:lost")
                .doesNotContain("jwt:replicated");
        mesh.accept("eu", Make.request(rejoin + " discard_ended_access: true"));
    }
}
