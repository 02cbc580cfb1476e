package io.omnirelay.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.backup.BackupWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Backup files. One target compresses its input, because a changed byte rarely keeps gzip data valid. */
public final class BackupFuzzTest extends FuzzTargets {

    private static final byte[] FIRST_LINE = (BackupWriter.MAGIC + BackupWriter.FORMAT + "\n").getBytes(UTF_8);

    private static void read(Path file) {
        BackupFile.open(file).readEntries(entry -> {});
    }

    private static Path compress(Path file) throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        backup.write(FIRST_LINE);
        try (OutputStream out = new GZIPOutputStream(backup)) {
            Files.copy(file, out);
        }
        return Files.write(file, backup.toByteArray());
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer =
                new BackupWriter(out, BackupHeader.newBuilder().setRevision(1).build());
        writer.addRecord(RegistryRecord.newBuilder()
                .setPeer(Peer.newBuilder().setId("a"))
                .build());
        writer.addAuditEntry(AuditEntry.newBuilder().setRevision(1).build().toByteArray());
        writer.end();
        byte[] backup = out.toByteArray();
        byte[] content =
                new GZIPInputStream(new ByteArrayInputStream(backup, FIRST_LINE.length, backup.length)).readAllBytes();
        return List.of(
                FuzzTarget.ofFile("backup-file", BackupFuzzTest::read)
                        .rejectsWith(RegistryException.class)
                        .seeds(backup),
                FuzzTarget.ofFile("backup-content", file -> read(compress(file)))
                        .rejectsWith(RegistryException.class)
                        .seeds(content));
    }
}
