package io.meshkit.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.config.ServerConfig;
import io.meshkit.server.process.QuorumFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvisionalCertificateTest {
    @TempDir
    Path directory;

    @Test
    void expiredCertificate_isReplacedOnlyOnAnEmptyDisk() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 1, Map.of());
        files.enableRenewal();
        ServerConfig config = ServerConfig.load(files.members().getFirst().config(), Map.of(), List.of());
        MemberCredentials own = MemberCredentials.ofRaftPort(config);
        X509Certificate first = own.read();
        Instant later = first.getNotAfter().toInstant().plusSeconds(60);

        ProvisionalCertificate.issueIfNeeded(config, first.getNotBefore().toInstant());
        Path identity =
                Files.createFile(Files.createDirectories(config.dataDirectory()).resolve("identity"));
        ProvisionalCertificate.issueIfNeeded(config, later);
        assertThat(own.read()).isEqualTo(first);

        Files.delete(identity);
        ProvisionalCertificate.issueIfNeeded(config, later);
        assertThat(own.read().getNotAfter().toInstant()).isAfter(later);
        assertThat(own.read().getNotBefore()).isEqualTo(first.getNotBefore());
        assertThat(CaKind.MEMBER.trust(config).hasIssued(own.read())).isTrue();
        assertThat(new EarlyRenewal(config).reason(own.read(), Optional.empty(), Optional.empty()))
                .isPresent();
    }
}
