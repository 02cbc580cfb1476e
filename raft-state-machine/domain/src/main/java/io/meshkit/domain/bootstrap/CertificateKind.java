package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;
import java.util.ArrayList;
import java.util.List;

/**
 * Defines how the records of issued certificates are stored: keyed by serial number, and indexed by SPIFFE id, by
 * expiry and by the batch of join tokens that they came from. (A join token is a secret that a workload exchanges for
 * its first certificate.) A revocation is a separate record ({@link RevocationKind}). Restoring a backup leaves these
 * records unchanged.
 */
public final class CertificateKind extends AbstractRecordKind<WorkloadCertificate> {
    public static final CertificateKind CERTIFICATE = new CertificateKind();

    private CertificateKind() {
        super(
                RegistryRecord.RecordCase.CERTIFICATE,
                WorkloadCertificate.getDefaultInstance(),
                WorkloadCertificate::getSerial,
                WorkloadCertificate::getMeta,
                (certificate, meta) -> certificate.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setCertificate,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutation(new RenewCertificateHandler());
        handlers.addQueries(BootstrapQueries.certificateQueries());
    }

    /** Returns the key prefix of the index rows of a SPIFFE id; the serial number follows. */
    public static byte[] bySpiffePrefix(String spiffeId) {
        return new KeyWriter()
                .tag(RowKeys.CERTIFICATES_BY_SPIFFE)
                .text(spiffeId)
                .toBytes();
    }

    /** Returns the key prefix of the index rows of a batch; the serial number follows. */
    public static byte[] byBatchPrefix(String batchId) {
        return new KeyWriter().tag(RowKeys.CERTIFICATES_BY_BATCH).text(batchId).toBytes();
    }

    @Override
    public List<byte[]> indexKeys(WorkloadCertificate certificate) {
        List<byte[]> keys = new ArrayList<>();
        keys.add(new KeyWriter()
                .tag(RowKeys.CERTIFICATES_BY_SPIFFE)
                .text(certificate.getSpiffeId())
                .text(certificate.getSerial())
                .toBytes());
        keys.add(new KeyWriter()
                .tag(RowKeys.CERTIFICATES_BY_EXPIRY)
                .number(Times.unixMs(certificate.getExpiresAt()))
                .text(certificate.getSerial())
                .toBytes());
        if (!certificate.getBatchId().isEmpty()) {
            keys.add(new KeyWriter()
                    .tag(RowKeys.CERTIFICATES_BY_BATCH)
                    .text(certificate.getBatchId())
                    .text(certificate.getSerial())
                    .toBytes());
        }
        return keys;
    }

    /** A copy from another region is revoked by that region, because it may be newer than the end. */
    @Override
    public void onAccessEnded(CommandContext context, AccessEnd end) {
        for (WorkloadCertificate certificate : Certificates.validCertificates(context, end.getPrincipal())) {
            RecordRef<Revocation> ref = REVOCATION.refForSerial(certificate.getSerial());
            if (certificate.getIssuedByQuorum().isEmpty() && !REVOCATION.exists(context.view(), ref)) {
                context.create(
                        ref,
                        Revocations.newRevocation(context, ref)
                                .setSerial(certificate.getSerial())
                                .setExpiresAt(certificate.getExpiresAt())
                                .build());
            }
        }
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.CERTIFICATES_PER_PEER * limits.peersMax();
    }

    @Override
    public boolean hasCluster() {
        return true;
    }

    @Override
    public String cluster(WorkloadCertificate certificate) {
        return certificate.getClusterId();
    }
}
