package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Auto-configures the {@link MeshKitClient} from the {@code meshkit.*} properties, and the application's registration
 * as a peer. If the application defines its own client bean, that one is used instead.
 */
@AutoConfiguration
@Conditional(MeshKitEnabled.class)
@EnableConfigurationProperties(MeshKitProperties.class)
public class MeshKitAutoConfiguration {

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    MeshKitClient meshKitClient(
            MeshKitProperties properties,
            Environment environment,
            ObjectProvider<MeshKitClientCustomizer> customizers) {
        MeshKitClient client = ClientFactory.create(
                TestRegistryOverride.apply(properties, Binder.get(environment)), customizers.orderedStream());
        // Start renewing the bearer token now, because it could expire before the application's first call.
        client.credential().checkNow();
        return client;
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
                MeshKitRegistration.NO_SHUTDOWN_DELAY);
    }
}
