package io.meshkit.domain.rows;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Builds messages from parts that are already encoded.
 *
 * <p>A record appears in its own row, in the journal and in the response. Encoding it once and copying its bytes costs
 * a fraction of encoding it three times. The result is byte for byte what {@link Bytes#of} returns for the whole
 * message, as long as the parts are in order of their field numbers.
 */
public final class EncodedParts {
    private EncodedParts() {}

    /** The size of a length-delimited field, including its tag and length. */
    public static int size(int field, int contentBytes) {
        return CodedOutputStream.computeTagSize(field)
                + CodedOutputStream.computeUInt32SizeNoTag(contentBytes)
                + contentBytes;
    }

    /** Writes the tag and the length of a field; the content must follow. */
    public static void begin(CodedOutputStream out, int field, int contentBytes) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(contentBytes);
    }

    public static void write(CodedOutputStream out, int field, byte[] content) throws IOException {
        begin(out, field, content.length);
        out.writeRawBytes(content);
    }

    /** A message that consists of this field, followed by already encoded fields with higher numbers. */
    public static byte[] fieldThen(int field, byte[] content, byte[] higher) {
        byte[] whole = new byte[size(field, content.length) + higher.length];
        CodedOutputStream out = CodedOutputStream.newInstance(whole);
        try {
            write(out, field, content);
            out.writeRawBytes(higher);
        } catch (IOException e) {
            throw new IllegalStateException("writing to an array of the right size", e);
        }
        out.checkNoSpaceLeft();
        return whole;
    }
}
