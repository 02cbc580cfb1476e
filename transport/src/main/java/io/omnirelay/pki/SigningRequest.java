package io.omnirelay.pki;

import io.omnirelay.internal.secrets.Sha256;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A PKCS #10 certificate signing request whose signature has been verified, which proves that its author has the
 * private key. Only the public key is used; the subject and extensions of the request are ignored.
 *
 * @param publicKey EC on P-256 or P-384, or RSA of 2048–4096 bits
 */
public record SigningRequest(PublicKey publicKey) {
    private static final int RSA_BITS_MIN = 2_048;
    private static final int RSA_BITS_MAX = 4_096;

    /**
     * Parses a PEM request and verifies its signature.
     *
     * @throws GeneralSecurityException if there is no request, its signature is invalid, or its key is unsupported
     */
    public static SigningRequest parse(String pem) throws GeneralSecurityException {
        PemBlock block = PemBlock.parseAll(pem).stream()
                .filter(each -> each.label().equals(Pem.SIGNING_REQUEST_LABEL))
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("there is no PEM certificate request in the text"));
        try {
            JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(block.der());
            PublicKey key = request.getPublicKey();
            checkKeyType(key);
            if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                throw new GeneralSecurityException("the certificate request was not signed by its key");
            }
            return new SigningRequest(key);
        } catch (IOException
                | OperatorCreationException
                | PKCSException
                | IllegalArgumentException
                | IllegalStateException
                | ClassCastException e) {
            throw new GeneralSecurityException("failed to parse the certificate request", e);
        }
    }

    /** Returns a PEM signing request with an empty subject for the EC key pair. */
    public static String pem(KeyPair keys) {
        try {
            byte[] der = new JcaPKCS10CertificationRequestBuilder(new X500Name(new RDN[0]), keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
            return Pem.encodeSigningRequest(der);
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException("failed to sign the certificate request with the private key", e);
        }
    }

    private static void checkKeyType(PublicKey key) throws GeneralSecurityException {
        int bits = 0;
        if (key instanceof ECPublicKey ec) {
            bits = ec.getParams().getCurve().getField().getFieldSize();
            if (bits == 256 || bits == 384) {
                return;
            }
        } else if (key instanceof RSAPublicKey rsa) {
            bits = rsa.getModulus().bitLength();
            if (bits >= RSA_BITS_MIN && bits <= RSA_BITS_MAX) {
                return;
            }
        }
        throw new GeneralSecurityException("a key of type " + key.getAlgorithm()
                + (bits == 0 ? "" : " with " + bits + " bits") + " is not supported");
    }

    /** Returns the SHA-256 hash of the key's DER-encoded SubjectPublicKeyInfo. */
    public byte[] publicKeySha256() {
        return Sha256.newDigest().digest(publicKey.getEncoded());
    }

    /** Returns true if the message was signed, using SHA-256, with this request's key. */
    public boolean signed(byte[] message, byte[] signature) {
        try {
            Signature verifier =
                    Signature.getInstance(publicKey instanceof ECPublicKey ? "SHA256withECDSA" : "SHA256withRSA");
            verifier.initVerify(publicKey);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
