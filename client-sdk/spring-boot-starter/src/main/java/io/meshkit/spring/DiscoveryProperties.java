package io.meshkit.spring;

import io.meshkit.api.internal.Quantities;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Service discovery for Spring Cloud.
 *
 * @param enabled       Whether Spring Cloud discovers services in the registry, and the application registers while it is ready.
 * @param shutdownDelay How long the web server keeps serving after the application has left the registry.
 * @param migration     How the instances of other discovery clients are merged with those of the registry.
 */
@ConfigurationProperties("meshkit.discovery")
record DiscoveryProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("2s") Duration shutdownDelay,
        @DefaultValue Migration migration) {

    /**
     * Settings for a migration, during which another registry is used besides MeshKit.
     *
     * @param refreshInterval How often the other discovery clients are polled for the instances of a service.
     * @param leftTimeout How long an instance that has deregistered from MeshKit is ignored in the other registry's
     *     list.
     */
    record Migration(
            @DefaultValue("5s") Duration refreshInterval,
            @DefaultValue("5m") Duration leftTimeout) {
        Migration {
            if (refreshInterval.compareTo(Duration.ofMillis(100)) < 0) {
                throw new MeshKitSettingException(
                        "meshkit.discovery.migration.refresh-interval is " + Quantities.format(refreshInterval)
                                + ", which is too short.",
                        "Use 100ms or more. A number without a unit means milliseconds.",
                        null);
            }
        }
    }
}
