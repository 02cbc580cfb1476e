package io.omnirelay.cli.ops.backup;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.SaveBackupRequest;
import io.meshkit.v1.SaveBackupResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.internal.secrets.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;

/** Copies the backup that a node makes, and checks its hash. */
final class NodeBackup {
    private final OutputStream out;
    private final Progress progress;
    private final MessageDigest digest = Sha256.newDigest();
    private ByteString reportedHash = ByteString.EMPTY;
    private long bytes;

    private NodeBackup(OutputStream out, Progress progress) {
        this.out = out;
        this.progress = progress;
    }

    /**
     * Writes the backup.
     *
     * @throws ConnectionLostException if the node's data is corrupted, or if the node or the connection fails after the first bytes
     */
    static void write(Session session, SaveBackupRequest request, OutputStream out, Progress progress) {
        NodeBackup copy = new NodeBackup(out, progress);
        try {
            session.client()
                    .download(
                            SnapshotServiceGrpc.getSaveBackupMethod(),
                            session.withReadOptions(request),
                            session.settings(),
                            copy::add);
        } catch (RegistryException e) {
            // A token that has expired meanwhile is renewed for the next attempt. A revoked one is refused at its
            // start.
            boolean mayPass = e.code().retryable() || e.code() == ErrorCode.FORBIDDEN;
            // A node that finds corrupted data stops serving, so the next attempt reaches another one.
            boolean startsAgain = e.code() == ErrorCode.CORRUPTION || (copy.bytes > 0 && mayPass);
            throw startsAgain && !e.isInterrupt() ? new ConnectionLostException(e) : e;
        }
        if (!copy.reportedHash.equals(ByteString.copyFrom(copy.digest.digest()))) {
            throw RegistryException.of(
                    ErrorCode.CORRUPTION,
                    "the backup that has arrived does not match the hash that the node has reported",
                    "Repeat the command. If this happens again, check any proxy between this machine and the node.");
        }
    }

    private void add(SaveBackupResponse message) {
        byte[] data = message.getData().toByteArray();
        try {
            out.write(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        digest.update(data);
        reportedHash = message.getSha256();
        bytes += data.length;
        progress.show("saving: " + (bytes >> 10) + " KiB");
    }
}
