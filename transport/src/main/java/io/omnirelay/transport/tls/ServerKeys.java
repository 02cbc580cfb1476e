package io.omnirelay.transport.tls;

import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A server's key manager that selects the certificate by the host name that the client requests with SNI: an exact
 * match first, then a wildcard for the first label, and otherwise the main certificate. Immutable.
 */
final class ServerKeys extends X509ExtendedKeyManager {
    /** One key manager per certificate, each holding a private key and its chain. The main certificate comes first. */
    private final List<OneKey> keyManagers = new ArrayList<>();

    private final Map<String, Integer> indexByName = new TreeMap<>();

    /** Indexes the certificates. Throws IllegalArgumentException if one is invalid, or two have the same name. */
    ServerKeys(ServerTls tls) {
        add(tls.main());
        for (TlsMaterial namedMaterial : tls.named()) {
            int index = add(namedMaterial);
            List<String> names = dnsNames(keyManagers.get(index).chain().getFirst());
            if (names.isEmpty()) {
                throw new IllegalArgumentException(
                        "an additional certificate has no DNS name, so clients cannot select it with SNI");
            }
            for (String name : names) {
                if (indexByName.putIfAbsent(name, index) != null) {
                    throw new IllegalArgumentException("two additional certificates have the DNS name " + name);
                }
            }
        }
    }

    private int add(TlsMaterial material) {
        keyManagers.add(OneKey.of(material));
        return keyManagers.size() - 1;
    }

    private static List<String> dnsNames(X509Certificate certificate) {
        return PeerIdentity.of(certificate).dnsNames().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    /** Returns the index (also the alias) of the certificate for the name; 0 is the main certificate. */
    int indexFor(@Nullable String requestedName) {
        if (requestedName == null) {
            return 0;
        }
        String name = requestedName.toLowerCase(Locale.ROOT);
        Integer exactMatch = indexByName.get(name);
        if (exactMatch != null) {
            return exactMatch;
        }
        int dot = name.indexOf('.');
        return dot < 0 ? 0 : indexByName.getOrDefault("*" + name.substring(dot), 0);
    }

    private static @Nullable String requestedName(@Nullable SSLEngine engine) {
        if (engine != null && engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
            for (SNIServerName name : session.getRequestedServerNames()) {
                if (name instanceof SNIHostName host) {
                    return host.getAsciiName();
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        int index = indexFor(requestedName(engine));
        return keyManagers.get(index).hasKeyType(keyType) ? Integer.toString(index) : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {"0"};
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keyManagers.get(Integer.parseInt(alias)).chain().toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keyManagers.get(Integer.parseInt(alias)).key();
    }
}
