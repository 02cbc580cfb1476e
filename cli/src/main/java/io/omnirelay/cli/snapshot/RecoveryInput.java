package io.omnirelay.cli.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CredentialHash;
import io.meshkit.v1.RecoverLoad;
import io.meshkit.v1.RegistryRecord;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a backup into the input file for {@code quorum recover}, which rebuilds a lost registry offline. The file is
 * a sequence of length-delimited messages (parts) with the audit entries, then the records, then the hashes of the
 * secrets of the tokens among those records. A token whose hash is unknown could not be verified, so it is left out.
 */
public final class RecoveryInput {
    private static final int PART_BYTES = 256 * 1024;

    /** The id of a token defined in a node's access file is this prefix, followed by the beginning of its hash. */
    private static final String ACCESS_FILE_TOKEN_PREFIX = "s-";

    private final OutputStream out;
    private final Map<String, CredentialHash> hashes = new HashMap<>();
    private final List<String> accessFileHashes;
    private RecoverLoad.Builder part = RecoverLoad.newBuilder();
    private int partBytes;
    private long tokensLost;
    private ByteString renewalKey = ByteString.EMPTY;

    /**
     * @param tokensLost the number of tokens that are left out because their hashes are unknown
     * @param renewalKey the key with which the recovered registry recognizes renewed certificates, or empty if no
     *     backup file has it
     */
    public record Result(long tokensLost, ByteString renewalKey) {}

    private RecoveryInput(OutputStream out, List<String> accessFileHashes) {
        this.out = out;
        this.accessFileHashes = accessFileHashes;
    }

    /**
     * Writes the input file.
     *
     * @param point the state to recover, which must be at the last revision of its backup file
     * @param accessFileHashes the hex hashes of the tokens in the access file, which a backup may lack
     */
    public static Result write(RestorePoint point, LaterPurges laterPurges, List<String> accessFileHashes, Path target)
            throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(target))) {
            return new RecoveryInput(out, accessFileHashes).write(point, laterPurges);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Result write(RestorePoint point, LaterPurges laterPurges) {
        // Collect hashes from all files, because a backup saved without mesh.admin permission has none.
        for (BackupFile file : point.history().auditFiles(point.file())) {
            file.read(new BackupFile.Reader() {
                @Override
                public void credential(CredentialHash hash) {
                    hashes.put(hash.getKind() + " " + hash.getId(), hash);
                }

                @Override
                public void renewalKey(ByteString key) {
                    renewalKey = key;
                }

                @Override
                public void entry(AuditEntry entry) {
                    add(entry, () -> part.addEntries(entry));
                }
            });
        }
        flush();
        List<CredentialHash> usedHashes = new ArrayList<>();
        point.forEachRecord(record -> {
            Optional<CredentialHash> hash = hashOf(record);
            hash.ifPresent(usedHashes::add);
            if (hash.isEmpty() && (record.hasToken() || record.hasJoinToken())) {
                tokensLost++;
            } else {
                add(record, () -> part.addRecords(record));
            }
        });
        flush();
        laterPurges.hashes().forEach(hash -> add(hash, () -> part.addPurgedContent(hash)));
        usedHashes.forEach(hash -> add(hash, () -> part.addHashes(hash)));
        flush();
        return new Result(tokensLost, renewalKey);
    }

    private Optional<CredentialHash> hashOf(RegistryRecord record) {
        if (!record.hasToken()) {
            return Optional.ofNullable(
                    hashes.get("join_token " + record.getJoinToken().getId()));
        }
        String id = record.getToken().getId();
        return Optional.ofNullable(hashes.get("token " + id))
                .or(() -> accessFileHashes.stream()
                        .filter(hex -> (ACCESS_FILE_TOKEN_PREFIX + hex).startsWith(id))
                        .findFirst()
                        .map(hex -> CredentialHash.newBuilder()
                                .setKind("token")
                                .setId(id)
                                .setSha256(ByteString.copyFrom(HexFormat.of().parseHex(hex)))
                                .build()));
    }

    private void add(Message element, Runnable addToPart) {
        addToPart.run();
        partBytes += element.getSerializedSize();
        if (partBytes >= PART_BYTES) {
            flush();
        }
    }

    private void flush() {
        try {
            if (partBytes > 0) {
                part.build().writeDelimitedTo(out);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        part = RecoverLoad.newBuilder();
        partBytes = 0;
    }
}
