package io.omnirelay.pki;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Parses PEM private keys in the formats that OpenSSL, cert-manager, Vault and cfssl write (PKCS#8, PKCS#1 and SEC1).
 * For a key that cannot be used, the error suggests a command that converts it.
 */
final class PrivateKeys {
    /** The key algorithms to try. Those that TLS cannot use are included, so that an error can name them. */
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA");

    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    /** The object identifier rsaEncryption, and its parameter NULL. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
    /** The object identifier id-ecPublicKey. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
    /** The tag of the curve in a SEC1 key (RFC 5915). */
    private static final int CURVE = 0xA0;

    private PrivateKeys() {}

    /** Parses the first private key in the text. The file name is used only in error messages. */
    static PrivateKey read(String pem, String file) throws GeneralSecurityException {
        List<PemBlock> blocks = PemBlock.parseAll(pem);
        PemBlock key = blocks.stream()
                .filter(block -> block.label().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> missingKeyError(blocks, file));
        if (key.isEncrypted()) {
            throw new GeneralSecurityException(
                    "the private key is encrypted. Decrypt it with: openssl pkey -in " + file + " -out decrypted.key");
        }
        try {
            return parse(toPkcs8(key, blocks, file), file);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException(
                    "the private key is damaged: " + e.getMessage() + ". Copy the file from its source again", e);
        }
    }

    private static GeneralSecurityException missingKeyError(List<PemBlock> blocks, String file) {
        String expected = "there is no private key (PKCS#8, PKCS#1 or SEC1) in PEM format";
        return new GeneralSecurityException(
                blocks.isEmpty()
                        ? expected + ". Convert DER with: openssl pkey -inform DER -in " + file
                                + " -out converted.key; or PKCS#12 with: openssl pkcs12 -nodes -in " + file
                                + " -out converted.pem"
                        : expected + ", only " + blocks + ". Specify the file that contains the key");
    }

    private static byte[] toPkcs8(PemBlock key, List<PemBlock> blocks, String file) throws GeneralSecurityException {
        return switch (key.label()) {
            case "PRIVATE KEY" -> key.der();
            case "RSA PRIVATE KEY" -> wrap(key.der(), RSA);
            case "EC PRIVATE KEY" -> wrap(key.der(), EC, curve(key, blocks));
            case "OPENSSH PRIVATE KEY" ->
                throw new GeneralSecurityException("the private key is in OpenSSH format. Convert it in place with:"
                        + " ssh-keygen -p -N '' -m PKCS8 -f " + file);
            default ->
                throw new GeneralSecurityException("the key format " + key.label()
                        + " is not supported. Convert it with: openssl pkey -in " + file + " -out converted.key");
        };
    }

    private static byte[] curve(PemBlock key, List<PemBlock> blocks) {
        return Der.findField(key.der(), CURVE)
                .or(() -> blocks.stream()
                        .filter(block -> block.label().equals("EC PARAMETERS"))
                        .findFirst()
                        .map(PemBlock::der))
                .orElseThrow(() -> new IllegalArgumentException("its EC parameters are missing"));
    }

    /** Wraps the key in a PKCS#8 PrivateKeyInfo (RFC 5208). */
    private static byte[] wrap(byte[] key, byte[]... algorithm) {
        return Der.encodeElement(
                Der.SEQUENCE,
                VERSION_0,
                Der.encodeElement(Der.SEQUENCE, algorithm),
                Der.encodeElement(Der.OCTET_STRING, key));
    }

    private static PrivateKey parse(byte[] pkcs8, String file) throws GeneralSecurityException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException e) {
                // Try the next algorithm.
                continue;
            }
        }
        byte[] algorithm = Der.findField(pkcs8, Der.SEQUENCE).orElse(new byte[0]);
        // An EC identifier followed by a SEQUENCE has explicit curve parameters instead of a curve's name.
        if (algorithm.length > EC.length
                && Arrays.equals(algorithm, 0, EC.length, EC, 0, EC.length)
                && algorithm[EC.length] == Der.SEQUENCE) {
            throw new GeneralSecurityException("the private key has explicit curve parameters, which TLS does not"
                    + " allow. Convert it with: openssl ec -param_enc named_curve -in " + file
                    + " -out converted.key; then request a new certificate");
        }
        throw new GeneralSecurityException(
                "the private key is damaged or of an unknown type. Inspect it with: openssl pkey -check -noout -in "
                        + file);
    }
}
