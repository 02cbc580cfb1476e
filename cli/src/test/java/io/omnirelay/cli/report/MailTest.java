package io.omnirelay.cli.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.v1.NotifyTargets;
import io.meshkit.v1.SuiteRun;
import io.omnirelay.cli.input.YamlMessageReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class MailTest {
    private static final Receiver.Notice NOTICE =
            new Receiver.Notice("Scenarios INVALID", List.of("a: invalid"), SuiteRun.getDefaultInstance());

    @TempDir
    Path directory;

    @Test
    void send_deliversTheNotice() throws Exception {
        try (Inbox inbox = new Inbox()) {
            mail(inbox.yaml()).send(NOTICE);

            assertThat(inbox.mails.take()).contains("Subject: Scenarios INVALID", "To: b@example.org", "a: invalid");
        }
    }

    @Test
    void send_toAServerWithoutTls_failsUnlessPlaintextIsAllowed() throws Exception {
        try (Inbox inbox = new Inbox()) {
            Receiver mail = mail(inbox.yaml().replace("true", "false"));

            assertThatThrownBy(() -> mail.send(NOTICE))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("STARTTLS");
            assertThat(inbox.mails).isEmpty();
        }
    }

    private Receiver mail(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("notify.yaml"), yaml);
        NotifyTargets targets = YamlMessageReader.readFile(
                        file.toString(), InputStream.nullInputStream(), NotifyTargets.newBuilder())
                .clearWebhooks()
                .build();
        return Receiver.createAll(targets, file).getFirst();
    }
}
