package io.meshkit.domain.rows;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.QuorumKeyRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and verifies the opaque positions that clients get and send back: page cursors of lists, and resume tokens of
 * watches. They are signed with an HMAC key from the replicated state, so that every node accepts them and no client
 * can forge one.
 *
 * <p>Layout, in bytes: purpose (1), quorum (8), revision (8), hash of the list or watch request (8), position (any),
 * HMAC (16). Until a new quorum has installed its key, a key of zeros is used; such a token becomes invalid afterwards.
 * Immutable.
 */
public final class PositionTokens {
    private static final byte[] KEY_ROW = "quorum-key".getBytes(StandardCharsets.US_ASCII);
    private static final String ALGORITHM = "HmacSHA256";

    public static final int KEY_BYTES = 32;
    public static final int HASH_BYTES = 8;
    private static final int QUORUM_BYTES = 8;
    private static final int SIGNATURE_BYTES = 16;
    private static final int HEADER_BYTES = 1 + QUORUM_BYTES + Long.BYTES + HASH_BYTES;
    private static final int CHARS_MAX = 4096;

    private final byte[] quorumFingerprint;
    private final Mac macPrototype;

    /** The purpose of a token. The numbers are part of the format. */
    public enum Purpose {
        CURSOR(1),
        RESUME(2);

        private final byte tag;

        Purpose(int tag) {
            this.tag = (byte) tag;
        }
    }

    /** The result of verifying a token. */
    public sealed interface Verification {
        /** A valid token, with the revision and position that it contains. */
        record Valid(long revision, byte[] position) implements Verification {}

        /** The token was not created by this registry, or was modified. */
        record Forged() implements Verification {}

        /** The token belongs to another quorum. */
        record OtherQuorum() implements Verification {}

        /** The token belongs to another list, or to a watch with another filter. */
        record OtherRequest() implements Verification {}
    }

    private PositionTokens(QuorumKeyRow row) {
        byte[] key = row.getKey().isEmpty() ? new byte[KEY_BYTES] : row.getKey().toByteArray();
        MessageDigest digest = Bytes.sha256();
        digest.update(row.getClusterId().getBytes(StandardCharsets.UTF_8));
        digest.update(Bytes.sha256().digest(key));
        this.quorumFingerprint = Arrays.copyOf(digest.digest(), QUORUM_BYTES);
        try {
            this.macPrototype = Mac.getInstance(ALGORITHM);
            macPrototype.init(new SecretKeySpec(key, ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support " + ALGORITHM, e);
        }
    }

    /** Returns an instance that uses the key in the state. */
    public static PositionTokens of(StoreView view) {
        return new PositionTokens(row(view));
    }

    /**
     * Hashes the request without its read options and its position field, to identify a list or a watch.
     *
     * @param position the name of the request's field that holds the cursor or resume token
     */
    public static byte[] hashOf(Message request, String position) {
        Message.Builder filter = request.toBuilder();
        for (String name : List.of("read", position)) {
            FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
            if (field != null) {
                filter.clearField(field);
            }
        }
        MessageDigest digest = Bytes.sha256();
        digest.update(request.getDescriptorForType().getFullName().getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0);
        return Arrays.copyOf(digest.digest(Bytes.of(filter.build())), HASH_BYTES);
    }

    /** Returns true if the signing key is installed and belongs to the quorum with this id. */
    public static boolean hasKey(StoreView view, String clusterId) {
        QuorumKeyRow row = row(view);
        return !row.getKey().isEmpty() && row.getClusterId().equals(clusterId);
    }

    /** Returns the store key of the row that holds the signing key. */
    public static byte[] keyRow() {
        return KEY_ROW.clone();
    }

    private static QuorumKeyRow row(StoreView view) {
        byte[] row = view.get(Tables.META, KEY_ROW);
        return row == null ? QuorumKeyRow.getDefaultInstance() : Bytes.parse(QuorumKeyRow.parser(), row);
    }

    /**
     * Creates a signed token.
     *
     * @param hash {@link #HASH_BYTES} bytes that identify the list or watch request
     * @param position the position in addition to the revision; may be empty
     */
    public String sign(Purpose purpose, long revision, byte[] hash, byte[] position) {
        byte[] content = ByteBuffer.allocate(HEADER_BYTES + position.length)
                .put(purpose.tag)
                .put(quorumFingerprint)
                .putLong(revision)
                .put(hash, 0, HASH_BYTES)
                .put(position)
                .array();
        byte[] token = Arrays.copyOf(content, content.length + SIGNATURE_BYTES);
        System.arraycopy(mac(content), 0, token, content.length, SIGNATURE_BYTES);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /** Verifies and decodes a token. */
    public Verification verify(String text, Purpose purpose, byte[] hash) {
        byte[] token = decode(text);
        if (token == null || token[0] != purpose.tag) {
            return new Verification.Forged();
        }
        if (!Arrays.equals(token, 1, 1 + QUORUM_BYTES, quorumFingerprint, 0, QUORUM_BYTES)) {
            return new Verification.OtherQuorum();
        }
        byte[] content = Arrays.copyOf(token, token.length - SIGNATURE_BYTES);
        byte[] signature = Arrays.copyOfRange(token, content.length, token.length);
        if (!MessageDigest.isEqual(Arrays.copyOf(mac(content), SIGNATURE_BYTES), signature)) {
            return new Verification.Forged();
        }
        ByteBuffer fields = ByteBuffer.wrap(content, 1 + QUORUM_BYTES, content.length - 1 - QUORUM_BYTES);
        long revision = fields.getLong();
        byte[] tokenHash = new byte[HASH_BYTES];
        fields.get(tokenHash);
        if (!Arrays.equals(tokenHash, 0, HASH_BYTES, hash, 0, HASH_BYTES)) {
            return new Verification.OtherRequest();
        }
        return new Verification.Valid(revision, Arrays.copyOfRange(content, HEADER_BYTES, content.length));
    }

    private static byte @Nullable [] decode(String text) {
        if (text.length() > CHARS_MAX) {
            return null;
        }
        try {
            byte[] token = Base64.getUrlDecoder().decode(text);
            return token.length < HEADER_BYTES + SIGNATURE_BYTES ? null : token;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private byte[] mac(byte[] content) {
        try {
            return ((Mac) macPrototype.clone()).doFinal(content);
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the platform's " + ALGORITHM + " cannot be cloned", e);
        }
    }
}
