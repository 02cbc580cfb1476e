package io.meshkit.server.quorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class ProvisionalCertificateTest {
    @TempDir
    Path directory;

    @Test
    void expiredCertificate_isReplacedOnlyOnAnEmptyDisk() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 1, Map.of());
        files.enableRenewal();
        ServerConfig config = ServerConfig.load(files.members().getFirst().config(), Map.of(), List.of());
        MemberCredentials own = MemberCredentials.ofRaftPort(config);
        X509Certificate first = own.readCertificate();
        Instant later = first.getNotAfter().toInstant().plusSeconds(60);

        ProvisionalCertificate.issueIfNeeded(config, first.getNotBefore().toInstant());
        Path identity =
                Files.createFile(Files.createDirectories(config.dataDirectory()).resolve("identity"));
        ProvisionalCertificate.issueIfNeeded(config, later);
        assertThat(own.readCertificate()).isEqualTo(first);

        Files.delete(identity);
        ProvisionalCertificate.issueIfNeeded(config, later);
        assertThat(own.readCertificate().getNotAfter().toInstant()).isAfter(later);
        assertThat(own.readCertificate().getNotBefore()).isEqualTo(first.getNotBefore());
        assertThat(CaKind.MEMBER.trustFile(config).trusts(own.readCertificate()))
                .isTrue();
        assertThat(new EarlyRenewal(config).reason(own.readCertificate(), Optional.empty(), Optional.empty()))
                .isPresent();
    }

    @Test
    void memberWithANewDiskAndAnExpiredCertificate_rejoins_andGetsOneFromTheRegistry() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 3, Map.of());
        files.enableRenewal();
        QuorumFiles.Member lost = files.members().getLast();
        ServerConfig config = ServerConfig.load(lost.config(), Map.of(), List.of());
        MemberCredentials own = MemberCredentials.ofRaftPort(config);
        try (TestQuorum quorum = TestQuorum.start(files, List.of())) {
            quorum.makeLeader("node-1");
            Await.every(50).until(() -> quorum.statusOf("node-1").getFeatureLevel() >= FeatureLevel.AUTHORITIES);
            quorum.stop(lost.node());
            DurableFiles.deleteTree(config.dataDirectory());
            Duration life = ProvisionalCertificate.RENEWED_LIFETIME;
            Instant end = own.readCertificate().getNotBefore().toInstant();
            KeyPair keys = CertificateAuthority.newKeys();
            CertificateRequest request =
                    CertificateRequest.forNode(lost.node(), List.of("127.0.0.1"), config.spiffeId(lost.node()), life);
            X509Certificate expired = QuorumAuthority.FIRST_MEMBERS
                    .create(files.clusterId().toString(), life)
                    .certify(keys.getPublic(), request, BigInteger.ONE.shiftLeft(126), end.minus(life), end);
            SecretFiles.write(own.certificate(), Pem.encode(expired));
            SecretFiles.write(own.key(), Pem.encode(keys.getPrivate()));

            quorum.startInJvm(lost.node(), "node.initial-state=existing", "tls.reload-interval-ms=1000");

            quorum.awaitReady(lost.node());
            // An attempt before it is a member again is refused, and the next one follows a minute later.
            Await.every(1_000).alias("it renews the provisional certificate").until(() -> {
                quorum.advance(Duration.ofMillis(MemberCertificateRenewer.PAUSE_MS_MAX));
                return !FirstCertificates.isInitialCertificate(own.readCertificate());
            });
        }
    }
}
