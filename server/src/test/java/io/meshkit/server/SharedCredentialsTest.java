package io.meshkit.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.Renewer;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.MakeTokenRenewableRequest;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(9)
@Slow
class SharedCredentialsTest extends TwoRegions {
    @Test
    void credentials_workInBothRegions_onlyWhileTheyAreShared() throws Exception {
        IssueTokenResponse token = token(eu);
        Path workload = join("a");
        assertThat(accepts(us, token)).isFalse();
        assertThat(preflight(eu, false).getPassed()).isFalse();
        assertThatThrownBy(() -> eu.client
                        .replication()
                        .promote(promotion(false).setOptions(WHY).build()))
                .hasMessageContaining("will lose access");
        assertThat(preflight(eu, false).getFound()).endsWith("will lose access: billing, " + id("a"));
        assertThat(preflight(us, true).getFound()).endsWith(": billing, " + id("*"));

        share(true);
        IssueTokenResponse ofUs = token(us);
        Await.every(50).until(() -> accepts(us, token) && accepts(eu, ofUs) && accepts(us, workload));
        assertThat(preflight(eu, false).getWarning()).isFalse();
        assertSecretsStayHidden(token);
        assertSignatureAloneIsRefused(workload);
        assertRenewalsAreShared(token);

        us.client.access().revokeToken(ofUs.getToken().getId(), WHY);
        try (MeshKitClient connected = caller(us, workload).build()) {
            connected.clusters().get("eu");
            share(false);
            Await.every(50)
                    .until(() ->
                            !CredentialCopies.mayHaveCopies(us.store) && !CredentialCopies.mayHaveCopies(eu.store));
            assertRefused(() -> connected.clusters().get("eu"), ErrorCode.UNAUTHENTICATED);
        }
        assertThat(accepts(us, token)).isFalse();
        assertThat(accepts(eu, token) && accepts(eu, workload)).isTrue();

        share(true);
        Await.every(50).until(() -> accepts(us, token) && accepts(us, workload));
        assertThat(accepts(eu, ofUs)).isFalse();
        us.client.access().revokeToken(token.getToken().getId(), WHY);
        us.client.bootstrap().revokeCertificatesOf(id("a"), WHY);
        Await.every(50).until(() -> !accepts(eu, token) && !accepts(eu, workload));
    }

    /** The issuer makes the token renewable, and learns of its renewal in the other region. */
    private void assertRenewalsAreShared(IssueTokenResponse token) {
        String id = token.getToken().getId();
        eu.client
                .access()
                .makeTokenRenewable(MakeTokenRenewableRequest.newBuilder()
                        .setId(id)
                        .setRenewalPeriod(Durations.fromDays(90))
                        .build());
        Await.every(50).until(() -> us.client.access().token(id).hasRenewalPeriod());
        try (MeshKitClient bearer = us.caller().bearerToken(token::getSecret).build()) {
            Timestamp renewed = bearer.access().renewToken().getToken().getExpiresAt();
            assertThat(renewed.getSeconds())
                    .isGreaterThan(token.getToken().getExpiresAt().getSeconds());
            Await.every(50)
                    .until(() -> eu.client.access().token(id).getExpiresAt().equals(renewed));
        }
    }

    private void assertSecretsStayHidden(IssueTokenResponse token) {
        assertRefused(
                () -> us.client.call(
                        ReplicationServiceGrpc.getListSharedCredentialsMethod(),
                        ListSharedCredentialsRequest.getDefaultInstance()),
                ErrorCode.FORBIDDEN);
        ByteString hash = TokenKind.secretHash(us.store, token.getToken().getId());
        assertThat(us.client
                        .call(AuditServiceGrpc.getListAuditMethod(), ListAuditRequest.getDefaultInstance())
                        .toByteString()
                        .toString(ISO_8859_1))
                .contains(token.getToken().getId())
                .doesNotContain(hash.toString(ISO_8859_1));
    }

    /** The CA's key alone gives no access, even with the name and serial number of a real certificate. */
    private void assertSignatureAloneIsRefused(Path workload) throws Exception {
        CertificateAuthority ca = CertificateAuthority.load(
                Files.readString(eu.tls("issuer.pem")), Files.readString(eu.tls("issuer.key")));
        X509Certificate real = new Renewer(workload).certificate();
        KeyPair keys = CertificateAuthority.newKeys();
        X509Certificate copy = ca.certify(
                keys.getPublic(),
                CertificateRequest.forClient("gateway", id("a"), Duration.ofHours(1)),
                real.getSerialNumber(),
                real.getNotBefore().toInstant(),
                real.getNotAfter().toInstant());
        Path files = Files.createDirectory(directory.resolve("unrecorded"));
        Files.writeString(files.resolve(JoinedIdentity.CERTIFICATE_FILE), Pem.encode(copy));
        Files.writeString(files.resolve(JoinedIdentity.KEY_FILE), Pem.encode(keys.getPrivate()));
        try (MeshKitClient client = caller(us, files).build()) {
            assertThatThrownBy(() -> client.clusters().get("eu")).hasMessageContaining("has no record of it");
        }
    }

    private static void assertRefused(Runnable call, ErrorCode code) {
        assertThat(catchThrowableOfType(RegistryException.class, call::run).code())
                .isEqualTo(code);
    }
}
