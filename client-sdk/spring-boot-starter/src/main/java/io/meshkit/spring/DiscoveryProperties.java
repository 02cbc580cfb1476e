package io.meshkit.spring;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Service discovery for Spring Cloud.
 *
 * @param enabled       Whether Spring Cloud discovers services in the registry, and the application registers while it is ready.
 * @param shutdownDelay How long the web server keeps serving after the application has left the registry.
 */
@ConfigurationProperties("meshkit.discovery")
record DiscoveryProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("2s") Duration shutdownDelay) {}
