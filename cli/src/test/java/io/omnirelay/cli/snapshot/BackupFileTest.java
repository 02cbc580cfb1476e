package io.omnirelay.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.backup.BackupWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
    private static void write(Path path, String peer) throws IOException {
        try (OutputStream out = Files.newOutputStream(path)) {
            BackupWriter writer = new BackupWriter(
                    out, BackupHeader.newBuilder().setRevision(1).setFull(true).build());
            writer.addRecord(RegistryRecord.newBuilder()
                    .setPeer(Peer.newBuilder().setId(peer))
                    .build());
            writer.addAuditEntry(AuditEntry.newBuilder().setRevision(1).build().toByteArray());
            writer.end();
        }
    }

    @Test
    void readRecords_failsIfTheFileHasChangedSinceItWasVerified(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("mesh.backup");
        write(path, "a");
        BackupFile file = BackupFile.open(path);
        List<String> ids = new ArrayList<>();
        file.readRecords(record -> ids.add(record.getPeer().getId()));
        assertThat(ids).containsExactly("a");

        write(path, "b");

        assertThatThrownBy(() -> file.readRecords(record -> {})).hasMessageContaining("has changed");
    }
}
