package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Adds the {@code meshkit} health indicator, which checks the registry, to the actuator of Spring Boot 3. */
@AutoConfiguration(after = MeshKitAutoConfiguration.class)
@Conditional(MeshKitEnabled.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("meshkit")
@ConditionalOnBean(MeshKitRegistration.class)
class Boot3HealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "meshkitHealthIndicator")
    HealthIndicator meshkitHealthIndicator(
            MeshKitClient client, MeshKitRegistration registration, MeshKitProperties properties) {
        RegistryHealth registry = new RegistryHealth(client, registration, properties.healthDeadline());
        return new AbstractHealthIndicator("MeshKit registry health check failed") {
            @Override
            protected void doHealthCheck(Health.Builder health) {
                // These details come first, so that they are shown even if check() throws.
                health.withDetails(registry.localDetails());
                health.up().withDetails(registry.check());
                if (!registry.areTasksWorking()) {
                    health.down();
                }
            }
        };
    }
}
