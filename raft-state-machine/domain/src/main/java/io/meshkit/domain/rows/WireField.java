package io.meshkit.domain.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.meshkit.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One field of a serialized protobuf message, for reading or replacing a part of a message without parsing the rest.
 *
 * @param encoded the field with its tag
 * @param content the bytes of a length-delimited field, without its tag and length; null for other fields
 */
public record WireField(
        int number, ByteString encoded, @Nullable ByteString content) {
    /**
     * Returns the fields of the message, in order. They share its bytes.
     *
     * @throws StorageException if the bytes are not a message
     */
    public static List<WireField> split(ByteString message) {
        List<WireField> fields = new ArrayList<>();
        CodedInputStream in = message.newCodedInput();
        try {
            for (int start = 0; !in.isAtEnd(); start = in.getTotalBytesRead()) {
                int tag = in.readTag();
                ByteString content = null;
                if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    int size = in.readRawVarint32();
                    in.skipRawBytes(size);
                    content = message.substring(in.getTotalBytesRead() - size, in.getTotalBytesRead());
                } else {
                    in.skipField(tag);
                }
                fields.add(new WireField(
                        WireFormat.getTagFieldNumber(tag), message.substring(start, in.getTotalBytesRead()), content));
            }
        } catch (IOException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
        return fields;
    }

    /** Serializes a length-delimited field, including its tag. */
    public static ByteString encode(int number, ByteString content) {
        return EncodedParts.prependField(number, content.toByteArray(), ByteString.EMPTY);
    }

    /** Returns the content if this is a length-delimited field with that number, otherwise null. */
    public @Nullable ByteString contentOf(int fieldNumber) {
        return number == fieldNumber ? content : null;
    }

    /** Parses this field into the builder; throws {@link StorageException} if it is malformed. */
    public void mergeInto(Message.Builder message) {
        try {
            message.mergeFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
    }
}
