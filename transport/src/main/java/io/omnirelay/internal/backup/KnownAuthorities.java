package io.omnirelay.internal.backup;

import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.meshkit.v1.MemberAuthorities;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the certificate authorities (CAs) that omnirelay created for one quorum, from trust files (bundles of
 * trusted CA certificates) and from the members' reports. A backup stores the list, so that a recovery can detect
 * outdated CA keys. Each rotation of a CA starts a new <em>generation</em>, numbered from 1. A CA may be listed in
 * several states (trusted, issuing, retired), of which a recovery uses the latest. Not thread-safe.
 */
public final class KnownAuthorities {
    private final String quorumId;
    private final Set<AuthorityRecord> records = new LinkedHashSet<>();

    public KnownAuthorities(String quorumId) {
        this.quorumId = quorumId;
    }

    /** Returns the CAs in the replicated state, together with those in the members' trust files. */
    public static List<AuthorityRecord> collect(ListAuthoritiesResponse response) {
        KnownAuthorities collector = new KnownAuthorities(response.getQuorumId());
        collector.records.addAll(response.getRecordedList());
        for (MemberAuthorities member : response.getMembersList()) {
            List<X509Certificate> trustedCas = new ArrayList<>();
            for (Authority authority : member.getAuthoritiesList()) {
                trustedCas.add(parse(authority.getCertificate()));
                // The member signs new certificates with this CA.
                if (authority.getIssues()) {
                    collector.add(trustedCas.getLast(), State.STATE_ISSUING);
                }
            }
            collector.addTrustFile(trustedCas);
        }
        return collector.list();
    }

    /** Parses a certificate that a node has encoded. */
    public static X509Certificate parse(String pem) {
        try {
            return Pem.certificate(pem);
        } catch (CertificateException e) {
            throw new IllegalArgumentException("the certificate of a CA is damaged: " + e.getMessage(), e);
        }
    }

    /** FIRST_MEMBERS signs the Raft certificates of the initial members; MEMBERS signs those issued at run time. */
    public static AuthorityKind toProto(QuorumAuthority kind) {
        return switch (kind) {
            case CLIENTS -> AuthorityKind.AUTHORITY_KIND_CLIENT;
            case FIRST_MEMBERS -> AuthorityKind.AUTHORITY_KIND_RAFT;
            case WORKLOADS -> AuthorityKind.AUTHORITY_KIND_WORKLOAD;
            case MEMBERS -> AuthorityKind.AUTHORITY_KIND_MEMBER;
        };
    }

    /**
     * Marks these CAs as trusted. For each kind of CA, also marks the generation before the oldest trusted one as
     * retired, because the file no longer lists it.
     */
    public void addTrustFile(List<X509Certificate> trustedCas) {
        trustedCas.forEach(authority -> add(authority, State.STATE_TRUSTED));
        for (QuorumAuthority kind : QuorumAuthority.values()) {
            trustedCas.stream()
                    .mapToInt(authority -> kind.generation(quorumId, authority))
                    .filter(generation -> generation > 0)
                    .min()
                    .ifPresent(oldest -> retireBefore(kind, oldest));
        }
    }

    /** Adds a CA, unless it was supplied by the operator or belongs to another quorum. */
    public void add(X509Certificate authority, State state) {
        for (QuorumAuthority kind : QuorumAuthority.values()) {
            // 0 if the CA is not of this kind and quorum.
            int generation = kind.generation(quorumId, authority);
            if (generation > 0) {
                records.add(record(kind, generation, state)
                        .setSha256(Fingerprints.sha256(List.of(authority)))
                        .setCertificate(Pem.encode(authority))
                        .build());
            }
        }
    }

    /** Marks the generation before the given one as retired. */
    public void retireBefore(QuorumAuthority kind, int generation) {
        if (generation > 1) {
            records.add(record(kind, generation - 1, State.STATE_RETIRED).build());
        }
    }

    private static AuthorityRecord.Builder record(QuorumAuthority kind, int generation, State state) {
        return AuthorityRecord.newBuilder()
                .setKind(toProto(kind))
                .setGeneration(generation)
                .setState(state);
    }

    public List<AuthorityRecord> list() {
        return List.copyOf(records);
    }
}
