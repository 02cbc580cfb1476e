package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** Creates the errors of joining, certificate renewal and CA rotation. */
final class BootstrapErrors {
    static final String CA_STATUS_HINT = "To see each member's CAs and keys, run: omnirelay quorum ca status";

    private BootstrapErrors() {}

    static RegistryException invalidProof(String field, String credentialType) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.FORBIDDEN,
                        "the proof-of-possession signature is not valid for the requested key, this quorum and this "
                                + credentialType,
                        "Use the certificate request's private key to sign the message described in"
                                + " docs/reference/api.md#proof-of-possession")
                .setField(field)
                .build());
    }

    static RegistryException cannotIssue(Issuer issuer, String message, String hint) {
        return new RegistryException(RegistryException.detail(ErrorCode.PRECONDITION_FAILED, message, hint)
                .setField(issuer.settingPrefix())
                .build());
    }
}
