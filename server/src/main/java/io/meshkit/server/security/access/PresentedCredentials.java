package io.meshkit.server.security.access;

import io.omnirelay.pki.PeerIdentity;
import java.security.cert.Certificate;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a caller sent with a request, before authentication: an {@code Authorization} header, a TLS
 * client certificate, both or neither.
 *
 * @param authorization the header's value, or null
 * @param certificate the client certificate that TLS has verified, or null
 * @param chain that certificate and the others that the caller sent with it
 */
public record PresentedCredentials(
        @Nullable String authorization, @Nullable PeerIdentity certificate, List<Certificate> chain) {
    private static final String BEARER = "Bearer ";
    /** Separates the values of several headers (RFC 9110 §5.3); no credential that is accepted here contains it. */
    private static final char VALUE_SEPARATOR = ',';

    public PresentedCredentials(@Nullable String authorization, @Nullable PeerIdentity certificate) {
        this(authorization, certificate, certificate == null ? List.of() : List.of(certificate.certificate()));
    }

    /** @param session the connection's TLS session, or null without TLS */
    public static PresentedCredentials of(@Nullable String authorization, @Nullable SSLSession session) {
        PeerIdentity identity =
                session == null ? null : PeerIdentity.of(session).orElse(null);
        if (session == null || identity == null) {
            return new PresentedCredentials(authorization, null);
        }
        try {
            return new PresentedCredentials(authorization, identity, List.of(session.getPeerCertificates()));
        } catch (SSLPeerUnverifiedException e) {
            return new PresentedCredentials(authorization, null);
        }
    }

    /** Like {@link #of(String, SSLSession)}, but takes the values of all {@code Authorization} headers. */
    public static PresentedCredentials of(Iterable<String> authorization, @Nullable SSLSession session) {
        String values = String.join(String.valueOf(VALUE_SEPARATOR), authorization);
        return of(authorization.iterator().hasNext() ? values : null, session);
    }

    /** Whether several credentials were sent, so that it is unclear which one is meant. */
    boolean isAmbiguous() {
        return authorization != null && authorization.indexOf(VALUE_SEPARATOR) >= 0;
    }

    /**
     * Returns why the certificate is expired or not yet valid, or empty if it is valid. The handshake has checked that,
     * but a connection may outlive its certificate.
     */
    Optional<String> validityError(Instant now) {
        try {
            if (certificate != null) {
                certificate.certificate().checkValidity(Date.from(now));
            }
            return Optional.empty();
        } catch (CertificateNotYetValidException e) {
            return Optional.of("the client certificate is not valid yet; the node's time is "
                    + now.truncatedTo(ChronoUnit.SECONDS));
        } catch (CertificateExpiredException e) {
            return Optional.of(
                    "the client certificate has expired; the node's time is " + now.truncatedTo(ChronoUnit.SECONDS));
        }
    }

    /** Whether there is no credential that could be valid. */
    public boolean hasNoUsableCredential(Instant now) {
        return authorization == null
                && (certificate == null || validityError(now).isPresent());
    }

    /** Returns the token, if the header has the form {@code Bearer <token>}. */
    public Optional<String> bearer() {
        return authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? Optional.of(authorization.substring(BEARER.length()).trim())
                : Optional.empty();
    }

    /** Omits the credentials, so that they cannot reach a log. */
    @Override
    public String toString() {
        return "Presented[" + (authorization == null ? "" : "authorization ")
                + (certificate == null ? "" : "certificate") + "]";
    }
}
