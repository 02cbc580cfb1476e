package io.meshkit.storage;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Decodes a composite store key that {@link KeyWriter} built. Components must be read in the order in which they were
 * written.
 *
 * <p>Every method throws {@link StorageException} for a malformed key. Not thread-safe.
 */
public final class KeyReader {
    private final byte[] key;
    private int position;

    public KeyReader(byte[] key) {
        this.key = key;
    }

    public int tag() {
        return nextByte();
    }

    public long number() {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << Byte.SIZE | nextByte();
        }
        return value;
    }

    public String text() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw malformedKeyError();
        }
    }

    public byte[] bytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream(key.length - position);
        while (true) {
            int b = nextByte();
            if (b != KeyWriter.ESCAPE) {
                out.write(b);
                continue;
            }
            switch (nextByte()) {
                case KeyWriter.END -> {
                    return out.toByteArray();
                }
                case KeyWriter.ESCAPED_ZERO -> out.write(KeyWriter.ESCAPE);
                default -> throw malformedKeyError();
            }
        }
    }

    /** Asserts that the key has no further components. */
    public void requireEnd() {
        if (position != key.length) {
            throw malformedKeyError();
        }
    }

    private int nextByte() {
        if (position == key.length) {
            throw malformedKeyError();
        }
        return Byte.toUnsignedInt(key[position++]);
    }

    private StorageException malformedKeyError() {
        return new StorageException("the store has a malformed key (invalid at byte " + position + "): "
                + HexFormat.of().formatHex(key));
    }
}
