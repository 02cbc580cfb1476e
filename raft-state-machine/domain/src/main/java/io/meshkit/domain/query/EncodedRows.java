package io.meshkit.domain.query;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.storage.StorageException;
import io.meshkit.v1.RecordMeta;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.List;

/**
 * The records of a query response, kept as the encoded bytes that were read from the store. Copying the bytes into the
 * response is about ten times cheaper than parsing and re-encoding the records.
 *
 * <p>Immutable, provided that the byte arrays are not modified.
 *
 * @param field the response field for the rows; its type is an audit entry or a message with a {@code meta} field, and
 *     it is repeated unless there is one row
 */
public record EncodedRows(FieldDescriptor field, List<Row> rows) {
    /**
     * One encoded record.
     *
     * @param key the row's key, which is unique among all records
     * @param extraFields further encoded fields of the record, which are appended to the stored bytes
     */
    public record Row(byte[] key, byte[] bytes, byte[] extraFields) {
        public Row(byte[] key, byte[] bytes) {
            this(key, bytes, Bytes.NONE);
        }

        private ByteString withAllFields() {
            ByteString row = UnsafeByteOperations.unsafeWrap(bytes);
            return extraFields.length == 0 ? row : row.concat(UnsafeByteOperations.unsafeWrap(extraFields));
        }
    }

    /**
     * Returns the response with the records added as unknown fields. It serializes like the parsed response, but its
     * getters do not return the records.
     */
    public Message appendAsUnknownFields(Message response) {
        UnknownFieldSet.Field.Builder values = UnknownFieldSet.Field.newBuilder();
        rows.forEach(row -> values.addLengthDelimited(row.withAllFields()));
        return response.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(field.getNumber(), values.build())
                        .build())
                .build();
    }

    /**
     * Returns the response with its records parsed.
     *
     * @throws StorageException if a row cannot be parsed
     */
    Message withAllFields(Message response) {
        try {
            return response.getParserForType()
                    .parseFrom(appendAsUnknownFields(response).toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
    }

    /** Adds the key, last revision and extra fields of each record to a digest that identifies the list. */
    public void updateDigest(MessageDigest digest) {
        int metaFieldNumber = metaField();
        for (Row row : rows) {
            digest.update(row.key());
            long revision = modRevision(row.bytes(), metaFieldNumber);
            for (int shift = 56; shift >= 0; shift -= 8) {
                digest.update((byte) (revision >>> shift));
            }
            digest.update(row.extraFields());
        }
    }

    /** Returns the revision at which the only record was last written. */
    public long modRevision() {
        if (rows.size() != 1) {
            throw new IllegalStateException("expected one record, but got " + rows.size());
        }
        return modRevision(rows.getFirst().bytes(), metaField());
    }

    private int metaField() {
        return field.getMessageType().findFieldByName("meta").getNumber();
    }

    /** Reads {@code meta.mod_revision} from an encoded record without parsing the rest; 0 if it is absent. */
    private static long modRevision(byte[] row, int metaField) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(row);
            if (!seek(in, metaField)) {
                return 0;
            }
            // Descend into the nested meta message, which begins with its length.
            in.pushLimit(in.readRawVarint32());
            return seek(in, RecordMeta.MOD_REVISION_FIELD_NUMBER) ? in.readInt64() : 0;
        } catch (IOException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
    }

    /** Skips to the content of the field; false if there is no such field. */
    private static boolean seek(CodedInputStream in, int field) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field) {
                return true;
            }
            in.skipField(tag);
        }
        return false;
    }
}
