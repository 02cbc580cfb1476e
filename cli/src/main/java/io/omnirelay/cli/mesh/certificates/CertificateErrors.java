package io.omnirelay.cli.mesh.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;

/** The errors of the {@code mesh bootstrap} commands. */
final class CertificateErrors {
    private CertificateErrors() {}

    static RegistryException memberWithWorkloadOptions() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--member cannot be used with --role, --peer or --spiffe-id",
                "Specify --member for a quorum member, or the other options for a workload.");
    }

    static RegistryException joinTokenMissing(String variable) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "no join token was given",
                "Specify a file with --token-file (- for standard input), or set " + variable + ".");
    }

    static RegistryException unreadableTokenFile(String file, IOException error) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--token-file: " + file + " cannot be read: " + FileErrors.reason(error),
                "Specify a readable file, or - for standard input.");
    }

    static RegistryException outputDirectoryNotEmpty(Path outputDirectory) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                outputDirectory + " is not empty",
                "Specify an empty or new directory with --out. The token was not used.");
    }

    static RegistryException outputDirectoryNotWritable(Path outputDirectory, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write to " + outputDirectory + ": " + FileErrors.reason(cause),
                "Specify a writable directory with --out. The token was not used.",
                cause);
    }

    static RegistryException invalidTokenSelection() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "exactly one of ID and --batch is required",
                "Specify either a token's id or --batch. To list the tokens, run: omnirelay mesh bootstrap"
                        + " tokens");
    }

    static RegistryException invalidCertificateSelection() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "exactly one of a serial number, --spiffe-id and --batch is required",
                "To list the certificates, run: omnirelay mesh bootstrap certificates");
    }
}
