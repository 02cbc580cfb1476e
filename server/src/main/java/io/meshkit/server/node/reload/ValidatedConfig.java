package io.meshkit.server.node.reload;

import io.meshkit.server.api.policy.HostPolicy;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigLoader;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.ResolvedSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import java.time.Instant;

/**
 * A server configuration that has passed start-up validation, including that of the transport policy (the transports
 * and encodings that clients may use).
 *
 * @param values the settings as text, with their origins
 * @param config the same settings, typed
 */
public record ValidatedConfig(ResolvedSettings values, ServerConfig config) {
    /**
     * Loads and validates the sources.
     *
     * @throws ConfigException with all problems of the first step that fails
     */
    public static ValidatedConfig from(ConfigSources sources, Instant now) throws ConfigException {
        return of(ConfigLoader.load(sources), now);
    }

    static ValidatedConfig of(ResolvedSettings values, Instant now) throws ConfigException {
        ServerConfig config = ServerConfig.of(values);
        HostPolicy.requireValid(config, now);
        return new ValidatedConfig(values, config);
    }
}
