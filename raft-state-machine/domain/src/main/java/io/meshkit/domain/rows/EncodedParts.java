package io.meshkit.domain.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Assembles serialized protobuf messages from fields that are already serialized.
 *
 * <p>A record appears in its own row, in the journal (the change history) and in the response. Encoding it once and
 * copying its bytes costs a fraction of encoding it three times. The result is byte for byte what {@link Bytes#of}
 * returns for the whole message, as long as the parts are in order of their field numbers.
 */
public final class EncodedParts {
    private EncodedParts() {}

    /** Returns the size of a length-delimited field, including its tag and length. */
    public static int size(int field, int contentBytes) {
        return CodedOutputStream.computeTagSize(field)
                + CodedOutputStream.computeUInt32SizeNoTag(contentBytes)
                + contentBytes;
    }

    /** Writes the tag and the length of a field; the content must follow. */
    public static void writeHeader(CodedOutputStream out, int field, int contentBytes) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(contentBytes);
    }

    public static void write(CodedOutputStream out, int field, byte[] content) throws IOException {
        writeHeader(out, field, content.length);
        out.writeRawBytes(content);
    }

    /** Prepends a field to already serialized fields, which must have higher numbers. Does not copy the content. */
    public static ByteString prependField(int field, byte[] content, ByteString followingFields) {
        byte[] head = new byte[size(field, content.length) - content.length];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            writeHeader(out, field, content.length);
        } catch (IOException e) {
            throw new IllegalStateException("failed to serialize into a preallocated array", e);
        }
        out.checkNoSpaceLeft();
        return UnsafeByteOperations.unsafeWrap(head)
                .concat(UnsafeByteOperations.unsafeWrap(content))
                .concat(followingFields);
    }
}
