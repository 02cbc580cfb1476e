package io.meshkit.server.quorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.SecretFiles;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignatureChecksTest {
    private final Credential first =
            CertificateAuthority.create("company", Duration.ofDays(1)).root();
    private final Credential second =
            CertificateAuthority.create("company", Duration.ofDays(1)).root();

    @Test
    void issuingKey_isCheckedAgainOnlyWhenItsFilesChange(@TempDir Path directory) throws Exception {
        Path certificate = directory.resolve("ca.pem");
        Path key = directory.resolve("ca.key");
        SecretFiles.write(certificate, first.certificatePem());
        SecretFiles.write(key, first.privateKeyPem());
        Issuer issuer = Issuer.ofWorkloads(certificate, key);
        CertificateAuthority loaded = issuer.signingKey().authority();
        assertThat(issuer.signingKey().authority()).isSameAs(loaded);

        SecretFiles.write(key, second.privateKeyPem());
        assertThatThrownBy(issuer::signingKey).hasMessageContaining("failed to load its issuing key");

        SecretFiles.write(certificate, second.certificatePem());
        assertThat(issuer.signingKey().authority().root().certificate()).isEqualTo(second.certificate());
    }

    @Test
    void rememberedSignature_doesNotCountForAnotherCaOfTheSameName() {
        for (int i = 0; i < 2; i++) {
            assertThat(TrustFile.hasSigned(first.certificate(), first.certificate()))
                    .isTrue();
            assertThat(TrustFile.hasSigned(second.certificate(), first.certificate()))
                    .isFalse();
            assertThat(TrustFile.hasSigned(first.certificate(), second.certificate()))
                    .isFalse();
        }
    }
}
