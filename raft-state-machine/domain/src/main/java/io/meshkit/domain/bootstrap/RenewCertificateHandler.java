package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.WorkloadCertificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Handles RenewCertificate, which records a new certificate for a workload or quorum member that authenticates with its
 * current one. The node that received the request has already verified the caller's possession of the new key.
 *
 * <p>A certificate may be renewed more than once, because a lost response must not cost a workload its identity. The
 * number of valid certificates per identity is limited. The first certificate comes from a join token, a secret whose
 * limits also apply to renewals; only the members that founded the quorum have none.
 */
public final class RenewCertificateHandler extends AbstractCommandHandler<RenewCertificateRequest> {
    public RenewCertificateHandler() {
        super(RenewCertificateRequest.getDefaultInstance(), JoinResponse.getDefaultInstance());
    }

    /** Drops the serial number, which differs in each attempt, so that a retry matches the first attempt. */
    @Override
    public RenewCertificateRequest withoutPerAttemptFields(RenewCertificateRequest request) {
        return request.toBuilder().clearSerial().build();
    }

    @Override
    public void check(RenewCertificateRequest request, Check check) {
        Certificates.checkGeneratedFields(request.getSerial(), request.getPublicKeySha256(), check);
        if (request.hasLifetime()) {
            CertificateLifetime.check(request.getLifetime(), check);
        }
        if (request.hasFirstCertificate()) {
            MemberIdentities.checkInitialCertificate(request.getFirstCertificate(), check);
        }
        MemberIdentities.checkAddedHosts(request.getAddedHostsList(), check);
    }

    @Override
    public HandlerReply decide(CommandContext context, RenewCertificateRequest request) {
        WorkloadCertificate currentCertificate = presentedCertificate(context, request);
        if (currentCertificate == null || !currentCertificate.getSpiffeId().equals(context.principal())) {
            return new HandlerReply.Rejected(Errors.of(
                    ErrorCode.FORBIDDEN,
                    context.principal() + " did not authenticate with a certificate that the registry has issued",
                    "Present the certificate to renew as the TLS client certificate, without a bearer token, or"
                            + " get a new one with a join token."));
        }
        CertificateLifetime lifetime = new CertificateLifetime(
                request.hasLifetime() ? request.getLifetime() : null,
                Certificates.lifetimeMaxMs(currentCertificate),
                "the certificate's join token allowed",
                // A founding member has no join token, and is exempt from issuing policies (the administrator's limits
                // on certificates), because a policy that blocked its renewal could disable the quorum.
                currentCertificate.getTokenId().isEmpty()
                        ? IssuingLimits.NONE
                        : IssuingLimits.forIdentity(
                                context,
                                currentCertificate.getSpiffeId(),
                                currentCertificate.getRole(),
                                currentCertificate.getClusterId(),
                                currentCertificate.getEnvironment()));
        // The serial number embeds an HMAC, so that a quorum recovered from a backup that predates this renewal can
        // still recognize the certificate.
        String serial = LostRenewals.renewalSerial(
                context.view(), request.getSerial(), currentCertificate, request.getPublicKeySha256());
        ErrorDetail error = checkRenewable(context, currentCertificate);
        if (error == null) {
            error = lifetime.checkAllowed();
        }
        if (error == null) {
            error = Certificates.checkIssuable(context, serial, currentCertificate.getSpiffeId());
        }
        return error == null
                ? renew(context, request, serial, currentCertificate, lifetime)
                : new HandlerReply.Rejected(error);
    }

    /**
     * Returns the record of the caller's certificate, or null. A founding member's initial certificate has no record,
     * so the description in the request is used.
     */
    private static @Nullable WorkloadCertificate presentedCertificate(
            CommandContext context, RenewCertificateRequest request) {
        Credential credential = context.caller().credential();
        if (!credential.getMethod().equals(Caller.MTLS_METHOD)) {
            return null;
        }
        WorkloadCertificate storedCertificate = CERTIFICATE.get(context.view(), CERTIFICATE.ref(credential.getId()));
        WorkloadCertificate initialCertificate = request.getFirstCertificate();
        return storedCertificate == null && initialCertificate.getSerial().equals(credential.getId())
                ? initialCertificate.toBuilder().setRole(MemberIdentities.ROLE).build()
                : storedCertificate;
    }

    /** Returns an error if the certificate cannot be renewed at all, otherwise null. */
    private static @Nullable ErrorDetail checkRenewable(
            CommandContext context, WorkloadCertificate currentCertificate) {
        if (REVOCATION.findRevocation(context.view(), currentCertificate) != null) {
            return Errors.of(
                    ErrorCode.UNAUTHENTICATED,
                    "certificate " + currentCertificate.getSerial() + " was revoked",
                    "Get a new certificate with a join token.");
        }
        if (Times.unixMs(currentCertificate.getExpiresAt()) <= context.timeMs()) {
            return Errors.of(
                    ErrorCode.UNAUTHENTICATED,
                    "certificate " + currentCertificate.getSerial() + " has expired; it was valid until "
                            + Instant.ofEpochMilli(Times.unixMs(currentCertificate.getExpiresAt())),
                    "Get a new certificate with a join token, and renew it before it expires.");
        }
        ErrorDetail removedError = currentCertificate.hasMember()
                ? MemberIdentities.checkNotRemoved(context, currentCertificate.getMember())
                : null;
        if (removedError != null) {
            return removedError;
        }
        // A batch is a group of join tokens. Revoking it blocks the renewal of all certificates issued for them.
        return Revocations.isBatchRevoked(context, currentCertificate.getBatchId())
                ? Errors.of(
                        ErrorCode.FORBIDDEN,
                        "certificate " + currentCertificate.getSerial()
                                + " cannot be renewed, because its join token batch " + currentCertificate.getBatchId()
                                + " was revoked",
                        "Request a join token from another batch.")
                : null;
    }

    private static HandlerReply renew(
            CommandContext context,
            RenewCertificateRequest request,
            String serial,
            WorkloadCertificate currentCertificate,
            CertificateLifetime lifetime) {
        WorkloadCertificate.Builder renewedCertificate = currentCertificate.toBuilder()
                .setSerial(serial)
                .setMeta(RecordMeta.newBuilder()
                        .putAllLabels(currentCertificate.getMeta().getLabelsMap()))
                .setPublicKeySha256(request.getPublicKeySha256())
                .setIssuedAt(context.time())
                .setExpiresAt(Certificates.expiryTimestamp(
                        context.timeMs() + lifetime.effectiveMs(Certificates.lifetimeMs(currentCertificate))))
                .setRenewedFrom(currentCertificate.getSerial())
                .clearOriginalExpiresAt()
                .clearIssuedByQuorum();
        // If certificates may be replicated to other regions, record when the holder first joined.
        if (context.mayShareCredentials()) {
            renewedCertificate.setJoinedAt(ReplicatedCertificates.joinedAt(currentCertificate));
        }
        for (String host : request.getAddedHostsList()) {
            if (renewedCertificate.hasMember()
                    && !renewedCertificate.getMember().getHostsList().contains(host)) {
                renewedCertificate.getMemberBuilder().addHosts(host);
            }
        }
        return Certificates.issue(context, renewedCertificate.build());
    }
}
