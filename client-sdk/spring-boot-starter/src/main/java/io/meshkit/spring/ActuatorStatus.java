package io.meshkit.spring;

import io.meshkit.spring.internal.switches.MeshKitEnabled;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * The overall status of the actuator's health endpoint, whose classes differ between Spring Boot 3 and 4.
 *
 * @param code returns the status, such as {@code UP}; empty if the endpoint is disabled
 */
record ActuatorStatus(Supplier<Optional<String>> code) {
    boolean isUp() {
        return code.get().filter(Set.of("DOWN", "OUT_OF_SERVICE")::contains).isEmpty();
    }

    @AutoConfiguration
    @Conditional(MeshKitEnabled.class)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthEndpoint.class)
    static class Boot3 {
        @Bean
        ActuatorStatus meshKitActuatorStatus(
                ObjectProvider<org.springframework.boot.actuate.health.HealthEndpoint> endpoints) {
            return new ActuatorStatus(() -> endpoints.stream()
                    .findFirst()
                    .map(endpoint -> endpoint.health().getStatus().getCode()));
        }
    }

    @AutoConfiguration
    @Conditional(MeshKitEnabled.class)
    @ConditionalOnClass(org.springframework.boot.health.actuate.endpoint.HealthEndpoint.class)
    static class Boot4 {
        @Bean
        ActuatorStatus meshKitActuatorStatus(
                ObjectProvider<org.springframework.boot.health.actuate.endpoint.HealthEndpoint> endpoints) {
            return new ActuatorStatus(() -> endpoints.stream()
                    .findFirst()
                    .map(endpoint -> endpoint.health().getStatus().getCode()));
        }
    }
}
