package io.meshkit.server.bootstrap;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.pki.SigningRequest;

/**
 * Verifies a proof of possession: a signature, made with the key in a certificate request, over a message that names
 * this quorum and the join token or certificate being used. It shows that the caller holds the private key of the
 * certificate that it requests.
 */
final class Possession {
    private Possession() {}

    /**
     * Verifies the signature.
     *
     * @param message the signed bytes, built by {@link io.meshkit.api.PossessionProof}
     * @param field the request field that holds the signature
     * @param credentialType "token" or "certificate", for the error message
     * @throws RegistryException FORBIDDEN if the signature is invalid
     */
    static void require(
            SigningRequest signingRequest, byte[] message, ByteString signature, String field, String credentialType) {
        if (!signingRequest.signed(message, signature.toByteArray())) {
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.FORBIDDEN,
                            "the request is not signed by the requested key for this quorum and this " + credentialType,
                            "sign the five lines that docs/reference/api.md#proof-of-possession shows, with the key of the certificate request")
                    .setField(field)
                    .build());
        }
    }
}
