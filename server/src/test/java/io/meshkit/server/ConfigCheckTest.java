package io.meshkit.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.server.node.reload.ConfigCheck;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigSources;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code server run --check} says about certificates and keys as other CAs write them. */
class ConfigCheckTest {
    private Path node;
    private Path config;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        QuorumFiles.Member member =
                QuorumFiles.create(directory, 1, Map.of()).members().getFirst();
        node = member.directory();
        config = member.config();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-384"})
    void traditionalKey_isRead_alsoBesideItsCertificate_withBomAndCrLf(String type) throws Exception {
        certificate(type);
        openssl("pkey -traditional -in new.key -out old.key");
        String both = Files.readString(node.resolve("old.key")) + Files.readString(node.resolve("new.pem"));
        assertThat(both).containsPattern("BEGIN (RSA|EC) PRIVATE KEY");
        Files.writeString(node.resolve("both.pem"), "\uFEFF" + both.replace("\n", "\r\n"));

        assertThat(check("new.pem", "old.key")).contains("can be used");
        assertThat(check("both.pem", "both.pem")).contains("can be used");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "ec -pkeyopt ec_paramgen_curve:P-521"})
    void keyThatSomeClientsCannotUse_isRefused(String type) throws Exception {
        certificate(type);

        assertThatThrownBy(() -> check("new.pem", "new.key")).hasMessageContainingAll("new.key", "openssl genpkey");
    }

    @Test
    void memberCertificateWithoutItsHost_isRefused() throws Exception {
        Files.writeString(config, Files.readString(config).replace("127.0.0.1", "127.0.0.31"));

        assertThatThrownBy(() -> run(List.of()))
                .hasMessageContainingAll("tls.raft", "does not name the host 127.0.0.31");
    }

    private void certificate(String type) throws InterruptedException {
        Assumptions.assumeTrue(
                openssl("version").startsWith("OpenSSL"), "LibreSSL, as on macOS, cannot make these keys");
        openssl("req -x509 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1 -keyout new.key -out new.pem"
                + " -newkey " + type);
    }

    private String openssl(String arguments) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                    .directory(node.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(arguments).isZero();
            return output;
        } catch (IOException e) {
            return Assumptions.abort("openssl is not installed");
        }
    }

    private String check(String certificate, String key) throws ConfigException {
        return run(
                List.of("tls.client.certificate=" + node.resolve(certificate), "tls.client.key=" + node.resolve(key)));
    }

    private String run(List<String> settings) throws ConfigException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ConfigCheck.run(
                new ConfigSources(config, null, Map.of(), settings), Instant.now(), new PrintStream(out, true, UTF_8));
        return out.toString(UTF_8);
    }
}
