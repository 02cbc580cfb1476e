package io.omnirelay.internal.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupCredentials;
import io.meshkit.v1.BackupEnd;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupHistory;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.BackupRecords;
import io.meshkit.v1.ListCredentialHashesResponse;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.secrets.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes one backup file: a magic line, then gzipped, length-delimited protobuf parts. Callers add the records, then
 * the hashes, then the audit entries, and finally call {@link #end}, which writes the checksum. Not thread-safe.
 */
public final class BackupWriter implements AutoCloseable {
    public static final String MAGIC = "MESHKIT BACKUP ";

    /** The format that this version writes. */
    public static final int FORMAT = 2;

    /** The size limit for the records or entries in one part. */
    private static final int PART_BYTES = 256 * 1024;

    private final FastGzipStream gzip;
    private final DigestOutputStream content;
    private final long startNanos = System.nanoTime();

    /** The encoded records or entries of the next part. */
    private final ByteArrayOutputStream batchBytes = new ByteArrayOutputStream();

    private final CodedOutputStream batch = CodedOutputStream.newInstance(batchBytes);

    /** The field of {@link BackupPart} to which the batch belongs. */
    private int batchField;

    private long writtenBytes;
    private long recordCount;
    private long entryCount;

    /** The default level takes three times as long, and saves little, because hashes and ids do not compress. */
    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream destination) throws IOException {
            super(destination, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }

        void releaseNativeMemory() {
            def.end();
        }
    }

    /**
     * Writes the magic line and the header.
     *
     * @param destination the destination, which this class never closes
     */
    public BackupWriter(OutputStream destination, BackupHeader header) throws IOException {
        destination.write((MAGIC + FORMAT + "\n").getBytes(StandardCharsets.US_ASCII));
        gzip = new FastGzipStream(destination);
        content = new DigestOutputStream(gzip, Sha256.newDigest());
        write(BackupPart.newBuilder().setHeader(header));
    }

    public void addRecord(RegistryRecord record) throws IOException {
        beginRecord(record.getSerializedSize());
        record.writeTo(batch);
    }

    /**
     * Adds a record without parsing it.
     *
     * @param kindField the field of {@link RegistryRecord} for the record's kind
     */
    public void addRecord(int kindField, byte[] record) throws IOException {
        beginRecord(CodedOutputStream.computeByteArraySize(kindField, record));
        batch.writeByteArray(kindField, record);
    }

    private void beginRecord(int bytes) throws IOException {
        makeRoom(BackupPart.RECORDS_FIELD_NUMBER, bytes);
        batch.writeTag(BackupRecords.RECORDS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        batch.writeUInt32NoTag(bytes);
        recordCount++;
    }

    /** Adds one page of the hashes of tokens, and the key that verifies renewed certificates if the page has it. */
    public void addCredentials(ListCredentialHashesResponse page) throws IOException {
        add(BackupCredentials.newBuilder().addAllHashes(page.getHashesList()).setRenewalKey(page.getRenewalKey()));
    }

    /** Adds one page of the hashes of purged content. */
    public void addPurgedContent(List<PurgedContentHash> hashes) throws IOException {
        add(BackupCredentials.newBuilder().addAllPurgedContent(hashes));
    }

    private void add(BackupCredentials.Builder credentials) throws IOException {
        flushBatch();
        if (credentials.build().getSerializedSize() > 0) {
            write(BackupPart.newBuilder().setCredentials(credentials));
        }
    }

    /** Adds an encoded {@link AuditEntry}. */
    public void addAuditEntry(byte[] entry) throws IOException {
        makeRoom(BackupPart.HISTORY_FIELD_NUMBER, entry.length);
        batch.writeByteArray(BackupHistory.ENTRIES_FIELD_NUMBER, entry);
        entryCount++;
    }

    /** Returns how long to wait, so that the content is written no faster than this; 0 means no limit. */
    public long nanosAheadOf(long bytesPerSecond) {
        return bytesPerSecond <= 0
                ? 0
                : (long) ((writtenBytes + batchBytes.size()) * 1e9 / bytesPerSecond) - (System.nanoTime() - startNanos);
    }

    /** Writes the trailer with the checksum. Without it, readers reject the file as truncated. */
    public void end() throws IOException {
        flushBatch();
        write(BackupPart.newBuilder()
                .setEnd(BackupEnd.newBuilder()
                        .setRecords(recordCount)
                        .setEntries(entryCount)
                        .setSha256(
                                ByteString.copyFrom(content.getMessageDigest().digest()))));
        gzip.finish();
    }

    /** Writes nothing, so an unfinished file stays truncated. */
    @Override
    public void close() {
        gzip.releaseNativeMemory();
    }

    private void makeRoom(int field, int bytes) throws IOException {
        if (field != batchField || batchBytes.size() + bytes > PART_BYTES) {
            flushBatch();
            batchField = field;
        }
    }

    private void flushBatch() throws IOException {
        batch.flush();
        int bytes = batchBytes.size();
        if (bytes > 0) {
            CodedOutputStream head = CodedOutputStream.newInstance(content, 0);
            head.writeUInt32NoTag(CodedOutputStream.computeTagSize(batchField)
                    + CodedOutputStream.computeUInt32SizeNoTag(bytes)
                    + bytes);
            head.writeTag(batchField, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            head.writeUInt32NoTag(bytes);
            head.flush();
            batchBytes.writeTo(content);
            batchBytes.reset();
            writtenBytes += bytes;
        }
    }

    private void write(BackupPart.Builder part) throws IOException {
        part.build().writeDelimitedTo(content);
    }
}
