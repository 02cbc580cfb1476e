package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.JoinTokenKind.JOIN_TOKEN;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.RecordHandlerWrapper;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.RevokeCertificatesResponse;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles RevokeCertificates, which revokes certificates by serial number, SPIFFE id, or the batch of join tokens that
 * they came from. It writes a single revocation record however many certificates it covers; revoking a batch also
 * revokes its join tokens.
 *
 * <p>Credentials are checked against the record when a node receives a request, and again when a command is applied.
 * Repeating the request changes nothing, unless there are new certificates to revoke.
 */
public final class RevokeCertificatesHandler extends RecordHandlerWrapper<RevokeCertificatesRequest, Revocation> {
    public RevokeCertificatesHandler() {
        super(RecordHandler.creating(
                REVOCATION,
                RevokeCertificatesRequest.getDefaultInstance(),
                RevokeCertificatesResponse.getDefaultInstance(),
                RevokeCertificatesHandler::ref,
                RevokeCertificatesHandler::checkRequest,
                RevokeCertificatesHandler::revoke));
    }

    @Override
    public HandlerReply decide(CommandContext context, RevokeCertificatesRequest request) {
        HandlerReply reply = wrapped.decide(context, request);
        if (!(reply instanceof HandlerReply.Accepted accepted)) {
            return reply;
        }
        if (request.hasBatchId()) {
            Message.Builder response = accepted.response();
            response.setField(
                    response.getDescriptorForType()
                            .findFieldByNumber(RevokeCertificatesResponse.TOKENS_REVOKED_FIELD_NUMBER),
                    revokeTokens(context, request.getBatchId()));
        }
        // As housekeeping, remove a few old revocations whose certificates have all expired.
        Revocations.removeExpired(context);
        return reply;
    }

    private static RecordRef<Revocation> ref(RevokeCertificatesRequest request) {
        return switch (request.getWhichCase()) {
            case SERIAL -> REVOCATION.refForSerial(request.getSerial());
            case SPIFFE_ID -> REVOCATION.refForSpiffeId(request.getSpiffeId());
            case BATCH_ID -> REVOCATION.refForBatch(request.getBatchId());
            case WHICH_NOT_SET ->
                throw new IllegalStateException("the request selects no certificates, but passed validation");
        };
    }

    private static void checkRequest(RevokeCertificatesRequest request, Check check) {
        switch (request.getWhichCase()) {
            case SERIAL ->
                check.that(
                        Certificates.isSerial(request.getSerial()),
                        () -> Certificates.invalidSerial("serial", request.getSerial()));
            case SPIFFE_ID ->
                check.that(
                        SpiffeIds.isId(request.getSpiffeId()),
                        () -> Errors.invalid(
                                "spiffeId",
                                "invalid SPIFFE id " + Check.quote(request.getSpiffeId()),
                                "Specify a complete id, such as spiffe://trust-domain/workload/gateway/gw-1"));
            case BATCH_ID -> check.id("batchId", request.getBatchId());
            case WHICH_NOT_SET ->
                check.fail(Errors.invalid(
                        "serial",
                        "the request does not specify which certificates to revoke",
                        "Specify a serial number, a SPIFFE id or a batch."));
        }
    }

    private static Decision<Revocation> revoke(
            CommandContext context, RevokeCertificatesRequest request, @Nullable Revocation existingRevocation) {
        return switch (request.getWhichCase()) {
            case SERIAL -> revokeSerial(context, request.getSerial(), existingRevocation);
            case SPIFFE_ID -> revokeIdentity(context, request.getSpiffeId(), existingRevocation);
            case BATCH_ID -> revokeBatch(context, request.getBatchId(), existingRevocation);
            case WHICH_NOT_SET ->
                throw new IllegalStateException("the request selects no certificates, but passed validation");
        };
    }

    private static Decision<Revocation> revokeSerial(
            CommandContext context, String serial, @Nullable Revocation existingRevocation) {
        if (existingRevocation != null) {
            return Decision.put(existingRevocation);
        }
        WorkloadCertificate certificate = CERTIFICATE.get(context.view(), CERTIFICATE.ref(serial));
        return certificate == null
                ? Decision.refuse(Errors.of(
                        ErrorCode.NOT_FOUND,
                        "certificate " + serial + " does not exist",
                        "Check the serial number. If another CA issued the certificate, revoke its role"
                                + " bindings instead."))
                : Decision.put(Revocations.newRevocation(context, REVOCATION.refForSerial(serial))
                        .setSerial(serial)
                        .setExpiresAt(certificate.getExpiresAt())
                        .build());
    }

    private static Decision<Revocation> revokeIdentity(
            CommandContext context, String spiffeId, @Nullable Revocation existingRevocation) {
        List<WorkloadCertificate> validCertificates = Certificates.validCertificates(context, spiffeId);
        if (!validCertificates.isEmpty()) {
            // The new record replaces any earlier revocation of this id, and must last until all covered certificates
            // have expired. That includes those of the earlier revocation, which may expire later.
            Timestamp latestExpiry =
                    existingRevocation == null ? Timestamp.getDefaultInstance() : existingRevocation.getExpiresAt();
            for (WorkloadCertificate certificate : validCertificates) {
                latestExpiry = Times.unixMs(certificate.getExpiresAt()) > Times.unixMs(latestExpiry)
                        ? certificate.getExpiresAt()
                        : latestExpiry;
            }
            return Decision.put(Revocations.newRevocation(context, REVOCATION.refForSpiffeId(spiffeId))
                    .setSpiffeId(spiffeId)
                    .setExpiresAt(latestExpiry)
                    .build());
        }
        return existingRevocation != null
                ? Decision.put(existingRevocation)
                : Decision.refuse(Errors.of(
                        ErrorCode.NOT_FOUND,
                        spiffeId + " has no valid certificate that the registry has issued",
                        "Check the SPIFFE id. If another CA issued the certificate, revoke its role bindings"
                                + " instead."));
    }

    private static Decision<Revocation> revokeBatch(
            CommandContext context, String batchId, @Nullable Revocation existingRevocation) {
        // A renewal-only revocation merely forbids renewals, so it is replaced below by a full one.
        if (existingRevocation != null && !existingRevocation.getRenewalOnly()) {
            return Decision.put(existingRevocation);
        }
        boolean batchExists = existingRevocation != null
                || IndexScans.count(context.view(), CertificateKind.byBatchPrefix(batchId)) > 0
                || IndexScans.count(context.view(), JoinTokenKind.byBatchPrefix(batchId)) > 0;
        return batchExists
                ? Decision.put(Revocations.newBatchRevocation(context, batchId).build())
                : Decision.refuse(Errors.of(
                        ErrorCode.NOT_FOUND,
                        "batch " + batchId + " has neither join tokens nor certificates",
                        "Check the batch id in the list of join tokens or certificates."));
    }

    private static long revokeTokens(CommandContext context, String batchId) {
        long revokedCount = 0;
        for (String id : IndexScans.names(context.view(), JoinTokenKind.byBatchPrefix(batchId))) {
            JoinToken token = JOIN_TOKEN.get(context.view(), JOIN_TOKEN.ref(id));
            if (token != null && !token.hasRevokedAt()) {
                context.change(JOIN_TOKEN.ref(id), token, JoinTokenHandlers.markRevoked(context, token));
                revokedCount++;
            }
        }
        return revokedCount;
    }
}
