package io.omnirelay.pki;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A minimal DER (X.690) encoder and parser for private keys and signing requests. It exists so that clients do not need
 * Bouncy Castle: without it, Netty and the JDK read neither PKCS#1 nor SEC1.
 */
public final class Der {
    public static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    public static final int SEQUENCE = 0x30;

    private Der() {}

    /** Encodes an element whose content is the concatenation of the parts. */
    public static byte[] encodeElement(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(content::writeBytes);
        int length = content.size();
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (length < 0x80) {
            element.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            element.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                element.write(length >>> (i * Byte.SIZE));
            }
        }
        element.writeBytes(content.toByteArray());
        return element.toByteArray();
    }

    /**
     * Returns the content of the sequence's first field with the given tag.
     *
     * @throws IllegalArgumentException if the encoding is damaged
     */
    static Optional<byte[]> findField(byte[] sequence, int tag) {
        try {
            ByteBuffer outer = ByteBuffer.wrap(sequence);
            // Skip the tag of the sequence.
            outer.get();
            ByteBuffer fields = ByteBuffer.wrap(readContent(outer));
            while (fields.hasRemaining()) {
                int fieldTag = Byte.toUnsignedInt(fields.get());
                byte[] content = readContent(fields);
                if (fieldTag == tag) {
                    return Optional.of(content);
                }
            }
            return Optional.empty();
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the DER data ends too early", e);
        }
    }

    /** Reads a length and that many bytes. */
    private static byte[] readContent(ByteBuffer in) {
        int length = Byte.toUnsignedInt(in.get());
        if (length >= 0x80) {
            // In the long form, the low seven bits give the number of length bytes that follow.
            int lengthBytes = length - 0x80;
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = (length << Byte.SIZE) | Byte.toUnsignedInt(in.get());
            }
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }
}
