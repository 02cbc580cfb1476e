package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Credential;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.RenewalCheck;
import io.meshkit.v1.RenewalCheck.Accept;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.WorkloadCertificate;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostRenewalsTest {
    private static final String WEB = "spiffe://mesh/workload/web";
    private static final long HOUR_MS = 3_600_000;

    private Registry registry = new Registry();
    private int made;
    private WorkloadCertificate first;
    private Backup backup;
    private ByteString renewalKey;

    @BeforeEach
    void joinAndSave() {
        registry.atNewestLevel().seedAccess();
        installQuorumKey();
        ok(IssueJoinTokenRequest.newBuilder()
                .setSpiffeId(WEB)
                .setRole("web")
                .setTokenId("j")
                .setBatchId("rack")
                .setUsesMax(2)
                .setSecretSha256(bytes())
                .build());
        first = join();
        save();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private ByteString bytes() {
        return ByteString.copyFromUtf8(serial());
    }

    private String serial() {
        return String.format("4%031x", ++made);
    }

    private void ok(Message request) {
        assertThat(registry.mutate(ROOT, request).error()).isNull();
    }

    private void installQuorumKey() {
        registry.apply(Commands.wrapAsSystem(
                InstallQuorumKeyRequest.newBuilder()
                        .setKey(bytes())
                        .setClusterId("mesh")
                        .build(),
                "meshkit:upkeep"));
    }

    private static Caller caller(String principal, String method, String id) {
        return new Caller(
                principal, Credential.newBuilder().setMethod(method).setId(id).build());
    }

    private WorkloadCertificate join() {
        return registry.mutate(
                        caller("join/j", Caller.JOIN_METHOD, "j"),
                        JoinRequest.newBuilder()
                                .setSerial(serial())
                                .setPublicKeySha256(bytes())
                                .build())
                .record("certificate");
    }

    private Registry.Answer tryRenew(String serial) {
        return registry.mutate(
                caller(WEB, Caller.MTLS_METHOD, serial),
                RenewCertificateRequest.newBuilder()
                        .setSerial(serial())
                        .setPublicKeySha256(bytes())
                        .build());
    }

    private WorkloadCertificate renew(String serial, long afterMs) {
        registry.nowMs += afterMs;
        Registry.Answer answer = tryRenew(serial);
        assertThat(answer.error()).isNull();
        return answer.record("certificate");
    }

    private void save() {
        backup = Backup.of(registry, "mesh");
        renewalKey = LostRenewals.hmacKey(registry.store);
    }

    private void recover(Accept accept) {
        registry.close();
        registry = backup.load(registry.nowMs + 1_000);
        assertThat(Backup.recover(registry, backup.recovery()).error()).isNull();
        registry.store.write(LostRenewals.prepareRecoveredStore(
                registry.store,
                RenewalCheck.newBuilder().setAccept(accept).setKey(renewalKey).build(),
                LostRenewals.newestCertificates(
                        registry.store, Times.unixMs(backup.counters().getTime())),
                registry.nowMs));
        installQuorumKey();
    }

    private Optional<String> predecessor(WorkloadCertificate shown) {
        return LostRenewals.findPredecessor(registry.store, shown).map(WorkloadCertificate::getSerial);
    }

    @Test
    void severalRenewals_afterTheRecordedCertificateExpired_countAsIt_evenAfterASecondRecovery() {
        WorkloadCertificate third = renew(renew(first.getSerial(), 15 * HOUR_MS).getSerial(), 15 * HOUR_MS);

        recover(Accept.ACCEPT_VERIFIED);
        assertThat(predecessor(third)).contains(first.getSerial());
        WorkloadCertificate fourth = renew(first.getSerial(), 15 * HOUR_MS);
        assertThat(fourth.hasOriginalExpiresAt()).isFalse();
        assertThat(Certificates.lifetimeMs(fourth)).isEqualTo(24 * HOUR_MS);

        recover(Accept.ACCEPT_VERIFIED);
        assertThat(predecessor(fourth)).contains(first.getSerial());
    }

    @Test
    void certificateThatOnlyTheCaHasSigned_countsOnlyIfTheOperatorAcceptsAll() {
        WorkloadCertificate renewed = renew(first.getSerial(), HOUR_MS);
        WorkloadCertificate otherKey =
                renewed.toBuilder().setPublicKeySha256(bytes()).build();
        WorkloadCertificate longer = renewed.toBuilder()
                .setExpiresAt(Times.timestamp(registry.nowMs + 48 * HOUR_MS))
                .build();
        assertThat(predecessor(renewed)).as("before any recovery").isEmpty();

        recover(Accept.ACCEPT_VERIFIED);
        assertThat(predecessor(otherKey)).isEmpty();
        assertThat(predecessor(renewed.toBuilder().setSerial(serial()).build())).isEmpty();
        assertThat(predecessor(longer)).isEmpty();

        recover(Accept.ACCEPT_ALL);
        assertThat(predecessor(otherKey)).contains(first.getSerial());
        assertThat(predecessor(otherKey.toBuilder()
                        .setSpiffeId("spiffe://mesh/operator/admin")
                        .build()))
                .isEmpty();

        recover(Accept.ACCEPT_UNSPECIFIED);
        assertThat(predecessor(renewed)).isEmpty();
    }

    @Test
    void revocationAfterTheRecovery_coversTheLostRenewal_evenOnceTheRecordedCertificateHasExpired() {
        WorkloadCertificate renewed = renew(first.getSerial(), 20 * HOUR_MS);
        recover(Accept.ACCEPT_VERIFIED);
        registry.nowMs += 10 * HOUR_MS;

        ok(RevokeCertificatesRequest.newBuilder().setSpiffeId(WEB).build());

        assertThat(tryRenew(predecessor(renewed).orElseThrow()).error().getMessage())
                .contains("revoked");
    }

    @Test
    void revokedLostRenewal_doesNotReturn_whenTheWorkloadJoinsAgainAndTheQuorumIsRecoveredAgain() {
        WorkloadCertificate stolen = renew(first.getSerial(), 60_000);
        recover(Accept.ACCEPT_VERIFIED);
        ok(RevokeCertificatesRequest.newBuilder().setSpiffeId(WEB).build());
        registry.nowMs += 60_000;
        WorkloadCertificate again = join();
        save();
        WorkloadCertificate renewed = renew(again.getSerial(), 60_000);

        recover(Accept.ACCEPT_VERIFIED);

        assertThat(predecessor(renewed)).contains(again.getSerial());
        assertThat(tryRenew(predecessor(stolen).orElseThrow()).error().getMessage())
                .contains("revoked");
    }

    @Test
    void workloadThatWasRevokedBeforeTheBackup_getsNothing() {
        WorkloadCertificate renewed = renew(first.getSerial(), HOUR_MS);
        ok(RevokeCertificatesRequest.newBuilder().setSpiffeId(WEB).build());
        save();

        recover(Accept.ACCEPT_ALL);

        assertThat(predecessor(renewed.toBuilder().setSerial(serial()).build())).isEmpty();
    }

    @Test
    void belowFeatureLevel4_thereIsNoKey() {
        registry.close();
        registry = new Registry();
        installQuorumKey();

        assertThat(LostRenewals.hmacKey(registry.store).isEmpty()).isTrue();
    }
}
