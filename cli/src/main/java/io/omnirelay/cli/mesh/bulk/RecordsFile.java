package io.omnirelay.cli.mesh.bulk;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.file.RecordKind;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.output.Streams;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file of a command, given as an argument or by the option that kubectl has for it. */
final class RecordsFile {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "YAML or JSON file of kind Mesh, or Consul services in JSON; - for standard input.")
    @Nullable
    String argument;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            description = "Same as the FILE argument.")
    @Nullable
    String option;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "KIND",
            description = "Records of these kinds only: clusters, peers, shards, config, quotas,"
                    + " rebalancePolicies, services, roles, bindings, issuingPolicies, policies.")
    @Nullable
    List<String> only;

    @Option(
            names = "--node-address",
            paramLabel = "HOST",
            description = "For Consul services without an address: that of the node that they run on.")
    String nodeAddress = "";

    Records open(Streams streams) {
        Set<RecordKind> kinds = only == null ? EnumSet.allOf(RecordKind.class) : RecordKind.ofKeys(only);
        return Records.open(name(), streams.in(), kinds, nodeAddress, streams::note);
    }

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
