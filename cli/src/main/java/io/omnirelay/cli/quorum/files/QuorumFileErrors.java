package io.omnirelay.cli.quorum.files;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The errors about a quorum's directory, keys and ports. */
final class QuorumFileErrors {
    private static final String TRUST_HINT =
            "Set --trust to the tls/ca.pem that quorum init or quorum up created for the other quorum.";

    private QuorumFileErrors() {}

    // Directories

    static RegistryException directoryNotEmpty(Path directory) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                directory + " is not empty and does not hold a quorum",
                "Specify an empty or new directory with --data.");
    }

    static RegistryException directoryLocked(Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "another command is starting or restarting nodes in " + layout.directory(),
                "Wait for it to finish.");
    }

    static RegistryException foreignConfig(Path config) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                config + " already exists, and was not created by quorum join",
                "Specify another directory with --data.");
    }

    static RegistryException unsafeKeyDirectory(Path directory) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                directory + (Files.isSymbolicLink(directory) ? " is a symbolic link" : " belongs to another user")
                        + ", so the member's key cannot be stored there",
                "Move it aside, or specify another directory with --data.");
    }

    // Certificates

    static RegistryException noAdminCertificate() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot renew the administrator's certificate: this context has no certificate issued by"
                        + " the quorum's client CA",
                "Set --data to the directory that quorum init or quorum up created.");
    }

    static RegistryException clientCaKeyMissing(Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot renew the administrator's certificate: the CA key " + layout.tls("ca.key") + " does not exist",
                "Set --data to the directory that quorum init or quorum up created."
                        + " If the key is lost, run: omnirelay quorum ca rotate client");
    }

    static RegistryException trustFileUnreadable(Path file, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST, file + " cannot be read: " + FileErrors.reason(cause), TRUST_HINT, cause);
    }

    static RegistryException notQuorumTrustFile(Path file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " does not begin with a quorum's client CA and member CA",
                TRUST_HINT);
    }

    // Recovery

    static RegistryException invalidRecoverySource(Path sourcePath, Layout layout) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                sourcePath + " is neither a member's data directory nor a directory of backups",
                "Specify a data directory or a backup with --from, for example: " + layout.directory()
                        + "/node-1/data");
    }

    static RegistryException backupOfAnotherCluster(RestorePoint point, Layout layout, String clusterId) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the backup is from another quorum: it belongs to quorum " + point.clusterId()
                        + ", but " + layout.directory()
                        + " belongs to quorum " + clusterId,
                "Set --data to the directory of the quorum that was backed up."
                        + " To load the backup into a different quorum, use: omnirelay mesh backup restore DIR");
    }

    static RegistryException keysOutOfDate(Layout layout, List<QuorumAuthority> kinds, List<String> requiredKeys) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the keys in " + layout.tls() + " are out of date: " + String.join("; ", requiredKeys),
                "Use the directory in which omnirelay quorum ca rotate was last run, or a later copy of"
                        + " it."
                        + (kinds.stream().anyMatch(QuorumAuthority::isOnNodes)
                                ? " The members have the keys of the workload CA and the member CA too:"
                                        + " copy their tls/issuing-*.key to " + layout.tls() + "."
                                : "")
                        + " If a key is lost and the quorum is still running, rotate that CA."
                        + " If the quorum is lost too, create a new quorum and run: omnirelay mesh backup restore DIR");
    }

    // Ports

    static RegistryException portOutOfRange(int port, int max) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "a node would need port " + port + ", but the highest port is " + max,
                "Choose a lower --base-port.");
    }

    static RegistryException portsInUse(List<String> ports) {
        return new RegistryException(ErrorDetail.newBuilder()
                .setCode(Ports.IN_USE)
                .setMessage("port " + String.join(", port ", ports) + (ports.size() == 1 ? " is" : " are")
                        + " in use by another program")
                .setHint("Stop that program, or create a quorum on other ports:"
                        + " omnirelay quorum up --base-port N --data DIR")
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build());
    }
}
