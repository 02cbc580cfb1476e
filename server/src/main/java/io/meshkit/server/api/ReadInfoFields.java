package io.meshkit.server.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.query.EncodedRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RecordMeta;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The descriptors of the standard fields of a read RPC's messages, looked up once per RPC. The generic read path uses
 * them to get a request's consistency options, and to add the revision and the etag to its response.
 *
 * @param options the request's {@code read} field
 * @param readInfo the response's {@code read_info} field
 * @param etag the response's {@code etag} field, or null
 * @param record the response field that holds a single record, or null
 * @param meta that record's {@code meta} field
 */
record ReadInfoFields(
        FieldDescriptor options,
        FieldDescriptor readInfo,
        @Nullable FieldDescriptor etag,
        @Nullable FieldDescriptor record,
        @Nullable FieldDescriptor meta) {
    private static final int ETAG_HASH_BYTES = 16;

    /**
     * Looks up the fields.
     *
     * @throws IllegalStateException if {@code read} or {@code read_info} is missing
     */
    static ReadInfoFields of(Descriptor request, Descriptor response) {
        FieldDescriptor record = null;
        FieldDescriptor meta = null;
        for (FieldDescriptor field : response.getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
                FieldDescriptor candidate = field.getMessageType().findFieldByName("meta");
                if (candidate != null
                        && candidate.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        && candidate.getMessageType().equals(RecordMeta.getDescriptor())) {
                    record = field;
                    meta = candidate;
                }
            }
        }
        return new ReadInfoFields(
                required(request, "read"),
                required(response, "read_info"),
                response.findFieldByName("etag"),
                record,
                meta);
    }

    private static FieldDescriptor required(Descriptor message, String name) {
        FieldDescriptor field = message.findFieldByName(name);
        if (field == null) {
            throw new IllegalStateException(message.getFullName() + " belongs to a read RPC but has no field " + name);
        }
        return field;
    }

    ReadOptions optionsOf(Message request) {
        return (ReadOptions) request.getField(options);
    }

    /**
     * Adds {@code read_info} to the response and, if missing, the etag: the record's revision, or a hash of a list's
     * rows.
     *
     * @param rows serialized rows of a list, which are appended to the response without being parsed
     */
    Message addReadInfoAndEtag(Message response, @Nullable EncodedRows rows, ReadInfo info) {
        Message.Builder builder = response.toBuilder().setField(readInfo, info);
        if (etag != null && record != null && meta != null && response.hasField(record)) {
            Message value = (Message) response.getField(record);
            if (((String) response.getField(etag)).isEmpty()) {
                builder.setField(etag, Etags.etagOf((RecordMeta) value.getField(meta)));
            }
        } else if (etag != null && record == null) {
            builder.setField(etag, listEtag(response, rows));
        }
        return rows == null ? builder.build() : rows.appendAsUnknownFields(builder.build());
    }

    /**
     * Computes a list's etag from its rows and whether another page follows. The cursor is excluded, because it
     * contains the registry's revision, which changes with every write. For a record, only its string fields and its
     * own revision are hashed, which identify its content cheaply.
     */
    private static String listEtag(Message list, @Nullable EncodedRows rows) {
        MessageDigest digest = Bytes.sha256();
        if (rows != null) {
            rows.updateDigest(digest);
        }
        boolean hasNextPage = false;
        for (Map.Entry<FieldDescriptor, Object> field : list.getAllFields().entrySet()) {
            if (field.getKey().getName().equals("next_cursor")) {
                hasNextPage = true;
            } else if (field.getValue() instanceof List<?> items) {
                items.forEach(
                        row -> digest.update(row instanceof Message message ? identityBytes(message) : utf8Bytes(row)));
            } else {
                digest.update(utf8Bytes(field.getValue()));
            }
        }
        byte[] hash = Arrays.copyOf(digest.digest(), ETAG_HASH_BYTES);
        return "W/\"" + Base64.getUrlEncoder().withoutPadding().encodeToString(hash) + (hasNextPage ? "+" : "") + "\"";
    }

    private static byte[] identityBytes(Message row) {
        FieldDescriptor meta = row.getDescriptorForType().findFieldByName("meta");
        if (meta == null || !(row.getField(meta) instanceof RecordMeta header)) {
            return row.toByteArray();
        }
        StringBuilder identity = new StringBuilder();
        for (FieldDescriptor field : row.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.STRING && !field.isRepeated()) {
                identity.append(row.getField(field)).append('\0');
            }
        }
        return utf8Bytes(identity.append(header.getModRevision()).append('\n'));
    }

    private static byte[] utf8Bytes(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }
}
