package io.meshkit.domain.rows;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.security.MessageDigest;

/**
 * Computes the {@code record_digest} with which a backup is verified: the sum of the SHA-256 hashes of the records'
 * rows modulo 2^256, so that their order does not matter. Not thread-safe.
 */
public final class RecordDigest {
    private static final int BYTES = 32;

    private final MessageDigest digest = Bytes.sha256();
    private BigInteger sum = BigInteger.ZERO;

    public void add(byte[] row) {
        sum = sum.add(new BigInteger(1, digest.digest(row)));
    }

    public ByteString value() {
        // Setting a higher bit makes toByteArray keep the leading zeros of the low bytes.
        byte[] bytes = sum.setBit(BYTES * Byte.SIZE).toByteArray();
        return ByteString.copyFrom(bytes, bytes.length - BYTES, BYTES);
    }
}
