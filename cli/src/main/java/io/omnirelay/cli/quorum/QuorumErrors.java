package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The errors of the {@code omnirelay quorum} commands. */
final class QuorumErrors {

    private QuorumErrors() {}

    static RegistryException nodeOptionNotMember(@Nullable String node, List<String> members) {
        return RegistryException.invalid("--node: " + node + " is not a member of the quorum", specifyOneOf(members));
    }

    static RegistryException basePortOutOfRange(int basePort, int max) {
        return RegistryException.invalid("--base-port: " + basePort + " is out of range", "Specify 1 to " + max + ".");
    }

    static String specifyOneOf(Collection<String> choices) {
        return "Specify one of " + String.join(", ", choices) + ".";
    }
}
