package io.omnirelay.agent.supervise;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager for the TLS health checks of {@code mesh run} and {@code mesh agent}, used when the server's host
 * name has an underscore, as container names often do. The JDK rejects such a name even if the certificate lists it, so
 * this class lets the delegate verify the chain and matches the host name itself.
 */
final class ContainerNameTrust extends X509ExtendedTrustManager {
    /** The type number of a dNSName among the subject alternative names (RFC 5280). */
    private static final Integer DNS_NAME = 2;

    private final X509TrustManager delegate;
    private final String host;

    ContainerNameTrust(X509TrustManager delegate, String host) {
        this.delegate = delegate;
        this.host = host;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkServerTrusted(chain, authType);
        Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
        // Replace the first label with *, if at least two labels follow it.
        String wildcard = host.replaceFirst("^[^.]+(?=\\..+\\.)", "*");
        if (names == null
                || names.stream()
                        .filter(name -> DNS_NAME.equals(name.getFirst()))
                        .map(name -> String.valueOf(name.get(1)))
                        .noneMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard))) {
            throw new CertificateException("the certificate is not valid for the host name " + host);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("health checks do not verify client certificates");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
