package io.meshkit.server.quorum.certificates;

import static io.meshkit.v1.AuthorityRecord.State.STATE_ISSUING;
import static io.meshkit.v1.AuthorityRecord.State.STATE_RETIRED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.MemberAuthorities;
import io.meshkit.v1.PolicyServiceGrpc;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RemoveQuorumMemberRequest;
import io.meshkit.v1.RotateAuthorityRequest;
import io.meshkit.v1.RotateAuthorityRequest.Step;
import io.meshkit.v1.RotateAuthorityResponse;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.GrpcErrors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Issuing keys and CAs in a quorum of two nodes in this JVM, of which only the first is configured with the member CA's key. */
@Order(1)
@Slow
class AuthoritiesTest {
    private static final String FIRST = "node-1";
    private static final String SECOND = "node-2";
    private static final AuthorityKind MEMBER = AuthorityKind.AUTHORITY_KIND_MEMBER;

    @TempDir
    Path directory;

    private TestQuorum quorum;

    private void start(String settingOfSecond) throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 2, Map.of());
        files.enableRenewal();
        for (QuorumFiles.Member member : files.members()) {
            String yaml = Files.readString(member.config()).replace("\ntls:\n", "\ntls:\n  reload-interval-ms: 1000\n");
            Files.writeString(
                    member.config(),
                    member.node().equals(FIRST) ? yaml : yaml.replaceFirst("member-issuer: .*", settingOfSecond));
        }
        quorum = TestQuorum.start(files, List.of());
        for (String node : quorum.nodes()) {
            Await.every(50).until(() -> quorum.statusOf(node).getFeatureLevel() >= FeatureLevel.AUTHORITIES);
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        quorum.close();
    }

    @Test
    void memberWithoutTheKey_fetchesIt_andARotationReplacesTheCaEverywhere() throws Exception {
        start("share-issuing-keys: true");
        Await.every(50).until(() -> issuers().equals(List.of(FIRST, SECOND)));
        Credential next = successor(2);

        assertThat(refusal(() -> step(Step.STEP_ISSUE, next))).contains("do not trust");
        step(Step.STEP_TRUST, next);
        assertThat(refusal(() -> step(Step.STEP_RETIRE, next))).contains("do not have the key of");
        assertThat(refusal(() -> step(Step.STEP_TRUST, successor(2)))).contains("has superseded");
        step(Step.STEP_ISSUE, next);
        awaitCertificatesOf(next);
        Await.every(50).until(() -> step(Step.STEP_RETIRE, next).getWaitingForCount() == 0);

        assertThat(reports())
                .allSatisfy(report -> assertThat(CaKind.MEMBER.casIn(report))
                        .extracting(Authority::getCertificate, Authority::getIssues)
                        .containsExactly(tuple(next.certificatePem(), true)));
        Await.until("the state records the rotation", () -> recorded().equals(List.of(STATE_RETIRED, STATE_ISSUING)));
        assertThat(as(AuditServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                        .listAudit(ListAuditRequest.getDefaultInstance())
                        .toString())
                .contains("CA rotation: trust", "CA rotation: issue with", "CA rotation: retire");

        as(PolicyServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .putActionPolicy(PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("two-persons")
                                .addVerbs("Issue*")
                                .setRequiredApprovals(1))
                        .build());
        assertThat(refusal(() -> step(Step.STEP_TRUST, successor(3)))).contains("two-persons");
        // A rotation that has begun can be resumed.
        step(Step.STEP_TRUST, next);
    }

    @Test
    void memberThatOptsOut_getsNoKey_andRenewsItsYoungCertificateWhenTheOperatorChangesTheCa() throws Exception {
        start("share-issuing-keys: false");
        quorum.makeLeader(SECOND);

        assertThat(refusal(() -> as(QuorumServiceGrpc.newBlockingStub(quorum.channel(SECOND)))
                        .removeQuorumMember(RemoveQuorumMemberRequest.newBuilder()
                                .setNode(FIRST)
                                .build())))
                .contains("none has the key of the member CA");

        Credential own =
                CertificateAuthority.create("company", Duration.ofDays(365)).root();
        for (String node : quorum.nodes()) {
            for (String file : List.of("raft-ca.pem", "server-ca.pem")) {
                SecretFiles.write(tls(node, file), Files.readString(tls(node, file)) + own.certificatePem());
            }
        }
        SecretFiles.write(tls(FIRST, "member-issuer.pem"), own.certificatePem());
        SecretFiles.write(tls(FIRST, "member-issuer.key"), own.privateKeyPem());

        awaitCertificatesOf(own);
        assertThat(issuers()).containsExactly(FIRST);
    }

    private void awaitCertificatesOf(Credential authority) {
        for (String node : quorum.nodes()) {
            Await.until(
                    node + " renews its certificate",
                    () -> TrustFile.hasSigned(
                            authority.certificate(), Pem.certificate(Files.readString(tls(node, "raft.pem")))));
        }
    }

    private Path tls(String node, String file) {
        return quorum.member(node).directory().resolve("tls").resolve(file);
    }

    private Credential successor(int generation) {
        return QuorumAuthority.MEMBERS
                .create(quorum.files().clusterId().toString(), generation, Duration.ofDays(365))
                .root();
    }

    private RotateAuthorityResponse step(Step step, Credential next) {
        return as(AuthorityServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .rotateAuthority(RotateAuthorityRequest.newBuilder()
                        .setKind(MEMBER)
                        .setStep(step)
                        .setCertificate(next.certificatePem())
                        .setPrivateKey(next.privateKeyPem())
                        .build());
    }

    private List<MemberAuthorities> reports() {
        return as(AuthorityServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .listAuthorities(ListAuthoritiesRequest.getDefaultInstance())
                .getMembersList();
    }

    /** The states of the member CAs, oldest first. */
    private List<AuthorityRecord.State> recorded() {
        return as(AuthorityServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .listAuthorities(ListAuthoritiesRequest.getDefaultInstance())
                .getRecordedList()
                .stream()
                .filter(each -> each.getKind() == MEMBER)
                .map(AuthorityRecord::getState)
                .toList();
    }

    private List<String> issuers() {
        return reports().stream()
                .filter(report -> CaKind.MEMBER.issuerOf(report).isPresent())
                .map(MemberAuthorities::getNode)
                .toList();
    }

    private static <S extends AbstractStub<S>> S as(S stub) {
        return TestQuorum.as(QuorumFiles.ADMIN_TOKEN, stub);
    }

    private static String refusal(ThrowingCallable call) {
        return GrpcErrors.of(catchThrowableOfType(StatusRuntimeException.class, call))
                .getMessage();
    }
}
