package io.omnirelay.cli.mesh.access;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Binding;
import io.omnirelay.cli.common.Texts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that limit a role binding to certain namespaces, clusters, config documents or locks. */
final class BindingScope {
    @Option(
            names = "--namespace",
            paramLabel = "NAMESPACE",
            split = ",",
            description = "Limit to shards in this namespace. Repeatable.")
    @Nullable
    List<String> namespaces;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            split = ",",
            description = "Limit to this cluster and its peers. Repeatable.")
    @Nullable
    List<String> clusters;

    @Option(
            names = "--config",
            paramLabel = "NAME",
            split = ",",
            description = "Limit to this config document; a trailing * matches any suffix. Repeatable.")
    @Nullable
    List<String> configs;

    @Option(
            names = "--lock",
            paramLabel = "NAME",
            split = ",",
            description = "Limit to this lock or leadership scope; a trailing * matches any suffix. Repeatable.")
    @Nullable
    List<String> locks;

    boolean hasAllConfigs() {
        return configs != null && configs.contains("*");
    }

    static RegistryException configPatternWithoutPrefix() {
        return RegistryException.invalid(
                "--config needs the start of a name before the *, such as 'shop*'",
                "For all documents, use: omnirelay mesh access grant NAME --as reader --context-out DIR --config '*'");
    }

    void applyTo(Binding.Builder binding) {
        Texts.replace(binding, "namespaces", namespaces);
        Texts.replace(binding, "clusters", clusters);
        Texts.replace(binding, "configs", configs);
        Texts.replace(binding, "locks", locks);
    }
}
