package io.omnirelay.cli.mesh.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;

/** The errors of the {@code mesh services} commands. */
final class ServiceErrors {
    private ServiceErrors() {}

    static RegistryException restrictionMissing() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the command does not specify which peers belong to the service",
                "Specify --role, --selector, --cluster or --any-role.");
    }

    static RegistryException sdsDirectoryWithoutEnvoy() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, "--sds-directory applies only to envoy", "Omit --sds-directory.");
    }

    static RegistryException nodeJsNotSupported() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the xDS client of Node.js cannot connect to the registry, because it does not support a"
                        + " custom CA",
                "Use DNS, the ResolveService RPC, or a local proxy instead; see docs/guides/discovery-recipes.md");
    }

    static RegistryException certificateMissing(String clientType) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                clientType + " needs a certificate and a CA, but the selected client.yaml does not have both",
                "Get them with omnirelay mesh bootstrap join --server HOST:PORT --token-file FILE --out DIR,"
                        + " then pass that directory to --context.");
    }

    static RegistryException sdsDirectoryNotWritable(Path directory, IOException error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write Envoy's SDS files to " + directory + ": " + FileErrors.reason(error),
                "Specify a writable directory with --sds-directory.");
    }
}
