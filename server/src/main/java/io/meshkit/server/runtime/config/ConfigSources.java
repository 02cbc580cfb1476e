package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources of the server's configuration, in increasing order of precedence.
 *
 * @param file the YAML file, or null
 * @param environmentFile a file of {@code KEY=VALUE} lines, or null
 * @param environment the process's environment
 * @param flags the {@code --set key=value} flags; later ones override earlier ones
 */
public record ConfigSources(
        @Nullable Path file, @Nullable Path environmentFile, Map<String, String> environment, List<String> flags) {
    public ConfigSources {
        environment = Map.copyOf(environment);
        flags = List.copyOf(flags);
    }
}
