package io.omnirelay.pki;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority without intermediates, which issues the certificates of the registry's servers and clients.
 * It uses EC P-256 keys, SHA-256 signatures and 128-bit random serial numbers.
 *
 * <p>Certificates are backdated by five minutes to tolerate clock skew. Thread-safe.
 */
public final class CertificateAuthority {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Credential root;
    private final Clock clock;

    private CertificateAuthority(Credential root, Clock clock) {
        this.root = root;
        this.clock = clock;
    }

    /** Creates a self-signed authority with a new key. */
    public static CertificateAuthority create(String commonName, Duration validity) {
        return create(commonName, validity, Clock.systemUTC());
    }

    static CertificateAuthority create(String commonName, Duration validity, Clock clock) {
        try {
            KeyPair keys = newKeys();
            X500Name name = name(commonName);
            Instant now = clock.instant();
            JcaX509v3CertificateBuilder builder =
                    builder(name, name, keys.getPublic(), newSerial(), now, now.plus(validity));
            JcaX509ExtensionUtils utils = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, utils.createSubjectKeyIdentifier(keys.getPublic()));
            return new CertificateAuthority(new Credential(sign(builder, keys.getPrivate()), keys.getPrivate()), clock);
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException("failed to create a certificate authority", e);
        }
    }

    /**
     * Loads a stored authority.
     *
     * @throws GeneralSecurityException if the certificate or key is damaged, or they do not match
     */
    public static CertificateAuthority load(String certificatePem, String privateKeyPem)
            throws GeneralSecurityException {
        X509Certificate certificate = Pem.certificate(certificatePem);
        PrivateKey key = Pem.privateKey(privateKeyPem, "EC");
        // Check with a test signature that the key matches the certificate; otherwise clients would fail later.
        Signature testSignature = Signature.getInstance("SHA256withECDSA");
        byte[] challenge = new byte[32];
        RANDOM.nextBytes(challenge);
        testSignature.initSign(key);
        testSignature.update(challenge);
        byte[] signature = testSignature.sign();
        testSignature.initVerify(certificate.getPublicKey());
        testSignature.update(challenge);
        if (!testSignature.verify(signature)) {
            throw new GeneralSecurityException("the key does not belong to the certificate "
                    + certificate.getSubjectX500Principal().getName());
        }
        return new CertificateAuthority(new Credential(certificate, key), Clock.systemUTC());
    }

    /** Returns the authority's own certificate and key. */
    public Credential root() {
        return root;
    }

    /** Generates a key and issues a certificate for it. */
    public Credential issue(CertificateRequest request) {
        try {
            KeyPair keys = newKeys();
            return new Credential(certify(keys.getPublic(), request), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to generate a key pair", e);
        }
    }

    /** Issues a certificate for an existing public key. */
    public X509Certificate certify(PublicKey key, CertificateRequest request) {
        Instant now = clock.instant();
        return certify(key, request, newSerial(), now, now.plus(request.validity()));
    }

    /**
     * Issues a certificate with a given serial number and lifetime, ignoring the request's validity.
     *
     * @param serial positive, at most 20 bytes
     * @param issuedAt the certificate is valid from {@link CertificateRequest#BEGINS_BEFORE} before this time
     */
    public X509Certificate certify(
            PublicKey key, CertificateRequest request, BigInteger serial, Instant issuedAt, Instant expiresAt) {
        return certify(key, request, serial, issuedAt, issuedAt, expiresAt);
    }

    /** Issues a certificate that is valid as if it had been issued at {@code validSince}; see {@link KeyUsagePeriod}. */
    public X509Certificate certify(
            PublicKey key,
            CertificateRequest request,
            BigInteger serial,
            Instant validSince,
            Instant issuedAt,
            Instant expiresAt) {
        try {
            X509Certificate issuer = root.certificate();
            X500Name issuerName =
                    X500Name.getInstance(issuer.getSubjectX500Principal().getEncoded());
            JcaX509v3CertificateBuilder builder =
                    builder(issuerName, name(request.commonName()), key, serial, validSince, expiresAt);
            if (!validSince.equals(issuedAt)) {
                builder.addExtension(
                        Extension.privateKeyUsagePeriod,
                        false,
                        KeyUsagePeriod.encode(issuedAt.minus(CertificateRequest.BEGINS_BEFORE)));
            }
            JcaX509ExtensionUtils utils = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            // Some HTTP/3 clients require keyEncipherment even though the key exchange does not use it.
            builder.addExtension(
                    Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes(request)));
            builder.addExtension(Extension.authorityKeyIdentifier, false, utils.createAuthorityKeyIdentifier(issuer));
            builder.addExtension(Extension.subjectKeyIdentifier, false, utils.createSubjectKeyIdentifier(key));
            GeneralName[] names = subjectAlternativeNames(request);
            if (names.length > 0) {
                builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            return sign(builder, root.privateKey());
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot issue a certificate for " + request.commonName(), e);
        }
    }

    private static KeyPurposeId[] purposes(CertificateRequest request) {
        List<KeyPurposeId> purposes = new ArrayList<>();
        if (request.server()) {
            purposes.add(KeyPurposeId.id_kp_serverAuth);
        }
        if (request.client()) {
            purposes.add(KeyPurposeId.id_kp_clientAuth);
        }
        return purposes.toArray(new KeyPurposeId[0]);
    }

    private static GeneralName[] subjectAlternativeNames(CertificateRequest request) {
        List<GeneralName> names = new ArrayList<>();
        request.dnsNames().forEach(dns -> names.add(new GeneralName(GeneralName.dNSName, dns)));
        request.ipAddresses().forEach(ip -> names.add(new GeneralName(GeneralName.iPAddress, ip)));
        if (request.spiffeId() != null) {
            names.add(new GeneralName(GeneralName.uniformResourceIdentifier, request.spiffeId()));
        }
        return names.toArray(new GeneralName[0]);
    }

    private static JcaX509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, BigInteger serial, Instant issuedAt, Instant expiresAt) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                serial,
                Date.from(issuedAt.minus(CertificateRequest.BEGINS_BEFORE)),
                Date.from(expiresAt),
                subject,
                key);
    }

    private static BigInteger newSerial() {
        return new BigInteger(127, RANDOM).add(BigInteger.ONE);
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    /** Generates an EC P-256 key pair. */
    public static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }
}
