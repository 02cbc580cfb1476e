package io.meshkit.server.quorum.certificates;

import io.meshkit.v1.JoinRequest;
import io.omnirelay.pki.SigningRequest;
import java.util.Map;

/**
 * Verifies the attestation that a workload sends when it exchanges a join token for a certificate, such as a proof that
 * it holds the private key. Implementations are registered explicitly at start-up. They must be thread-safe and must
 * not block.
 */
@FunctionalInterface
public interface Attestor {
    /**
     * Verifies the request's attestation.
     *
     * @param tokenId the id of the authenticated join token
     * @return the facts about the workload that the attestation proves
     * @throws io.meshkit.api.RegistryException if the proof is invalid
     */
    Map<String, String> attest(JoinRequest request, SigningRequest signingRequest, String tokenId);
}
