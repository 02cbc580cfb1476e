package io.meshkit.client.internal.joining;

import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.pki.Der;
import io.omnirelay.pki.Pem;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;

/**
 * Generates EC key pairs and certificate signing requests (PKCS #10, RFC 2986) for joining the registry or renewing a
 * certificate. The requests have an empty subject, because the registry assigns the identity. They are encoded
 * without Bouncy Castle, which the SDK does not depend on.
 */
public final class Pkcs10 {
    /** Version 0 and an empty subject name. The key and the empty attributes follow. */
    private static final byte[] VERSION_AND_NAME = {0x02, 0x01, 0x00, Der.SEQUENCE, 0x00};

    private static final byte[] NO_ATTRIBUTES = {(byte) 0xA0, 0x00};
    /** ecdsa-with-SHA256, 1.2.840.10045.4.3.2. */
    private static final byte[] ECDSA_SHA256 = {
        Der.SEQUENCE, 0x0A, 0x06, 0x08, 0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 0x04, 0x03, 0x02
    };

    private Pkcs10() {}

    /** Generates a P-256 key pair. */
    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to generate a P-256 key pair", e);
        }
    }

    /** Returns the hex SHA-256 of the public key's DER SubjectPublicKeyInfo. */
    public static String keySha256(KeyPair keys) {
        return Sha256.hex(keys.getPublic().getEncoded());
    }

    /** Returns a signed certificate request for the key pair, in PEM format. */
    public static String pem(KeyPair keys) throws GeneralSecurityException {
        byte[] info = Der.encodeElement(
                Der.SEQUENCE, VERSION_AND_NAME, keys.getPublic().getEncoded(), NO_ATTRIBUTES);
        // A DER bit string begins with its number of unused bits, here 0.
        byte[] signature = Der.encodeElement(Der.BIT_STRING, new byte[1], sign(keys.getPrivate(), info));
        return Pem.encodeSigningRequest(Der.encodeElement(Der.SEQUENCE, info, ECDSA_SHA256, signature));
    }

    /** Signs the message with ECDSA and SHA-256. */
    public static byte[] sign(PrivateKey key, byte[] message) throws GeneralSecurityException {
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(key);
        signer.update(message);
        return signer.sign();
    }
}
