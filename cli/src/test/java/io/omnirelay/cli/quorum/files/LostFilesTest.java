package io.omnirelay.cli.quorum.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostFilesTest {
    private static final List<NodeSpec> NODES = NodeSpec.onLoopback(3, 7000);

    @TempDir
    Path directory;

    private Layout layout;
    private LostFiles lost;

    @BeforeEach
    void quorum() throws IOException {
        layout = Layout.of(directory.resolve("quorum"));
        lost = new LostFiles(layout);
        QuorumFiles.create(layout, NODES);
    }

    private void delete(String node) throws IOException {
        try (Stream<Path> files = Files.walk(layout.node(node))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void whatIsThere_isNotLost() throws IOException {
        assertThat(lost.find()).isEmpty();
    }

    @Test
    void make_givesTheNodeWhatItHad_withNewKeys() throws Exception {
        String config = Files.readString(layout.config("node-3"));
        Path tls = layout.node("node-3").resolve("tls");
        X509Certificate former = Pem.certificate(Files.readString(tls.resolve("raft.pem")));
        List<String> files = names(tls);
        delete("node-3");
        assertThat(lost.find()).containsExactly(NODES.get(2));

        lost.recreate(NODES.get(2));

        // The time until which the node may start as a new one counts from when its file is written.
        String newUntil = "new-until: \"[^\"]+\"";
        assertThat(Files.readString(layout.config("node-3")).replaceAll(newUntil, "new-until"))
                .isEqualTo(config.replaceAll(newUntil, "new-until"));
        assertThat(names(tls)).isEqualTo(files);
        for (String[] each : new String[][] {{"raft.pem", "raft-ca.pem"}, {"server.pem", "ca.pem"}}) {
            X509Certificate made = Pem.certificate(Files.readString(tls.resolve(each[0])));
            made.verify(Pem.certificate(Files.readString(layout.tls(each[1]))).getPublicKey());
            assertThat(List.copyOf(made.getSubjectAlternativeNames()))
                    .isEqualTo(List.copyOf(former.getSubjectAlternativeNames()));
            assertThat(made).isNotEqualTo(former);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(tls.resolve("raft.key"))))
                .isEqualTo("rw-------");
        assertThat(lost.find()).isEmpty();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void withoutTheAuthoritiesKeys_orAfterAnotherConfiguration_nothingCanBeMade() throws IOException {
        delete("node-3");
        String config = Files.readString(layout.config("node-1"));
        Files.writeString(layout.config("node-1"), config.replace("data-dir: data,", "data-dir: /srv/one,"));
        assertThat(lost.find()).as("two nodes would share a directory").isEmpty();

        Files.writeString(layout.config("node-1"), config);
        assertThat(lost.find()).hasSize(1);
        Files.delete(layout.tls("raft-ca.key"));
        assertThat(lost.find()).isEmpty();
    }
}
