package io.meshkit.server.leader.replication;

import io.meshkit.v1.RegistryRecord;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.CRC32C;

/**
 * Reads and writes the temporary file of a {@link Backfill}, in which each record is preceded by its length and its
 * CRC32C. Without the checksum, one bad disk could put wrong records into the log of a whole region.
 */
final class ChecksummedRecords {
    /** Far larger than any record; limits the memory allocated for a corrupted length field. */
    private static final int RECORD_BYTES_MAX = 16 << 20;

    private ChecksummedRecords() {}

    static void write(DataOutputStream out, RegistryRecord record) throws IOException {
        byte[] bytes = record.toByteArray();
        out.writeInt(bytes.length);
        out.writeInt(crc(bytes));
        out.write(bytes);
    }

    /**
     * Reads the next record.
     *
     * @throws IOException if reading fails, or the record is corrupted or missing
     */
    static RegistryRecord read(DataInputStream in) throws IOException {
        int length = in.readInt();
        int crc = in.readInt();
        // Read at least one byte, so that a zeroed block (length 0, checksum 0) is rejected.
        byte[] bytes = in.readNBytes(Math.clamp(length, 1, RECORD_BYTES_MAX));
        if (bytes.length != length || crc(bytes) != crc) {
            throw new IOException("the temporary file of the backfill is damaged; check this node's disk");
        }
        return RegistryRecord.parseFrom(bytes);
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
