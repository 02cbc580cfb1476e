package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Renewer;
import io.meshkit.testing.Await;
import io.meshkit.v1.IssueTokenResponse;
import io.omnirelay.pki.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
        assertThat(accepts(eu, stolen) || accepts(eu, revokedInEu) || accepts(us, revokedInUs))
                .isFalse();
        assertThat(Pem.certificates(Files.readString(good.resolve(JoinedIdentity.WORKLOAD_TRUST_FILE))))
                .hasSize(2);
        us.node.close();
        new Renewer(good).renew(null);
        assertThat(accepts(eu, good) && accepts(eu, kept)).isTrue();
    }
}
