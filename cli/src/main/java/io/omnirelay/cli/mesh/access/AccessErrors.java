package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The errors of the {@code mesh access} commands. */
final class AccessErrors {
    private AccessErrors() {}

    static RegistryException accessKindMissing() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--as is missing",
                "Specify the kind of access with --as (operator, reader, ci, auditor, worker or service), or grant only locks with --lock.");
    }

    static RegistryException auditorWithLock() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--lock cannot be used with --as auditor",
                "To let the team see who holds a lock, use --as reader.");
    }

    static RegistryException configPatternWithoutPrefix() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--config needs the start of a name before the *, such as 'shop*'",
                "For all documents, use: omnirelay mesh access grant NAME --as reader --context-out DIR --config '*'");
    }

    static RegistryException rolesWithoutApplication() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--role and --calls require --as service or --as worker",
                "Remove these options, or change --as.");
    }

    static RegistryException workerWithoutNamespace() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--as worker needs --namespace",
                "Specify the namespace whose shards the worker owns.");
    }

    static RegistryException serviceWithoutRole() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--as service needs --role",
                "Specify the peer role in which the service registers.");
    }

    static RegistryException serviceWithNamespace() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--namespace cannot be used with --as service",
                "For a service that owns shards, use --as worker with --role and --namespace.");
    }

    static RegistryException applicationWithCluster() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--cluster cannot be used with --as service or --as worker",
                "To limit access to a cluster, use:"
                        + " omnirelay mesh access bindings create --principal NAME --role ROLE --cluster ID");
    }

    static RegistryException contextNotWritable(Path directory, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write to " + directory + ": " + FileErrors.reason(cause),
                "Specify a writable directory with --context-out.",
                cause);
    }

    static RegistryException roleWithoutPermissions(String role) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "role " + role + " has no permissions",
                "Specify at least one --permission, or a --file with permissions.");
    }

    static RegistryException accessDirectoryMissing(Path accessFile) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the directory of " + accessFile + " does not exist",
                "Specify the file set as access.file in the node's server.yaml.");
    }

    static RegistryException restoreNotAccepted(Path requestFile, Duration wait) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot restore access: the leader did not accept the request in " + requestFile + " within "
                        + wait.toSeconds() + " s",
                "Run this on the leader's machine, or on each machine in turn. If a node rejected the file, its"
                        + " log says why.");
    }

    static RegistryException restoreRequestNotWritable(Path requestFile, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write " + requestFile + ": " + FileErrors.reason(cause),
                "Run the command as the user who runs the node, or as root.",
                cause);
    }

    static RegistryException unknownPrincipal(String principal) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "the principal " + principal + " has no bindings, tokens or certificates",
                "Check the name, which for a workload is its full SPIFFE id (spiffe://...). To block it anyway, such as a person who has only the rights of a group, add --force.");
    }

    static RegistryException hasOtherRights(String principal, List<String> bindings) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "nothing was granted, because the new token would also have the earlier bindings of " + principal + ": "
                        + String.join(", ", bindings),
                "Add --replace to revoke them, or --add to keep them.");
    }

    static RegistryException holdsAnotherCredential(Path directory, String principal) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                directory + " holds a credential other than that of " + principal + " for this quorum",
                "Specify a new directory with --context-out.");
    }

    static RegistryException grantLiftsBlock(String principal) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "nothing was granted, because " + principal
                        + " is blocked, and would also get back the rights of its groups",
                "If that is intended, add --add.");
    }
}
