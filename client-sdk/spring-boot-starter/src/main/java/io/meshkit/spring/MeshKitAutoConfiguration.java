package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * The client and the application's registration. An application that has a {@link MeshKitClient} of its own keeps it, and
 * registers through it.
 */
@AutoConfiguration
@EnableConfigurationProperties(MeshKitProperties.class)
public class MeshKitAutoConfiguration {

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    MeshKitClient meshKitClient(MeshKitProperties properties, ObjectProvider<MeshKitClientCustomizer> customizers) {
        return Clients.create(properties, customizers.orderedStream());
    }

    @Bean
    @ConditionalOnMissingBean
    MeshKitRegistration meshKitRegistration(
            MeshKitClient client,
            MeshKitProperties properties,
            Environment environment,
            ObjectProvider<PeerCustomizer> customizers) {
        return new MeshKitRegistration(
                client,
                properties.registration(),
                environment,
                customizers.orderedStream().toList(),
                Duration.ZERO);
    }
}
