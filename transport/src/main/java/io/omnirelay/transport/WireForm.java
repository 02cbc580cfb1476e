package io.omnirelay.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Lets a service return a stored record (a registry object, such as a peer or shard) in a response without parsing and
 * re-serializing it. {@link #half} parses a response only partly: it keeps the record's bytes as an unknown field under
 * the record's own field number, so the protobuf output is the same as for a fully parsed message. Code that inspects
 * such a response must first finish parsing it with {@link #whole}.
 */
public final class WireForm {
    private WireForm() {}

    /** Parses a response, but leaves its first field serialized if that is a record (it has a {@code meta} field). */
    public static Message half(Message prototype, ByteString encoded) throws IOException {
        CodedInputStream in = encoded.newCodedInput();
        in.enableAliasing(true);
        FieldDescriptor firstField =
                prototype.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(in.readTag()));
        if (firstField == null
                || firstField.isRepeated()
                || firstField.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || firstField.getMessageType().findFieldByName("meta") == null) {
            return prototype.getParserForType().parseFrom(encoded);
        }
        UnknownFieldSet.Field rawRecord = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(in.readBytes())
                .build();
        return prototype
                .newBuilderForType()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(firstField.getNumber(), rawRecord)
                        .build())
                .mergeFrom(in)
                .build();
    }

    /**
     * Returns the fully parsed message, or the same instance if it has no unknown fields.
     *
     * @throws IllegalArgumentException if a field's bytes are not valid for its type
     */
    @SuppressWarnings("unchecked") // A message's parser returns messages of the same type.
    public static <M extends Message> M whole(M message) {
        if (message.getUnknownFields().asMap().isEmpty()) {
            return message;
        }
        try {
            return (M) message.getParserForType().parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "failed to parse the encoded fields of "
                            + message.getDescriptorForType().getFullName(),
                    e);
        }
    }
}
