package io.meshkit.server.leader.replication;

import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Applied;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.bootstrap.RevocationKind;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.domain.replication.CredentialPages;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.security.access.RegionAuthorities;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.ListSharedCredentialsResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.SharedCredentials.Authority;
import io.meshkit.v1.SharedCredentials.RetiredAuthorities;
import io.omnirelay.pki.Pem;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The serving side of credential sharing between regions, with which tokens and workload certificates from one region
 * also work in the others. It lists this region's credentials, revocations and workload CAs for other regions to copy,
 * and adds the other regions' endpoints and CAs to join responses. Thread-safe.
 */
public final class CredentialSource implements ApplyListener {
    private static final List<String> KINDS =
            List.of(TokenKind.TOKEN.name(), CertificateKind.CERTIFICATE.name(), RevocationKind.REVOCATION.name());

    private final Replica replica;
    private final String quorumId;
    private final Supplier<List<X509Certificate>> workloadCas;
    /**
     * No credential has changed after this revision, so a region that has copied up to it gets an empty page without a
     * scan.
     */
    private final AtomicLong lastChangeRevision = new AtomicLong();

    /**
     * Creates the source.
     *
     * @param workloadCas supplies this region's CAs for workload (application) certificates
     */
    public CredentialSource(Replica replica, String quorumId, Supplier<List<X509Certificate>> workloadCas) {
        this.replica = replica;
        this.quorumId = quorumId;
        this.workloadCas = workloadCas;
    }

    @Override
    public void onApplied(long index, Applied applied) {
        for (AuditEntry entry : applied.entries()) {
            if (entry.getChangesList().stream().anyMatch(change -> KINDS.contains(change.getKind()))) {
                lastChangeRevision.accumulateAndGet(entry.getRevision(), Math::max);
            }
        }
    }

    @Override
    public void onStateReplaced(long index) {
        try (StoreSnapshot view = replica.snapshot()) {
            lastChangeRevision.accumulateAndGet(StateMeta.revision(view), Math::max);
        }
    }

    /**
     * Returns one page of this region's credentials. The first page (empty {@code fromKey}) also has the workload CAs
     * of this region and those copied from other regions, and says which of them are retired.
     */
    ListSharedCredentialsResponse list(ListSharedCredentialsRequest request) {
        try (StoreSnapshot view = replica.snapshot()) {
            if (!CredentialCopies.areShared(view)) {
                throw RegistryException.precondition(
                        "this region does not share its tokens and certificates with other regions",
                        "To enable sharing, run omnirelay mesh replication share-credentials. If you have just done so,"
                                + " retry when that change has been replicated.");
            }
            long sinceRevision = request.getSinceRevision();
            boolean isUnchanged = sinceRevision > 0
                    && request.getFromKey().isEmpty()
                    && lastChangeRevision.get() <= sinceRevision
                    && sinceRevision <= StateMeta.revision(view);
            ListSharedCredentialsResponse.Builder page = isUnchanged
                    ? ListSharedCredentialsResponse.newBuilder().setRevision(sinceRevision)
                    : CredentialPages.list(view, quorumId, request);
            if (request.getFromKey().isEmpty()) {
                page.getCredentialsBuilder()
                        .addAllAuthorities(localAuthorities())
                        .addAllRetiredAuthorities(localRetirement(view))
                        .mergeFrom(CredentialCopies.authorities(view));
            }
            return page.build();
        }
    }

    /**
     * Adds the other regions' endpoints and CAs to the response, so that the workload can renew its certificate there.
     */
    JoinResponse withRegions(JoinResponse response) {
        if (response.getWorkloadTrust().isEmpty()) {
            return response;
        }
        JoinResponse.Builder builder = response.toBuilder();
        try (StoreSnapshot view = replica.snapshot()) {
            for (Region region : Topology.of(view).record().getRegionsList()) {
                region.getNodesList()
                        .forEach(node -> builder.addRegionEndpointsBuilder()
                                .setNode(region.getName() + "." + node.getNode())
                                .setHost(node.getHost())
                                .setHttpsPort(node.getHttpsPort())
                                .setGrpcPort(node.getGrpcPort()));
            }
            for (X509Certificate authority : RegionAuthorities.certificates(CredentialCopies.authorities(view))) {
                builder.setWorkloadTrust(builder.getWorkloadTrust().stripTrailing() + "\n" + Pem.encode(authority));
            }
        }
        return builder.build();
    }

    private List<RetiredAuthorities> localRetirement(StoreView view) {
        int generation = RecordedAuthorities.newestRetiredGeneration(
                RecordedAuthorities.read(view), AuthorityKind.AUTHORITY_KIND_WORKLOAD);
        return generation == 0
                ? List.of()
                : List.of(RetiredAuthorities.newBuilder()
                        .setQuorumId(quorumId)
                        .setGeneration(generation)
                        .build());
    }

    private List<Authority> localAuthorities() {
        List<Authority> authorities = new ArrayList<>();
        for (X509Certificate authority : workloadCas.get()) {
            try {
                authorities.add(Authority.newBuilder()
                        .setQuorumId(quorumId)
                        .setCertificate(ByteString.copyFrom(authority.getEncoded()))
                        .build());
            } catch (CertificateException e) {
                throw new IllegalStateException("a certificate that was parsed cannot be encoded", e);
            }
        }
        return authorities;
    }
}
