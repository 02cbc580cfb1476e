package io.meshkit.server.quorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.MemberAdmission;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.SecretFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CombinedPemTest {
    @Test
    void keyInTheFileOfACertificate_isNotPassedOn(@TempDir Path directory) throws Exception {
        Credential root =
                CertificateAuthority.create("company", Duration.ofDays(1)).root();
        Path both = directory.resolve("both.pem");
        SecretFiles.write(both, root.privateKeyPem() + root.certificatePem());
        Issuer issuer = Issuer.ofWorkloads(both, both);
        MemberAdmission admission = TestAuthority.none(both).admission();

        assertThat(List.of(
                        issuer.signingKey().pem(),
                        issuer.trustPem(issuer.signingKey()),
                        new TrustFile(both, "a test").anchorPem(),
                        admission.getMemberTrust(),
                        admission.getClientTrust()))
                .containsOnly(root.certificatePem());
    }
}
