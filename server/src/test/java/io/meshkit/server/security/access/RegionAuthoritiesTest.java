package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.v1.SharedCredentials;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.QuorumAuthority;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegionAuthoritiesTest {
    private static final Duration VALIDITY = Duration.ofDays(1);

    private final SharedCredentials.Builder stored = SharedCredentials.newBuilder();

    @Test
    void certificates_omitOnlyTheGenerationsThatTheirOwnQuorumHasRetired() throws Exception {
        store("eu", QuorumAuthority.WORKLOADS.create("eu", VALIDITY));
        store("eu", QuorumAuthority.WORKLOADS.create("eu", 2, VALIDITY));
        X509Certificate current = store("eu", QuorumAuthority.WORKLOADS.create("eu", 3, VALIDITY));
        X509Certificate ofOperator = store("eu", CertificateAuthority.create("company", VALIDITY));
        X509Certificate ofOtherRegion = store("ap", QuorumAuthority.WORKLOADS.create("ap", VALIDITY));
        stored.addRetiredAuthoritiesBuilder().setQuorumId("eu").setGeneration(2);

        assertThat(RegionAuthorities.certificates(stored.build())).containsExactly(current, ofOperator, ofOtherRegion);
    }

    private X509Certificate store(String quorumId, CertificateAuthority authority) throws CertificateEncodingException {
        X509Certificate certificate = authority.root().certificate();
        stored.addAuthoritiesBuilder()
                .setQuorumId(quorumId)
                .setCertificate(ByteString.copyFrom(certificate.getEncoded()));
        return certificate;
    }
}
