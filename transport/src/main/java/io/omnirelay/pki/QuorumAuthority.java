package io.omnirelay.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;

/**
 * The authorities that a new quorum is made with, recognized by their names. The caller has verified the certificate:
 * a name alone proves nothing.
 */
public enum QuorumAuthority {
    /** Signs the first members' certificates for clients, and the administrator's. Its key is on no node. */
    CLIENTS("MeshKit client CA "),
    /** Signs the first members' certificates for each other. Its key is on no node. */
    FIRST_MEMBERS("MeshKit Raft CA "),
    WORKLOADS("MeshKit workload CA "),
    /** Signs what the registry issues for members. */
    MEMBERS("MeshKit member CA ");

    private final String prefix;

    QuorumAuthority(String prefix) {
        this.prefix = prefix;
    }

    /** A new authority of that kind. */
    public CertificateAuthority create(String quorumId, Duration validity) {
        return CertificateAuthority.create(prefix + quorumId, validity);
    }

    /**
     * The successor of an authority. The generation is part of its name, so that members can tell which CA is newer.
     *
     * @param generation 2 to 999,999; the authority that a quorum is created with has generation 1
     */
    public CertificateAuthority create(String quorumId, int generation, Duration validity) {
        return CertificateAuthority.create(prefix + quorumId + " " + generation, validity);
    }

    /** The generation of an authority of this kind and that quorum; 0 for any other certificate. */
    public int generation(String quorumId, X509Certificate authority) {
        String name = authority.getSubjectX500Principal().getName();
        String first = "CN=" + prefix + quorumId;
        if (!name.startsWith(first)) {
            return 0;
        }
        String rest = name.substring(first.length());
        return rest.isEmpty() ? 1 : rest.matches(" [1-9][0-9]{0,5}") ? Integer.parseInt(rest.strip()) : 0;
    }

    /** Whether nodes have the key of this kind of authority. */
    public boolean isOnNodes() {
        return this == WORKLOADS || this == MEMBERS;
    }

    /** The id of the quorum, if an authority of that kind has signed the certificate. */
    public Optional<String> quorumId(X509Certificate certificate) {
        String issuer = certificate.getIssuerX500Principal().getName();
        return hasIssued(certificate)
                ? Optional.of(issuer.substring(("CN=" + prefix).length()).replaceFirst(" [0-9]+$", ""))
                : Optional.empty();
    }

    /** Whether one of that kind has signed the certificate. */
    public boolean hasIssued(X509Certificate certificate) {
        return certificate.getIssuerX500Principal().getName().startsWith("CN=" + prefix);
    }
}
