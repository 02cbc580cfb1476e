package io.meshkit.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Stops an application that asks for discovery and lacks Spring Cloud, because it would silently not register. */
@AutoConfiguration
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
