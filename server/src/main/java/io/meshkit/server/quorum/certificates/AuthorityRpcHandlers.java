package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.GetServerTrustRequest;
import io.meshkit.v1.GetServerTrustResponse;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NoteReloadRequest;
import io.meshkit.v1.RotateAuthorityRequest;
import io.meshkit.v1.RotateAuthorityResponse;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Handles the RPCs that list the quorum's certificate authorities (CAs), return the CAs that clients should trust, and
 * perform one step of a {@link CaRotation}. A rotation replaces a CA in three steps: trust the new CA, issue
 * certificates with it, and retire the old one. Any node can serve these RPCs. Thread-safe; handlers may block.
 */
public record AuthorityRpcHandlers(
        ServerConfig config, Authorities authorities, LeaderProposals proposals, InstantSource clock) {
    private static final int REASON_BYTES_MAX = 256;
    /** The minimum remaining validity of a new CA. The quorum stops working when its CA expires. */
    private static final Duration VALIDITY_MIN = Duration.ofDays(30);

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(
                ListAuthoritiesRequest.class,
                (_, _, _) -> ListAuthoritiesResponse.newBuilder()
                        .setQuorumId(config.clusterId().toString())
                        .addAllMembers(authorities.reports(Authorities.ReportMode.CURRENT))
                        .addAllRecorded(authorities.recordedCas())
                        .build());
        rpcs.on(
                GetServerTrustRequest.class,
                (_, _, _) -> GetServerTrustResponse.newBuilder()
                        .setServerTrust(
                                new TrustFile(config.bootstrap().serverTrust(), "bootstrap.server-trust").anchorPem())
                        .build());
        rpcs.on(
                RotateAuthorityRequest.class,
                (request, principal, deadline) -> rotate(request, principal.name(), deadline));
    }

    private RotateAuthorityResponse rotate(RotateAuthorityRequest request, String principal, Deadline deadline) {
        CaKind kind = CaKind.of(request.getKind());
        X509Certificate newCa = LocalAuthorities.parse(request.getCertificate());
        if (request.getReasonBytes().size() > REASON_BYTES_MAX) {
            throw RegistryException.invalidField(
                    "reason",
                    "the reason has " + request.getReasonBytes().size() + " bytes, but the limit is "
                            + REASON_BYTES_MAX,
                    "Shorten the reason.");
        }
        String reason = request.getReason().isEmpty() ? "" : ": " + request.getReason();
        CaRotation rotation = new CaRotation(
                config,
                authorities,
                kind,
                newCa,
                step -> auditStep(principal, "CA rotation: " + step + reason, deadline),
                deadline);
        requireValid(newCa);

        RotateAuthorityResponse.Builder response = RotateAuthorityResponse.newBuilder();
        try {
            switch (request.getStep()) {
                case STEP_TRUST -> rotation.trust();
                case STEP_ISSUE -> rotation.issue(request.getPrivateKey());
                case STEP_RETIRE -> response.addAllWaitingFor(rotation.retire());
                case STEP_UNSPECIFIED, UNRECOGNIZED ->
                    throw RegistryException.invalidField(
                            "step",
                            "the rotation step is missing or unknown",
                            "Use STEP_TRUST, STEP_ISSUE or STEP_RETIRE, in that order.");
            }
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    config.node() + " cannot update its CA files: " + FileErrors.describe(e),
                    "Check that the files contain PEM certificates and that the node can write to their directory, then"
                            + " repeat the command.",
                    e);
        }
        return response.build();
    }

    private void requireValid(X509Certificate newCa) {
        Instant now = clock.instant();
        if (newCa.getNotBefore().toInstant().isAfter(now)
                || newCa.getNotAfter().toInstant().isBefore(now.plus(VALIDITY_MIN))) {
            throw RegistryException.invalidField(
                    "certificate",
                    "the new CA must be valid now (" + now + ") and for at least " + VALIDITY_MIN.toDays()
                            + " more days",
                    "Check the clocks of this node and of the machine that created the CA. If both are correct, create"
                            + " a CA that is valid for longer.");
        }
    }

    /**
     * Records a rotation step in the audit history. It changes TLS files, so it is recorded like a configuration
     * reload.
     */
    private void auditStep(String principal, String description, Deadline deadline) {
        Command command = Commands.withRequestId(
                Commands.wrapAsSystem(
                        NoteReloadRequest.newBuilder()
                                .setOptions(MutationOptions.newBuilder().setReason(description))
                                .build(),
                        principal),
                RequestIds.next("rotation"));
        CommandOutcome outcome = proposals.submit(command, deadline);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
    }
}
