package io.meshkit.server.quorum.internode;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;
import static io.meshkit.domain.members.MemberKind.MEMBER;

import io.meshkit.domain.Applied;
import io.meshkit.domain.members.MemberRows;
import io.meshkit.domain.restore.FormerMembers;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.raft.RevocationCheck;
import io.meshkit.server.quorum.certificates.FirstCertificates;
import io.meshkit.server.runtime.calls.ActiveFault;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.QuorumMemberRecord.State;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether another node's certificate is still accepted, according to this node's replicated state. TLS alone
 * does not know that a member was removed, that a certificate was revoked, or that it predates a disaster recovery.
 * Results are cached until a member record or a revocation changes. Thread-safe.
 */
public final class MemberRevocationCheck implements ApplyListener, RevocationCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MemberRevocationCheck.class);
    private static final int CACHE_SIZE_MAX = 1_000;

    /** The status of a node's certificate. */
    enum CertificateStatus {
        GOOD,
        /**
         * The node was removed from the quorum. It is distinguished from REVOKED so that the node can learn of its
         * removal.
         */
        REMOVED,
        /** The node belongs to the lost quorum from which this one was rebuilt by disaster recovery. */
        FORMER,
        REVOKED;

        /** Returns true if this node may open connections to the node port of the certificate's owner. */
        boolean mayBeCalled() {
            return this == GOOD || this == REMOVED;
        }
    }

    private record CachedStatus(CertificateStatus status, long version) {}

    private final String spiffeIdPrefix;
    private final ActiveFault activeFault;
    private final Map<X509Certificate, CachedStatus> cache = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Replica replica;

    /** @param spiffeIdPrefix the common prefix of the SPIFFE ids of this quorum's nodes */
    public MemberRevocationCheck(String spiffeIdPrefix) {
        this(spiffeIdPrefix, new ActiveFault(() -> false, System::nanoTime));
    }

    public MemberRevocationCheck(String spiffeIdPrefix, ActiveFault activeFault) {
        this.spiffeIdPrefix = spiffeIdPrefix;
        this.activeFault = activeFault;
    }

    /** Returns the chaos fault that applies to calls between members. */
    ActiveFault activeFault() {
        return activeFault;
    }

    /** Applies an injected chaos fault, if any, to a message in a stream. Returns false if it must not pass. */
    @Override
    public boolean allowsMessage() {
        return activeFault.applyToStreamMessage();
    }

    /** Starts checking against the replica's state. Until then, every certificate is accepted. */
    public void attach(Replica newReplica) {
        replica = newReplica;
        invalidateCache();
    }

    /** Registers a listener for changes. It usually runs on the apply thread, and must not block. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (applied.hasChange(change -> affectsStatus(change.getKind()))) {
            invalidateCache();
        }
    }

    private static boolean affectsStatus(String kind) {
        return kind.equals(REVOCATION.name()) || kind.equals(MEMBER.name());
    }

    @Override
    public void onStateReplaced(long index) {
        invalidateCache();
    }

    private void invalidateCache() {
        version.incrementAndGet();
        listeners.forEach(Runnable::run);
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public Optional<String> rejectionReason(X509Certificate certificate) {
        return switch (statusOf(certificate)) {
            case GOOD -> Optional.empty();
            case REMOVED -> Optional.of(nodeName(certificate) + " was removed from the quorum");
            case FORMER ->
                Optional.of(nodeName(certificate) + " is a member of the former quorum, from before the recovery");
            case REVOKED -> Optional.of("the certificate of " + nodeName(certificate) + " was revoked");
        };
    }

    String nodeName(X509Certificate certificate) {
        return nodeOf(certificate).map(NodeId::value).orElse("a node");
    }

    /** Returns the node of this quorum that the certificate names, if any. */
    Optional<NodeId> nodeOf(X509Certificate certificate) {
        return PeerIdentity.of(certificate)
                .spiffeId()
                .filter(id -> id.startsWith(spiffeIdPrefix))
                .map(id -> new NodeId(id.substring(spiffeIdPrefix.length())));
    }

    CertificateStatus statusOf(X509Certificate certificate) {
        // Read the version before the state, so that a concurrent change invalidates the cached result.
        long currentVersion = version.get();
        Replica source = replica;
        if (source == null) {
            return CertificateStatus.GOOD;
        }
        CachedStatus cached = cache.get(certificate);
        if (cached != null && cached.version() == currentVersion) {
            return cached.status();
        }
        CertificateStatus certificateStatus = readStatus(source, certificate);
        if (cache.size() >= CACHE_SIZE_MAX) {
            cache.clear();
        }
        if (cache.put(certificate, new CachedStatus(certificateStatus, currentVersion)) == null
                && certificateStatus == CertificateStatus.FORMER) {
            LOG.warn(
                    "Refusing {}, a member of the former quorum from before the disaster recovery. {}",
                    nodeName(certificate),
                    formerMemberHint(nodeName(certificate)));
        }
        return certificateStatus;
    }

    private CertificateStatus readStatus(Replica source, X509Certificate certificate) {
        String serial = certificate.getSerialNumber().toString(16);
        Optional<NodeId> node = nodeOf(certificate);
        try (StoreSnapshot view = source.snapshot()) {
            // A member certificate issued before the last disaster recovery belongs to the lost quorum.
            if (node.isPresent()
                    && certificate.getNotBefore().toInstant().toEpochMilli() < FormerMembers.certificatesFromMs(view)) {
                return CertificateStatus.FORMER;
            }
            WorkloadCertificate certificateRecord = CERTIFICATE.get(view, CERTIFICATE.ref(serial));
            if (certificateRecord == null && node.isPresent() && FirstCertificates.isInitialCertificate(certificate)) {
                // The certificate of a founding member has no record. Build a stand-in, to which any revocation of its
                // SPIFFE id applies.
                certificateRecord = WorkloadCertificate.newBuilder()
                        .setSpiffeId(spiffeIdPrefix + node.get().value())
                        .setMember(
                                MemberIdentity.newBuilder().setNode(node.get().value()))
                        .build();
            }
            if (certificateRecord != null
                    && node.isPresent()
                    && certificateRecord.getMember().getNode().equals(node.get().value())
                    && REVOCATION.findRevocation(view, certificateRecord) != null) {
                return CertificateStatus.REVOKED;
            }
            return node.flatMap(id -> MemberRows.find(view, id.value()))
                            .filter(record -> record.getState() == State.REMOVED)
                            .isPresent()
                    ? CertificateStatus.REMOVED
                    : CertificateStatus.GOOD;
        }
    }

    static String formerMemberHint(String node) {
        return "Stop " + node + ", and replace its directory with the one that omnirelay quorum recover wrote for it."
                + " If it is not part of the recovered quorum, leave it stopped.";
    }
}
