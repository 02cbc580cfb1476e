package io.omnirelay.cli.mesh.access;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that limit a binding to some records. */
final class BindingScope {
    @Option(
            names = "--namespace",
            paramLabel = "NAMESPACE",
            split = ",",
            description = "Only shards of it. Repeatable.")
    @Nullable
    List<String> namespaces;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            split = ",",
            description = "Only this cluster and the peers that belong to it. Repeatable.")
    @Nullable
    List<String> clusters;

    @Option(
            names = "--config",
            paramLabel = "NAME",
            split = ",",
            description = "Only this config document; a * at the end stands for anything. Repeatable.")
    @Nullable
    List<String> configs;
}
