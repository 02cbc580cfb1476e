package io.omnirelay.cli.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupCredentials;
import io.meshkit.v1.BackupEnd;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupHistory;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.BackupRecords;
import io.meshkit.v1.CredentialHash;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.secrets.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes one backup file: a magic line, then gzipped, length-delimited protobuf parts. Callers add the records, then
 * the credential hashes, then the audit entries, and finally call {@link #end}, which writes the checksum. Not
 * thread-safe.
 */
public final class BackupWriter {
    /** The size limit for the records or entries in one part. */
    private static final int PART_BYTES = 256 * 1024;

    private final GZIPOutputStream out;
    private final MessageDigest digest = Sha256.newDigest();
    private final PartBuffer<RegistryRecord> records = new PartBuffer<>(messages ->
            BackupPart.newBuilder().setRecords(BackupRecords.newBuilder().addAllRecords(messages)));
    private final PartBuffer<CredentialHash> credentials = new PartBuffer<>(messages -> BackupPart.newBuilder()
            .setCredentials(BackupCredentials.newBuilder().addAllHashes(messages)));
    private final PartBuffer<AuditEntry> entries = new PartBuffer<>(messages ->
            BackupPart.newBuilder().setHistory(BackupHistory.newBuilder().addAllEntries(messages)));

    /** The default level takes three times as long, and saves little, because hashes and ids do not compress. */
    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream destination) throws IOException {
            super(destination, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /** Buffers messages of one type, and writes them as parts of limited size. */
    private final class PartBuffer<T extends Message> {
        private final Function<List<T>, BackupPart.Builder> part;
        private final List<T> bufferedMessages = new ArrayList<>();
        private int bytes;
        private long count;

        PartBuffer(Function<List<T>, BackupPart.Builder> part) {
            this.part = part;
        }

        void add(T message) throws IOException {
            if (bytes > 0 && bytes + message.getSerializedSize() > PART_BYTES) {
                flush();
            }
            bufferedMessages.add(message);
            bytes += message.getSerializedSize();
            count++;
        }

        void flush() throws IOException {
            if (!bufferedMessages.isEmpty()) {
                write(part.apply(bufferedMessages).build());
                bufferedMessages.clear();
                bytes = 0;
            }
        }
    }

    /**
     * Writes the magic line and the header.
     *
     * @param destination the destination, which this class never closes
     */
    public BackupWriter(OutputStream destination, BackupHeader header) throws IOException {
        destination.write((BackupReader.MAGIC + BackupReader.FORMAT + "\n").getBytes(StandardCharsets.US_ASCII));
        out = new FastGzipStream(destination);
        write(BackupPart.newBuilder().setHeader(header).build());
    }

    public void addRecord(RegistryRecord record) throws IOException {
        records.add(record);
    }

    /** Adds the hash of a token. All records must be added first. */
    public void addCredential(CredentialHash hash) throws IOException {
        records.flush();
        credentials.add(hash);
    }

    /**
     * Adds the key with which a registry restored from this backup recognizes certificates that the original registry
     * renewed. All records must be added first.
     */
    public void addRenewalKey(ByteString key) throws IOException {
        records.flush();
        write(BackupPart.newBuilder()
                .setCredentials(BackupCredentials.newBuilder().setRenewalKey(key))
                .build());
    }

    /** Adds one page of the hashes of purged content. All records must be added first. */
    public void addPurgedContent(List<PurgedContentHash> hashes) throws IOException {
        records.flush();
        if (!hashes.isEmpty()) {
            write(BackupPart.newBuilder()
                    .setCredentials(BackupCredentials.newBuilder().addAllPurgedContent(hashes))
                    .build());
        }
    }

    /** Adds an audit entry. All records and credentials must be added first. */
    public void addAuditEntry(AuditEntry entry) throws IOException {
        records.flush();
        credentials.flush();
        entries.add(entry);
    }

    /** Writes the trailer with the checksum. Without it, readers reject the file as truncated. */
    public void end() throws IOException {
        records.flush();
        credentials.flush();
        entries.flush();
        write(BackupPart.newBuilder()
                .setEnd(BackupEnd.newBuilder()
                        .setRecords(records.count)
                        .setEntries(entries.count)
                        .setSha256(ByteString.copyFrom(digest.digest())))
                .build());
        out.finish();
    }

    private void write(BackupPart part) throws IOException {
        int size = part.getSerializedSize();
        byte[] bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(size) + size];
        CodedOutputStream.newInstance(bytes).writeMessageNoTag(part);
        digest.update(bytes);
        out.write(bytes);
    }
}
