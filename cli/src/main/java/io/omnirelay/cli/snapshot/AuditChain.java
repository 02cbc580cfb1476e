package io.omnirelay.cli.snapshot;

import com.google.protobuf.ByteString;
import io.meshkit.v1.AuditEntry;
import io.omnirelay.internal.backup.BackupHeaders;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.internal.DeterministicBytes;
import java.security.MessageDigest;

/**
 * Verifies the hash chain of the audit history on the client, without trusting any node. An entry's hash is the SHA-256
 * of the previous entry's hash followed by the entry's own bytes without its hash, with maps in key order.
 *
 * <p>The entry must be complete: one that has passed through an older client or through JSON may have lost fields.
 * Thread-safe.
 */
public final class AuditChain {
    /** The all-zero hash to which the entry of revision 1 is chained. */
    public static final ByteString ROOT = BackupHeaders.CHAIN_ROOT;

    private AuditChain() {}

    /**
     * Computes the hash that the entry must have.
     *
     * @param previous the 32-byte hash of the preceding entry, or {@link #ROOT} for the first
     */
    public static ByteString hash(ByteString previous, AuditEntry entry) {
        return digest(previous, entry.toBuilder().clearHash().build());
    }

    /** Computes the hash that the entry named in {@code purgedBy} must record for this one. */
    public static ByteString hashAfterPurge(ByteString previous, AuditEntry entry) {
        return digest(previous, entry);
    }

    private static ByteString digest(ByteString previous, AuditEntry entry) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(previous.toByteArray());
        digest.update(DeterministicBytes.of(entry));
        return ByteString.copyFrom(digest.digest());
    }

    /** Returns true if the entry's hash is correct, given the hash of the previous entry. */
    public static boolean follows(ByteString previous, AuditEntry entry) {
        return hash(previous, entry).equals(entry.getHash());
    }
}
