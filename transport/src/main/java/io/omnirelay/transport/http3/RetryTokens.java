package io.omnirelay.transport.http3;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and checks QUIC Retry tokens, so that the server spends no resources on spoofed source addresses (RFC 9000
 * §8.1.2). A client gets a connection only after returning the token from the same address and port.
 *
 * <p>A token consists of the expiry in seconds (8 bytes), an HMAC-SHA-256 of expiry, address, port and connection id
 * (truncated to 16 bytes), and the connection id. The key is random and never stored, since tokens last only seconds.
 */
final class RetryTokens implements QuicTokenHandler {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int EXPIRY_BYTES = 8;
    private static final int MAC_BYTES = 16;
    private static final int PREFIX_BYTES = EXPIRY_BYTES + MAC_BYTES;
    private static final int INVALID = -1;

    private final SecretKeySpec key;
    private final long lifetimeSeconds;
    private final LongSupplier epochSecondsClock;

    RetryTokens(Duration lifetime, LongSupplier epochSecondsClock) {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        this.key = new SecretKeySpec(secret, ALGORITHM);
        this.lifetimeSeconds = lifetime.toSeconds();
        this.epochSecondsClock = epochSecondsClock;
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf connectionId, InetSocketAddress address) {
        byte[] id = copyBytes(connectionId, connectionId.readerIndex(), connectionId.readableBytes());
        long expiry = epochSecondsClock.getAsLong() + lifetimeSeconds;
        out.writeLong(expiry).writeBytes(computeMac(expiry, address, id)).writeBytes(id);
        return true;
    }

    /** Returns the offset of the connection id in the token, or -1 if the token is invalid. */
    @Override
    public int validateToken(ByteBuf token, InetSocketAddress address) {
        int idBytes = token.readableBytes() - PREFIX_BYTES;
        if (idBytes < 0 || idBytes > Quic.MAX_CONN_ID_LEN) {
            return INVALID;
        }
        int start = token.readerIndex();
        long expiry = token.getLong(start);
        byte[] mac = copyBytes(token, start + EXPIRY_BYTES, MAC_BYTES);
        byte[] id = copyBytes(token, start + PREFIX_BYTES, idBytes);
        boolean isValid =
                MessageDigest.isEqual(mac, computeMac(expiry, address, id)) && epochSecondsClock.getAsLong() <= expiry;
        return isValid ? PREFIX_BYTES : INVALID;
    }

    @Override
    public int maxTokenLength() {
        return PREFIX_BYTES + Quic.MAX_CONN_ID_LEN;
    }

    private byte[] computeMac(long expiry, InetSocketAddress address, byte[] id) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(ByteBuffer.allocate(12)
                    .putLong(expiry)
                    .putInt(address.getPort())
                    .flip());
            mac.update(address.getAddress().getAddress());
            return Arrays.copyOf(mac.doFinal(id), MAC_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support " + ALGORITHM, e);
        }
    }

    private static byte[] copyBytes(ByteBuf source, int index, int length) {
        byte[] bytes = new byte[length];
        source.getBytes(index, bytes);
        return bytes;
    }
}
