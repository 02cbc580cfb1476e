package io.omnirelay.cli.mesh.bulk;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file of a command, given as an argument or by the option that kubectl has for it. */
final class RecordsFile {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "YAML or JSON file of kind Mesh; - for standard input.")
    @Nullable
    String argument;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            description = "Same as the FILE argument.")
    @Nullable
    String option;

    /** @throws RegistryException INVALID_REQUEST unless exactly one is given */
    String name() {
        String name = argument == null ? option : argument;
        if (name == null || (argument != null && option != null)) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "exactly one file is required",
                    "For example: -f mesh.yaml, or - for standard input.");
        }
        return name;
    }
}
