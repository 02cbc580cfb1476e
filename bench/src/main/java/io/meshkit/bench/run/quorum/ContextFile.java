package io.meshkit.bench.run.quorum;

import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.StateLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@code client.yaml} with the endpoints and credentials of the registry nodes to benchmark. Like the rest of
 * the command line, it tries the {@code --context} option, then {@code OMNIRELAY_CONTEXT}, then the nodes that were
 * last started on this machine.
 */
final class ContextFile {
    private ContextFile() {}

    /**
     * Returns the path of the file.
     *
     * @param optionValue the value of {@code --context}, or null
     * @throws RegistryException INVALID_REQUEST if no file is found
     */
    static Path find(@Nullable Path optionValue, Map<String, String> environment) {
        if (optionValue != null) {
            return resolveFile(optionValue);
        }
        String contextVariable = environment.get("OMNIRELAY_CONTEXT");
        if (contextVariable != null) {
            if (contextVariable.isBlank()) {
                throw RegistryException.invalid(
                        "the environment variable OMNIRELAY_CONTEXT is empty", "Set it to a path, or unset it.");
            }
            return resolveFile(Path.of(contextVariable));
        }
        Path stateDirectory = StateLocation.find(environment);
        try {
            // The file named "context" holds the path of the client.yaml of the nodes that were started last.
            return resolveFile(
                    Path.of(Files.readString(stateDirectory.resolve("context")).strip()));
        } catch (IOException e) {
            Path defaultFile = stateDirectory.resolve("quorum").resolve("client.yaml");
            if (Files.exists(defaultFile)) {
                return defaultFile;
            }
            throw RegistryException.invalid(
                    "no quorum is configured",
                    "Start one with `omnirelay quorum up`, or specify one with --context or OMNIRELAY_CONTEXT.");
        }
    }

    private static Path resolveFile(Path path) {
        return (Files.isDirectory(path) ? path.resolve("client.yaml") : path)
                .toAbsolutePath()
                .normalize();
    }
}
