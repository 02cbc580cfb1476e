package io.omnirelay.cli.mesh.tables;

import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.TextTable;
import java.util.StringJoiner;
import java.util.function.LongSupplier;

/**
 * Table layouts for {@code mesh bootstrap}: join tokens (secrets that new workloads exchange for certificates), the
 * issued certificates, their revocations, and the policies that limit issuing.
 */
public final class BootstrapTexts {
    public static final TextTable<Revocation> REVOCATIONS = TextTable.<Revocation>builder()
            .text("REVOKED", Revocation::getId)
            .text("WHEN", revocation -> Names.format(revocation.getRevokedAt()))
            .text("KEPT-UNTIL", revocation -> Names.format(revocation.getExpiresAt()))
            .number("REVISION", revocation -> revocation.getMeta().getModRevision())
            .build();

    private BootstrapTexts() {}

    /**
     * Returns the table of join tokens.
     *
     * @param nowMs supplies the registry's time in Unix ms, to detect expiry
     */
    public static TextTable<JoinToken> tokens(LongSupplier nowMs) {
        return TextTable.<JoinToken>builder()
                .text("ID", JoinToken::getId)
                .text("SPIFFE-ID", JoinToken::getSpiffeId)
                .text("ROLE", JoinToken::getRole)
                .text("PLACE", BootstrapTexts::clusterAndEnvironment)
                .text("USES", token -> token.getUses() + "/" + token.getUsesMax())
                .important("STATE", token -> state(token, nowMs))
                .text("BATCH", JoinToken::getBatchId)
                .important("EXPIRES", token -> Names.format(token.getExpiresAt()))
                .number("REVISION", token -> token.getMeta().getModRevision())
                .prose("DESCRIPTION", JoinToken::getDescription)
                .build();
    }

    /**
     * Returns the table of certificates.
     *
     * @param nowMs supplies the registry's time in Unix ms, to detect expiry
     */
    public static TextTable<WorkloadCertificate> certificates(LongSupplier nowMs) {
        return TextTable.<WorkloadCertificate>builder()
                .text("SERIAL", WorkloadCertificate::getSerial)
                .text("SPIFFE-ID", WorkloadCertificate::getSpiffeId)
                .text("ROLE", WorkloadCertificate::getRole)
                .text("TOKEN", WorkloadCertificate::getTokenId)
                .text("BATCH", WorkloadCertificate::getBatchId)
                .important("STATE", certificate -> state(certificate, nowMs))
                .text("ISSUED", certificate -> Names.format(certificate.getIssuedAt()))
                .important("EXPIRES", certificate -> Names.format(certificate.getExpiresAt()))
                .number("REVISION", certificate -> certificate.getMeta().getModRevision())
                .build();
    }

    private static String clusterAndEnvironment(JoinToken token) {
        StringJoiner joiner = new StringJoiner(" ");
        if (!token.getClusterId().isEmpty()) {
            joiner.add(token.getClusterId());
        }
        if (!token.getEnvironment().isEmpty()) {
            joiner.add(token.getEnvironment());
        }
        return joiner.toString();
    }

    private static String state(JoinToken token, LongSupplier nowMs) {
        if (token.hasRevokedAt()) {
            return "revoked";
        }
        if (token.getUses() >= token.getUsesMax()) {
            return "used up";
        }
        return Timestamps.toMillis(token.getExpiresAt()) <= nowMs.getAsLong() ? "expired" : "good";
    }

    private static String state(WorkloadCertificate certificate, LongSupplier nowMs) {
        if (certificate.hasRevokedAt()) {
            return "revoked";
        }
        return Timestamps.toMillis(certificate.getExpiresAt()) <= nowMs.getAsLong() ? "expired" : "good";
    }
}
