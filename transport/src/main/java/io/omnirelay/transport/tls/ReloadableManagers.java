package io.omnirelay.transport.tls;

import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager and a trust manager whose certificates can be replaced, for mutual TLS in a library that builds its TLS
 * contexts only once, such as Ratis (the Raft library). Each handshake uses the current certificates.
 *
 * <p>The names of the trusted CAs are not sent to the peer, because the library would keep sending the initial list
 * after a rotation. Thread-safe.
 */
public final class ReloadableManagers {
    private record Managers(OneKey keys, X509ExtendedTrustManager trust) {}

    private volatile Managers current;

    /** Creates the managers. Throws IllegalArgumentException if the certificate, key or CA is missing or invalid. */
    public ReloadableManagers(ServerTls tls) {
        this.current = buildManagers(tls.main());
    }

    /** Uses the certificates for new handshakes. If it throws, nothing has changed. */
    public void replace(ServerTls tls) {
        current = buildManagers(tls.main());
    }

    private static Managers buildManagers(TlsMaterial tls) {
        if (tls.trustedCaPem() == null) {
            throw new IllegalArgumentException("mutual TLS requires a trusted CA");
        }
        try {
            // OneKey is a key manager with a single certificate and key.
            return new Managers(OneKey.of(tls), TrustedCas.of(List.of(PemMaterial.certificates(tls.trustedCaPem()))));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the TLS certificate, key or CA is invalid: " + e.getMessage(), e);
        }
    }

    public X509ExtendedKeyManager keyManager() {
        return new DelegatingKeyManager();
    }

    public X509ExtendedTrustManager trustManager() {
        return new DelegatingTrustManager();
    }

    private final class DelegatingKeyManager extends X509ExtendedKeyManager {
        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return current.keys().chooseEngineClientAlias(keyType, issuers, engine);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return current.keys().chooseEngineServerAlias(keyType, issuers, engine);
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return current.keys().getClientAliases(keyType, issuers);
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return current.keys().chooseClientAlias(keyType, issuers, socket);
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return current.keys().getServerAliases(keyType, issuers);
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return current.keys().chooseServerAlias(keyType, issuers, socket);
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String alias) {
            return current.keys().getCertificateChain(alias);
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return current.keys().getPrivateKey(alias);
        }
    }

    private final class DelegatingTrustManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            current.trust().checkClientTrusted(chain, authType, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            current.trust().checkServerTrusted(chain, authType, engine);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            current.trust().checkClientTrusted(chain, authType, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            current.trust().checkServerTrusted(chain, authType, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            current.trust().checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            current.trust().checkServerTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
