package io.meshkit.spring;

import io.meshkit.spring.internal.switches.MeshKitEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Conditional;

/**
 * Fails the startup if discovery is enabled but Spring Cloud is missing. Otherwise the application would silently not
 * register.
 */
@AutoConfiguration
@Conditional(MeshKitEnabled.class)
@ConditionalOnProperty("meshkit.discovery.enabled")
@ConditionalOnMissingClass("org.springframework.cloud.client.discovery.DiscoveryClient")
class MissingSpringCloudAutoConfiguration {
    MissingSpringCloudAutoConfiguration() {
        throw new MeshKitSettingException(
                "meshkit.discovery.enabled is true, but Spring Cloud is not on the class path.",
                "Add the dependency org.springframework.cloud:spring-cloud-starter-loadbalancer.",
                null);
    }
}
