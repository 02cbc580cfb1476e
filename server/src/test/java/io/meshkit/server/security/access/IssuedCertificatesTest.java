package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.QuorumAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuedCertificatesTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final String ADMIN = "spiffe://mesh/operator/admin";
    private static final String WORKLOAD = "spiffe://mesh/workload/a";

    @TempDir
    Path directory;

    private final OrderedStore store = MemoryStore.create(Tables.ALL);
    private final CertificateAuthority workloads = CertificateAuthority.create("workloads", DAY);
    private final CertificateAuthority clients = CertificateAuthority.create("workloads", DAY);
    private MtlsProvider provider;

    @BeforeEach
    void open() throws Exception {
        Path file = Files.writeString(
                directory.resolve("issuer.pem"), workloads.root().certificatePem());
        provider = new MtlsProvider(
                new IssuedCertificates(
                        "mesh", file, true, shown -> IssuedCertificates.findRecordedSerial(store, shown)),
                NodeClock.system());
    }

    private static X509Certificate certificate(CertificateAuthority authority, String spiffeId) {
        return authority.issue(CertificateRequest.forClient("x", spiffeId, DAY)).certificate();
    }

    private void record(X509Certificate certificate, String spiffeId) {
        String serial = certificate.getSerialNumber().toString(16);
        WorkloadCertificate record = WorkloadCertificate.newBuilder()
                .setSerial(serial)
                .setSpiffeId(spiffeId)
                .setPublicKeySha256(ByteString.copyFrom(
                        Bytes.sha256().digest(certificate.getPublicKey().getEncoded())))
                .build();
        WriteBatch batch = new WriteBatch();
        batch.put(Tables.RECORDS, CertificateKind.CERTIFICATE.ref(serial).key(), record.toByteArray());
        store.write(batch);
    }

    private String authenticate(X509Certificate certificate) throws RefusedException {
        return provider.authenticate(new PresentedCredentials((String) null, PeerIdentity.of(certificate)))
                .orElseThrow()
                .principal();
    }

    @Test
    void certificateOfTheWorkloadCa_countsOnlyIfItWasIssued() throws Exception {
        X509Certificate signedBySomebody = certificate(workloads, ADMIN);
        assertThat(catchThrowableOfType(RefusedException.class, () -> authenticate(signedBySomebody)))
                .hasMessageContaining("has not issued this certificate to " + ADMIN);
        record(signedBySomebody, WORKLOAD);
        assertThat(catchThrowableOfType(RefusedException.class, () -> authenticate(signedBySomebody)))
                .as("the serial number of another certificate")
                .isNotNull();

        X509Certificate issued = certificate(workloads, WORKLOAD);
        record(issued, WORKLOAD);
        assertThat(authenticate(issued)).isEqualTo(WORKLOAD);
    }

    @Test
    void copyOfARecordedCertificate_forAnotherKey_isRefused() throws Exception {
        X509Certificate issued = certificate(workloads, WORKLOAD);
        record(issued, WORKLOAD);
        X509Certificate copy = workloads.certify(
                CertificateAuthority.newKeys().getPublic(),
                CertificateRequest.forClient("x", WORKLOAD, DAY),
                issued.getSerialNumber(),
                issued.getNotBefore().toInstant(),
                issued.getNotAfter().toInstant());

        assertThat(catchThrowableOfType(RefusedException.class, () -> authenticate(copy)))
                .hasMessageContaining("has not issued this certificate");
    }

    @Test
    void successorOfTheWorkloadCa_isHeldToTheSameRule_butNotThatOfAnotherQuorum() throws Exception {
        X509Certificate unrecorded = certificate(QuorumAuthority.WORKLOADS.create("mesh", 2, DAY), ADMIN);
        assertThat(catchThrowableOfType(RefusedException.class, () -> authenticate(unrecorded)))
                .hasMessageContaining("has not issued this certificate");
        assertThat(authenticate(certificate(QuorumAuthority.WORKLOADS.create("other", DAY), WORKLOAD)))
                .isEqualTo(WORKLOAD);
    }

    /** Of the same name, too: the signature decides. */
    @Test
    void certificateOfAnotherCa_countsAsItIs() throws Exception {
        assertThat(authenticate(certificate(clients, ADMIN))).isEqualTo(ADMIN);
    }
}
