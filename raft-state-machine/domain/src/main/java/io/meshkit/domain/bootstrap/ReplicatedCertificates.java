package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;

/**
 * Merges workload certificates and revocations that were replicated from another region into this region's state.
 *
 * <p>A revocation covers the certificates issued up to a revision, but each region numbers its revisions independently.
 * Each replicated certificate therefore states whether it is revoked. A batch is the set of join tokens issued under
 * one batch id, with their certificates.
 */
public final class ReplicatedCertificates {
    private ReplicatedCertificates() {}

    /** Returns true if this region does not have the certificate, or does not yet have its revocation. */
    public static boolean isNew(StoreView view, WorkloadCertificate remoteRecord) {
        WorkloadCertificate localRecord = CERTIFICATE.get(view, CERTIFICATE.ref(remoteRecord.getSerial()));
        return localRecord == null
                || (remoteRecord.hasRevokedAt() && REVOCATION.findRevocation(view, localRecord) == null);
    }

    /** Returns true if this region lacks the batch's revocation, or has only one that merely forbids renewals. */
    public static boolean isNew(StoreView view, Revocation remoteRecord) {
        Revocation localRecord = REVOCATION.get(view, REVOCATION.refForBatch(remoteRecord.getBatchId()));
        return localRecord == null || (localRecord.getRenewalOnly() && !remoteRecord.getRenewalOnly());
    }

    /** Stores the revocation of a batch, unless the current command has already changed it. */
    public static void merge(CommandContext context, Revocation remoteRecord) {
        RecordRef<Revocation> ref = REVOCATION.refForBatch(remoteRecord.getBatchId());
        if (!context.hasChanged(ref)) {
            putRevocation(context, ref, remoteRecord.toBuilder().setId(ref.name()));
        }
    }

    /** Stores the certificate, and its revocation if it was revoked in either region. */
    public static void merge(CommandContext context, WorkloadCertificate remoteRecord) {
        RecordRef<WorkloadCertificate> ref = CERTIFICATE.ref(remoteRecord.getSerial());
        RecordRef<Revocation> revocationRef = REVOCATION.refForSerial(remoteRecord.getSerial());
        if (context.hasChanged(ref) || context.hasChanged(revocationRef)) {
            return;
        }
        boolean isRevoked = remoteRecord.hasRevokedAt();
        if (!CERTIFICATE.exists(context.view(), ref)) {
            isRevoked |= isRevokedLocally(context.view(), remoteRecord);
            context.create(ref, remoteRecord.toBuilder().clearRevokedAt().build());
            Certificates.removeExpired(context);
        }
        if (isRevoked) {
            putRevocation(
                    context,
                    revocationRef,
                    Revocations.newRevocation(context, revocationRef)
                            .setSerial(remoteRecord.getSerial())
                            .setExpiresAt(remoteRecord.getExpiresAt()));
            Revocations.removeExpired(context);
        }
    }

    /**
     * Returns true if a local revocation covers the certificate, which the other region may have renewed before it
     * received that revocation.
     */
    private static boolean isRevokedLocally(StoreView view, WorkloadCertificate remoteRecord) {
        Revocation identityRevocation = REVOCATION.get(view, REVOCATION.refForSpiffeId(remoteRecord.getSpiffeId()));
        Revocation batchRevocation = REVOCATION.get(view, REVOCATION.refForBatch(remoteRecord.getBatchId()));
        return REVOCATION.exists(view, REVOCATION.refForSerial(remoteRecord.getSerial()))
                || (identityRevocation != null
                        && Times.unixMs(joinedAt(remoteRecord)) <= Times.unixMs(identityRevocation.getRevokedAt()))
                || (batchRevocation != null && !batchRevocation.getRenewalOnly());
    }

    /** Returns when the workload received its first certificate, of which this one may be a renewal. */
    public static Timestamp joinedAt(WorkloadCertificate certificate) {
        return certificate.hasJoinedAt() ? certificate.getJoinedAt() : certificate.getIssuedAt();
    }

    private static void putRevocation(
            CommandContext context, RecordRef<Revocation> ref, Revocation.Builder revocation) {
        Revocation newRevocation =
                revocation.setUntilRevision(context.nextRevision()).build();
        Revocation current = REVOCATION.get(context.view(), ref);
        if (current == null) {
            context.create(ref, newRevocation);
        } else {
            context.change(ref, current, newRevocation);
        }
    }
}
