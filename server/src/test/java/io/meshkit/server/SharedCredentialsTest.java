package io.meshkit.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Joiner;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.Renewer;
import io.meshkit.domain.records.TokenKind;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.ShareCredentialsRequest;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and workload certificates in two regions, with real ports and TLS. */
@Timeout(180)
@Order(9)
class SharedCredentialsTest {
    private static final MutationOptions WHY =
            MutationOptions.newBuilder().setReason("test").setChangeTicket("T-1").build();

    @TempDir
    Path directory;

    private MemoryRegion eu;
    private MemoryRegion us;

    @BeforeEach
    void start() throws Exception {
        eu = new MemoryRegion(directory, "eu");
        us = new MemoryRegion(directory, "us");
        eu.trust(us);
        us.trust(eu);
        eu.start();
        us.start();
        us.follow(eu);
        grant(Binding.newBuilder().setPrincipal("billing"));
        grant(Binding.newBuilder().setGroup(id("*")));
        Await.every(20).until(() -> us.row().getPosition().equals(eu.row().getPosition()));
    }

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void credentials_workInBothRegions_onlyWhileTheyAreShared() throws Exception {
        IssueTokenResponse token = token(eu);
        Path workload = join("a");
        assertThat(accepts(us, token)).isFalse();
        assertThat(preflight(eu, false).getWarning()).isTrue();
        assertThat(preflight(eu, false).getFound()).endsWith("will lose access: billing, " + id("a"));
        assertThat(preflight(us, true).getFound()).endsWith(": billing, " + id("*"));

        share(true);
        IssueTokenResponse ofUs = token(us);
        Await.every(50).until(() -> accepts(us, token) && accepts(eu, ofUs) && accepts(us, workload));
        assertThat(preflight(eu, false).getWarning()).isFalse();
        assertSecretsStayHidden(token);
        assertSignatureAloneIsRefused(workload);

        us.client.access().revokeToken(ofUs.getToken().getId(), WHY);
        try (MeshKitClient connected = caller(us, workload).build()) {
            connected.clusters().get("eu");
            share(false);
            Await.every(50).until(() -> !CredentialCopies.exist(us.store) && !CredentialCopies.exist(eu.store));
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

    @Test
    void revocationsAndRenewals_ofBothSides_surviveAForcedFailover() throws Exception {
        // More than one page.
        for (int i = 0; i < 110; i++) {
            token(eu);
        }
        IssueTokenResponse kept = token(eu);
        IssueTokenResponse revokedInEu = token(eu);
        IssueTokenResponse revokedInUs = token(eu);
        Path good = join("good");
        Path stolen = join("stolen");
        share(true);
        Await.every(50).until(() -> accepts(us, good) && accepts(us, stolen));

        us.node.close();
        eu.client.access().revokeToken(revokedInEu.getToken().getId(), WHY);
        eu.client.bootstrap().revokeCertificatesOf(id("stolen"), WHY);
        eu.node.close();
        us.start();
        us.client.replication().promote(promotion(true).build());
        us.client.access().revokeToken(revokedInUs.getToken().getId(), WHY);
        assertThat(accepts(us, kept) && accepts(us, revokedInEu)).isTrue();
        for (Path workload : List.of(good, stolen, stolen)) {
            new Renewer(workload).renew(null);
            assertThat(accepts(us, workload)).isTrue();
        }

        eu.start();
        Await.every(50).until(() -> !accepts(us, revokedInEu) && !accepts(eu, revokedInUs));
        Await.every(50).until(() -> accepts(eu, good) && !accepts(us, stolen));
        assertThat(accepts(eu, stolen) || accepts(eu, revokedInEu) || accepts(us, revokedInUs)).isFalse();
        assertThat(Pem.certificates(Files.readString(good.resolve(JoinedIdentity.WORKLOAD_TRUST_FILE)))).hasSize(2);
        us.node.close();
        new Renewer(good).renew(null);
        assertThat(accepts(eu, good) && accepts(eu, kept)).isTrue();
    }

    private void assertSecretsStayHidden(IssueTokenResponse token) {
        assertRefused(
                () -> us.client.call(
                        ReplicationServiceGrpc.getListSharedCredentialsMethod(),
                        ListSharedCredentialsRequest.getDefaultInstance()),
                ErrorCode.FORBIDDEN);
        ByteString hash = TokenKind.secret(us.store, token.getToken().getId());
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
        assertThat(catchThrowableOfType(RegistryException.class, call::run).code()).isEqualTo(code);
    }

    private void grant(Binding.Builder binding) {
        eu.client.access().grant(GrantAccessRequest.newBuilder().setBinding(binding.setRole("mesh.read")).build());
    }

    private void share(boolean on) {
        eu.client.replication().shareCredentials(ShareCredentialsRequest.newBuilder().setOff(!on).build());
    }

    private String id(String name) {
        return "spiffe://" + eu.files.clusterId() + "/workload/gateway/" + name;
    }

    private static IssueTokenResponse token(MemoryRegion region) {
        return region.client.access().issueToken(IssueTokenRequest.newBuilder().setPrincipal("billing").build());
    }

    private Path join(String name) throws IOException {
        String ticket = eu.client
                .bootstrap()
                .issueToken(IssueJoinTokenRequest.newBuilder().setRole("gateway").setSpiffeId(id(name)).build())
                .getSecret();
        Path files = directory.resolve(name);
        new Joiner(List.of(eu.endpoint()))
                .join(JoinTicket.parse(ticket), new Joiner.Wish(id(name), null, Map.of()))
                .writeTo(files);
        return files;
    }

    private static PromoteRegionRequest.Builder promotion(boolean force) {
        return PromoteRegionRequest.newBuilder().setOptions(WHY).setRegion("us").setForce(force);
    }

    private static PreflightCheck preflight(MemoryRegion asked, boolean force) {
        return asked.client
                .replication()
                .promote(promotion(force).setOptions(WHY.toBuilder().setDryRun(true)).build())
                .getChecksList()
                .getLast();
    }

    private static MeshKitClientBuilder caller(MemoryRegion region, Path workload) {
        return region.caller()
                .clientCertificate(
                        workload.resolve(JoinedIdentity.CERTIFICATE_FILE), workload.resolve(JoinedIdentity.KEY_FILE));
    }

    private static boolean accepts(MemoryRegion region, IssueTokenResponse token) {
        return accepts(region.caller().bearerToken(token::getSecret));
    }

    private static boolean accepts(MemoryRegion region, Path workload) {
        return accepts(caller(region, workload));
    }

    private static boolean accepts(MeshKitClientBuilder caller) {
        try (MeshKitClient client = caller.build()) {
            client.clusters().get("eu");
            return true;
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.UNAUTHENTICATED) {
                throw e;
            }
            return false;
        }
    }
}
