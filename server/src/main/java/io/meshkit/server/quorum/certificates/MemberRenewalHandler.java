package io.meshkit.server.quorum.certificates;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.raft.NodeId;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.Credential;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RenewCertificateRequest;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;

/**
 * Handles a member's request, received on the member-to-member port, to renew its TLS certificate. It submits the
 * renewal to the Raft leader, and signs the certificate once the state machine has recorded it. Thread-safe; blocks
 * until the command is applied.
 */
public final class MemberRenewalHandler {
    private final Joins joins;
    private final LeaderProposals proposals;

    public MemberRenewalHandler(Joins joins, LeaderProposals proposals) {
        this.joins = joins;
        this.proposals = proposals;
    }

    /**
     * Renews the certificate.
     *
     * @param node the requesting member, as named by its certificate
     * @param memberCertificate that certificate, already verified
     * @throws RegistryException if the request is rejected, or this node cannot issue certificates
     */
    public JoinResponse renew(
            RenewCertificateRequest request, NodeId node, X509Certificate memberCertificate, Deadline deadline) {
        String serial = memberCertificate.getSerialNumber().toString(16);
        // Builds the form of the request that enters the Raft log. Of the member's options, only the request id is
        // kept.
        PreprocessedRequest preprocessedRequest = joins.renewMember(
                request.toBuilder()
                        .setOptions(MutationOptions.newBuilder()
                                .setRequestId(request.getOptions().getRequestId()))
                        .build(),
                node,
                memberCertificate);
        Caller caller = new Caller(
                PeerIdentity.of(memberCertificate).spiffeId().orElse(node.value()),
                Credential.newBuilder()
                        .setMethod(Caller.MTLS_METHOD)
                        .setId(serial)
                        .setExpiresAtMs(memberCertificate.getNotAfter().getTime())
                        .build());
        Command command = Commands.wrap(preprocessedRequest.request(), caller);
        RegistryStateMachine.validate(command).ifPresent(problem -> {
            throw new RegistryException(problem);
        });
        CommandOutcome outcome = proposals.submit(command, deadline);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
        try {
            // The completion step signs the certificate and adds it to the state machine's response.
            return (JoinResponse) preprocessedRequest.completion().apply(JoinResponse.parseFrom(outcome.getResponse()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the outcome of a renewal is not a renewal response", e);
        }
    }
}
