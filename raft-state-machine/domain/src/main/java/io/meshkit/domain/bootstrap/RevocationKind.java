package io.meshkit.domain.bootstrap;

import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how certificate revocations are stored, and finds the one that covers a certificate. A revocation names a
 * serial number, a SPIFFE id or a batch of join tokens, and covers the matching certificates that were issued up to the
 * registry revision that it records. Changing one invalidates the cached permissions of all callers.
 */
public final class RevocationKind extends AbstractRecordKind<Revocation> {
    public static final RevocationKind REVOCATION = new RevocationKind();

    private static final String SERIAL_PREFIX = "serial/";
    private static final String SPIFFE_PREFIX = "spiffe/";
    private static final String BATCH_PREFIX = "batch/";

    private RevocationKind() {
        super(
                RegistryRecord.RecordCase.REVOCATION,
                Revocation.getDefaultInstance(),
                Revocation::getId,
                Revocation::getMeta,
                (revocation, meta) -> revocation.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setRevocation,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutation(new RevokeCertificatesHandler());
    }

    public RecordRef<Revocation> refForSerial(String serial) {
        return ref(SERIAL_PREFIX + serial);
    }

    public RecordRef<Revocation> refForSpiffeId(String spiffeId) {
        return ref(SPIFFE_PREFIX + spiffeId);
    }

    public RecordRef<Revocation> refForBatch(String batch) {
        return ref(BATCH_PREFIX + batch);
    }

    /** Returns the revocation that makes the certificate invalid, or null. */
    public @Nullable Revocation findRevocation(StoreView view, WorkloadCertificate certificate) {
        Revocation revocation = findCovering(view, refForSerial(certificate.getSerial()), certificate);
        if (revocation == null) {
            revocation = findCovering(view, refForSpiffeId(certificate.getSpiffeId()), certificate);
        }
        return revocation != null || certificate.getBatchId().isEmpty()
                ? revocation
                : findCovering(view, refForBatch(certificate.getBatchId()), certificate);
    }

    private @Nullable Revocation findCovering(
            StoreView view, RecordRef<Revocation> ref, WorkloadCertificate certificate) {
        Revocation revocation = get(view, ref);
        // A renewal-only revocation forbids renewals, but leaves the certificate valid.
        boolean covers = revocation != null
                && !revocation.getRenewalOnly()
                && certificate.getMeta().getCreateRevision() <= revocation.getUntilRevision();
        return covers ? revocation : null;
    }

    @Override
    public List<byte[]> indexKeys(Revocation revocation) {
        return List.of(new KeyWriter()
                .tag(RowKeys.REVOCATIONS_BY_EXPIRY)
                .number(Times.unixMs(revocation.getExpiresAt()))
                .text(revocation.getId())
                .toBytes());
    }

    @Override
    public boolean affectsAccess() {
        return true;
    }

    /** Returns the same limit as for certificates, so that every certificate can be revoked. */
    @Override
    public long countMax(DomainLimits limits) {
        return CertificateKind.CERTIFICATE.countMax(limits);
    }
}
