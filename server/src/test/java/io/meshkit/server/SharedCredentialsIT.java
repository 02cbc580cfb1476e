package io.meshkit.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Tag;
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

/** Slow, because each renewal first waits for the region that is down. */
@Tag("nightly")
class SharedCredentialsIT extends TwoRegions {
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
}
