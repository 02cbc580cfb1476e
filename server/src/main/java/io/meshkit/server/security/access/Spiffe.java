package io.meshkit.server.security.access;

import io.meshkit.domain.validation.DomainLimits;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for callers that authenticate with a client certificate, whose identity is a SPIFFE id (a {@code spiffe://}
 * URI). Each prefix of the id's path is a group, such as {@code spiffe://mesh/workload/*}, to which a role can be
 * bound.
 */
public final class Spiffe {
    private static final String SCHEME = "spiffe://";

    private Spiffe() {}

    /**
     * Returns the sorted groups of a SPIFFE id, up to the limit on groups, or an empty list if it is not a SPIFFE id.
     */
    public static List<String> groups(String spiffeId) {
        if (!spiffeId.startsWith(SCHEME)) {
            return List.of();
        }
        TreeSet<String> groups = new TreeSet<>();
        int slash = spiffeId.indexOf('/', SCHEME.length());
        while (slash > 0 && groups.size() < DomainLimits.GROUPS_MAX) {
            groups.add(spiffeId.substring(0, slash) + "/*");
            slash = spiffeId.indexOf('/', slash + 1);
        }
        return List.copyOf(groups);
    }

    /** Returns the verified certificate of the TLS client, if it has one that is currently valid. */
    public static Optional<X509Certificate> certificateOfPeer(@Nullable SSLSession session, Instant now) {
        return session == null
                ? Optional.empty()
                : PeerIdentity.of(session)
                        .filter(identity -> isValid(identity, now))
                        .map(PeerIdentity::certificate);
    }

    /** Checks the validity period again, because a connection may outlive its certificate. */
    private static boolean isValid(PeerIdentity identity, Instant now) {
        try {
            identity.certificate().checkValidity(Date.from(now));
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }
}
