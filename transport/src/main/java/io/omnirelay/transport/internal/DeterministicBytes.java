package io.omnirelay.transport.internal;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import java.io.IOException;

/** Serializes a message for hashing. In the ordinary form, the entries of map fields have no fixed order. */
public final class DeterministicBytes {
    private DeterministicBytes() {}

    public static byte[] of(Message message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("failed to serialize a protobuf message", e);
        }
        out.checkNoSpaceLeft();
        return bytes;
    }
}
