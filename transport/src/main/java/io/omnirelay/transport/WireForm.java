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
 * Answers that a service gives half encoded: fields of theirs, as bytes, among those that the message does not know.
 * Written as protobuf they are like any other; code that inspects them takes the whole first.
 */
public final class WireForm {
    private WireForm() {}

    /** Reads an answer, but leaves the record with which it begins as it is encoded. */
    public static Message half(Message prototype, ByteString encoded) throws IOException {
        CodedInputStream in = encoded.newCodedInput();
        in.enableAliasing(true);
        FieldDescriptor first =
                prototype.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(in.readTag()));
        if (first == null
                || first.isRepeated()
                || first.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || first.getMessageType().findFieldByName("meta") == null) {
            return prototype.getParserForType().parseFrom(encoded);
        }
        UnknownFieldSet.Field record = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(in.readBytes())
                .build();
        return prototype
                .newBuilderForType()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(first.getNumber(), record)
                        .build())
                .mergeFrom(in)
                .build();
    }

    /**
     * The message with every field where it belongs; the same one if it is so already.
     *
     * @throws IllegalArgumentException if the bytes of a field are none of its type
     */
    @SuppressWarnings("unchecked") // A message's parser makes messages of its own type.
    public static <M extends Message> M whole(M message) {
        if (message.getUnknownFields().asMap().isEmpty()) {
            return message;
        }
        try {
            return (M) message.getParserForType().parseFrom(message.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "unreadable fields in " + message.getDescriptorForType().getFullName(), e);
        }
    }
}
