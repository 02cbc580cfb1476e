package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/** The errors of {@code omnirelay context} and {@code omnirelay version}. */
final class ContextErrors {
    private ContextErrors() {}

    static RegistryException alreadyExists(String name, Path file) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "context " + name + " already exists, and refers to " + file,
                "Choose another name, or add --replace.");
    }

    static RegistryException notFound(String name) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "there is no context " + name,
                "See omnirelay context list, or add it with omnirelay context create NAME FILE.");
    }

    static RegistryException indirectEndpoints() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the context's endpoints were not replaced, because they seem to belong to a load balancer or a proxy:"
                        + " none of them is a member's address",
                "Add --force if this machine can reach the members directly.");
    }

    static RegistryException versionQueryFailed(CompletionException cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "unexpected error while querying a node's version: " + cause,
                "To check the nodes, run: omnirelay quorum status",
                cause);
    }
}
