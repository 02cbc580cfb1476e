package io.omnirelay.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityFileTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final Credential first = QuorumAuthority.CLIENTS.create("q", DAY).root();
    private final Credential second =
            QuorumAuthority.CLIENTS.create("q", 2, DAY).root();

    @TempDir
    Path directory;

    @Test
    void retirement_needsASuccessor_andKeepsTheCasOfOthers() throws Exception {
        String others = QuorumAuthority.MEMBERS.create("q", DAY).root().certificatePem()
                + QuorumAuthority.CLIENTS.create("other", DAY).root().certificatePem();
        Path path = Files.writeString(directory.resolve("ca.pem"), first.certificatePem() + others);
        AuthorityFile file = new AuthorityFile(path, QuorumAuthority.CLIENTS, "q");

        assertThat(file.retireBefore(2)).isFalse();
        assertThat(file.add(second.certificate())).isTrue();
        assertThat(file.add(second.certificate())).isFalse();
        assertThat(file.retireBefore(2)).isTrue();

        assertThat(path).hasContent(second.certificatePem() + others);
    }

    @Test
    void fileWithAPrivateKey_isNotReplaced() throws Exception {
        String both = first.certificatePem() + first.privateKeyPem();
        Path path = Files.writeString(directory.resolve("ca.pem"), both);

        assertThatIOException()
                .isThrownBy(() -> AuthorityFile.replace(path, second.certificatePem()))
                .withMessageContaining("private key");
        assertThat(path).hasContent(both);
    }
}
