package io.omnirelay.transport.tls;

import io.omnirelay.transport.TlsMaterial;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that holds a single certificate chain and its private key, for a TLS client or server. Immutable.
 *
 * <p>The JDK's own key manager needs an in-memory key store, which encrypts the key with ten thousand hash rounds and
 * noticeably slows the start of a process.
 */
public final class OneKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private OneKey(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain;
    }

    /** Parses the certificate chain and key, or throws IllegalArgumentException if one is missing or invalid. */
    public static OneKey of(TlsMaterial material) {
        if (material.certificateChainPem() == null || material.privateKeyPem() == null) {
            throw new IllegalArgumentException("a certificate and its private key are required");
        }
        return new OneKey(
                PemMaterial.privateKey(material.privateKeyPem()),
                List.of(PemMaterial.certificates(material.certificateChainPem())));
    }

    public boolean keyMatchesCertificate() {
        return ServerCertificateChecks.matches(key, chain.getFirst());
    }

    PrivateKey key() {
        return key;
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /** Returns true if the key has this type. {@code EC_RSA} means an EC key certified by an RSA key. */
    boolean hasKeyType(String keyType) {
        String algorithm = key.getAlgorithm();
        return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_");
    }

    /** Returns true if the peer names no acceptable issuers, or names one in this chain. */
    private boolean isIssuedByAnyOf(Principal @Nullable [] issuers) {
        return issuers == null
                || issuers.length == 0
                || Stream.of(issuers)
                        .anyMatch(issuer -> chain.stream()
                                .anyMatch(certificate ->
                                        certificate.getIssuerX500Principal().equals(issuer)));
    }

    private @Nullable String alias(Principal @Nullable [] issuers, String... keyTypes) {
        return Stream.of(keyTypes).anyMatch(this::hasKeyType) && isIssuedByAnyOf(issuers) ? ALIAS : null;
    }

    private String @Nullable [] aliases(String keyType, Principal @Nullable [] issuers) {
        return alias(issuers, keyType) == null ? null : new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(issuers, keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(issuers, keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return aliases(keyType, issuers);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias(issuers, keyTypes);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias(issuers, keyTypes);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return aliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return ALIAS.equals(alias) ? chain.toArray(new X509Certificate[0]) : null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return ALIAS.equals(alias) ? key : null;
    }
}
