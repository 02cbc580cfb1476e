package io.meshkit.server.quorum.certificates;

import io.meshkit.api.PossessionProof;
import io.meshkit.v1.JoinRequest;
import io.omnirelay.pki.SigningRequest;
import java.util.HexFormat;
import java.util.Map;

/**
 * Verifies the attestation that a workload sends when it exchanges a join token for a certificate. It is a signature
 * which proves that the caller holds the requested certificate's private key, and that the request was made for this
 * quorum and this token. The facts that it returns are the workload's own unverified claims.
 */
public final class PossessionAttestor {
    private final String quorumId;

    public PossessionAttestor(String quorumId) {
        this.quorumId = quorumId;
    }

    /**
     * Verifies the request's attestation, and returns its facts.
     *
     * @param tokenId the id of the authenticated join token
     * @throws io.meshkit.api.RegistryException if the proof is invalid
     */
    public Map<String, String> attest(JoinRequest request, SigningRequest signingRequest, String tokenId) {
        byte[] message = PossessionProof.ofJoin(
                quorumId, tokenId, request.getSpiffeId(), HexFormat.of().formatHex(signingRequest.publicKeySha256()));
        if (!signingRequest.signed(
                message, request.getAttestation().getSignature().toByteArray())) {
            throw BootstrapErrors.invalidProof("attestation.signature", "token");
        }
        return request.getAttestation().getFactsMap();
    }
}
