package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Credential;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NoteMemberRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.WorkloadCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renewal of the certificates that a quorum's first members begin with, of which the registry has no record. */
class FirstCertificateTest {
    private static final String NODE1 = "spiffe://mesh/node/node-1";
    private static final String SHOWN = "7" + "0".repeat(30);
    private static final long LIFE_MS = 825L * 86_400_000;

    private Registry registry;
    private int made;

    @BeforeEach
    void open() {
        registry = new Registry().atNewestLevel();
        registry.seedAccess();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private WorkloadCertificate first() {
        return WorkloadCertificate.newBuilder()
                .setSerial(SHOWN)
                .setSpiffeId(NODE1)
                .setMember(MemberIdentity.newBuilder().setNode("node-1").addHosts("10.0.0.1"))
                .setIssuedAt(Times.timestamp(registry.nowMs - LIFE_MS / 2))
                .setExpiresAt(Times.timestamp(registry.nowMs + LIFE_MS / 2))
                .build();
    }

    private Registry.Answer renew(String serial, WorkloadCertificate first) {
        Credential shown =
                Credential.newBuilder().setMethod("mtls").setId(serial).build();
        RenewCertificateRequest.Builder request = RenewCertificateRequest.newBuilder()
                .setSerial(String.format("4%031x", ++made))
                .setPublicKeySha256(ByteString.copyFrom(new byte[32]));
        if (first != null) {
            request.setFirstCertificate(first);
        }
        return registry.mutate(new Caller(NODE1, shown), request.build());
    }

    private static void refused(Registry.Answer answer, ErrorCode code, String words) {
        assertThat(answer.isRejected()).isTrue();
        assertThat(answer.code()).isEqualTo(code);
        assertThat(answer.error().getMessage()).contains(words);
    }

    @Test
    void renewed_getsARecord_livesAsLong_andIsRenewedLikeAnyMember() {
        WorkloadCertificate next = renew(SHOWN, first()).record("certificate");

        assertThat(next.getRenewedFrom()).isEqualTo(SHOWN);
        assertThat(next.getMember()).isEqualTo(first().getMember());
        assertThat(next.getRole()).isEqualTo("member");
        assertThat(Times.unixMs(next.getExpiresAt())).isEqualTo((registry.nowMs + LIFE_MS) / 1000 * 1000);

        registry.nowMs += LIFE_MS / 2;
        WorkloadCertificate third = renew(next.getSerial(), null).record("certificate");
        assertThat(third.getRenewedFrom()).isEqualTo(next.getSerial());
        assertThat(third.getExpiresAt().getSeconds()).isGreaterThan((registry.nowMs + LIFE_MS) / 1000 - 2);
    }

    @Test
    void withoutWhatItSays_orOfAnotherSerial_isRefused() {
        refused(
                renew(SHOWN, null),
                ErrorCode.FORBIDDEN,
                "did not authenticate with a certificate that the registry has issued");
        refused(renew("7" + "1".repeat(30), first()), ErrorCode.FORBIDDEN, "did not authenticate with a certificate");
    }

    @Test
    void ofAnotherNode_isRefused() {
        WorkloadCertificate other = first().toBuilder()
                .setSpiffeId("spiffe://mesh/node/node-2")
                .setMember(MemberIdentity.newBuilder().setNode("node-2").addHosts("10.0.0.1"))
                .build();

        refused(renew(SHOWN, other), ErrorCode.FORBIDDEN, "did not authenticate with a certificate");
    }

    @Test
    void expired_isRefused() {
        WorkloadCertificate expired = first().toBuilder()
                .setExpiresAt(Times.timestamp(registry.nowMs - 1_000))
                .build();

        refused(renew(SHOWN, expired), ErrorCode.UNAUTHENTICATED, "has expired");
    }

    @Test
    void afterItsIdWasRevoked_isRefused() {
        renew(SHOWN, first());
        registry.mutate(
                ROOT, RevokeCertificatesRequest.newBuilder().setSpiffeId(NODE1).build());

        refused(renew(SHOWN, first()), ErrorCode.UNAUTHENTICATED, "was revoked");
    }

    @Test
    void ofARemovedMember_isRefused() {
        registry.apply(Commands.wrapAsSystem(
                NoteMemberRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setRequestId("note"))
                        .setMember(QuorumMemberRecord.newBuilder()
                                .setNode("node-1")
                                .setState(State.REMOVED))
                        .build(),
                "alice"));

        refused(renew(SHOWN, first()), ErrorCode.ALREADY_EXISTS, "was removed");
    }

    @Test
    void issuingPolicies_limitOthers_andDoNotEndTheQuorum() {
        registry.mutate(
                ROOT,
                PutIssuingPolicyRequest.newBuilder()
                        .setIssuingPolicy(IssuingPolicy.newBuilder()
                                .setName("short")
                                .addSpiffeIds("spiffe://mesh/workload/**")
                                .setCertificateLifetimeMax(Times.duration(3_600_000)))
                        .build());

        WorkloadCertificate next = renew(SHOWN, first()).record("certificate");

        assertThat(renew(next.getSerial(), null).isRejected()).isFalse();
    }
}
