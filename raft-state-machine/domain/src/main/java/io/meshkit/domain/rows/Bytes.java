package io.meshkit.domain.rows;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.meshkit.storage.StorageException;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Helpers for the bytes of stored rows: deterministic protobuf serialization, parsing, and SHA-256. Every replica must
 * write identical bytes, which protobuf's default serialization does not guarantee.
 */
public final class Bytes {
    /** The value of a row that needs only its key. */
    public static final byte[] NONE = new byte[0];

    private static final MessageDigest SHA_256 = newSha256();

    private Bytes() {}

    /** Returns the encoded message with its maps sorted by key, so that equal messages give equal bytes. */
    public static byte[] of(Message message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException("failed to serialize into a preallocated array", e);
        }
        out.checkNoSpaceLeft();
        return bytes;
    }

    /** Parses a stored row; throws {@link StorageException} if it is corrupt. */
    public static <T> T parse(Parser<T> parser, byte[] row) {
        try {
            return parser.parseFrom(row);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
    }

    /** Returns a new digest. It is cloned, because looking up the algorithm is slower than hashing a short row. */
    public static MessageDigest sha256() {
        try {
            return (MessageDigest) SHA_256.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the platform's SHA-256 cannot be cloned", e);
        }
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime does not support SHA-256", e);
        }
    }
}
