package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedParts;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link CommandHandler} returns for a command: either the RPC's response, in which case the staged changes are
 * committed, or an error, in which case they are discarded.
 */
public sealed interface HandlerReply {
    /** The etag of a response that is not about one existing record. */
    String NO_ETAG = "";

    /**
     * A successful reply.
     *
     * @param response the RPC's response, whose {@code result} field is filled in after the commit
     * @param etag the record's etag after the mutation, or empty
     * @param lastRevision the revision of the record's last change, which is reported if the command changed nothing
     * @param encodedFirstField the response's first field if its bytes are already available, such as a record that was
     *     just serialized for the store; otherwise null
     */
    record Accepted(
            Message.Builder response,
            String etag,
            long lastRevision,
            @Nullable EncodedField encodedFirstField) implements HandlerReply {
        public Accepted(Message.Builder response, String etag, long lastRevision) {
            this(response, etag, lastRevision, null);
        }

        /** Accepts a command that is about no single record. If it changes nothing, it reports the current revision. */
        public static Accepted atCurrentRevision(Message.Builder response, CommandContext context) {
            return new Accepted(response, NO_ETAG, context.nextRevision() - 1);
        }

        /** Serializes the response. Its builder must not be used afterwards. */
        EncodedResponse encode() {
            if (encodedFirstField == null) {
                return new EncodedResponse(null, UnsafeByteOperations.unsafeWrap(Bytes.of(response.build())));
            }
            response.clearField(encodedFirstField.field());
            return new EncodedResponse(encodedFirstField, UnsafeByteOperations.unsafeWrap(Bytes.of(response.build())));
        }
    }

    /**
     * A serialized response, in two parts so that an already serialized record is not encoded again.
     *
     * @param firstField the first field, or null if it is not separate
     * @param otherFields the remaining fields
     */
    record EncodedResponse(@Nullable EncodedField firstField, ByteString otherFields) {
        ByteString toByteString() {
            return firstField == null
                    ? otherFields
                    : EncodedParts.prependField(firstField.field().getNumber(), firstField.content(), otherFields);
        }
    }

    /**
     * A field of the response that is already encoded.
     *
     * @param field the response's field with the lowest number
     */
    record EncodedField(FieldDescriptor field, byte[] content) {}

    record Rejected(ErrorDetail error) implements HandlerReply {}
}
