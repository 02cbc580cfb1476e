package io.omnirelay.cli.console;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The errors that keep {@code omnirelay console} from starting. */
final class ConsoleErrors {
    private ConsoleErrors() {}

    static RegistryException invalidPort(int port) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, "--port is not a valid port: " + port, "Specify 1 to 65535.");
    }

    static RegistryException cannotListen(int port, IOException cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "failed to listen on 127.0.0.1:" + port + ": " + FileErrors.reason(cause),
                "Specify a free port, or omit --port.",
                cause);
    }

    static RegistryException noHttpsEndpoint(@Nullable String nodeId) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "client.yaml has no endpoint with an HTTPS port" + (nodeId == null ? "" : " for node " + nodeId),
                nodeId == null
                        ? "Add httpsPort to the endpoints of client.yaml."
                        : "Check that --node matches an endpoint in client.yaml, and that the endpoint has httpsPort.");
    }

    static RegistryException unusableCertificates(Exception cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "failed to load the context's TLS files: "
                        + (cause instanceof IOException ioError ? FileErrors.describe(ioError) : cause.getMessage()),
                "Check ca, certificate and key in client.yaml.",
                cause);
    }
}
