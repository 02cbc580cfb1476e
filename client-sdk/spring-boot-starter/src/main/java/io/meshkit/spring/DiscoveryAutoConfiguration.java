package io.meshkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceCache;
import io.meshkit.spring.MeshKitRegistration.Blocker;
import io.meshkit.spring.internal.discovery.MergedDiscovery;
import io.meshkit.spring.internal.discovery.OtherClients;
import io.meshkit.spring.internal.switches.MeshKitEnabled;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * Auto-configures Spring Cloud's service discovery, registration and load balancing on top of the MeshKit registry. It
 * is off unless {@code meshkit.discovery.enabled} is set, so that applications that use another registry are not
 * affected. The registration beans are fallbacks, so that both registries can be used during a migration.
 */
@AutoConfiguration(
        before = MeshKitAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@Conditional(MeshKitEnabled.class)
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty("meshkit.discovery.enabled")
@EnableConfigurationProperties(DiscoveryProperties.class)
class DiscoveryAutoConfiguration {

    /** Returns the registration settings, with defaults that suit a service that is called over HTTP. */
    private static MeshKitProperties.Registration settings(Environment environment) {
        Binder binder = Binder.get(environment);
        MeshKitProperties.Registration configuredSettings =
                binder.bindOrCreate("meshkit.registration", MeshKitProperties.Registration.class);
        // Bind a map and not Spring's Ssl class, which Spring Boot 4 has only in applications with a web server.
        Bindable<?> anyProperties = Bindable.mapOf(String.class, Object.class);
        boolean tls = binder.bind("server.ssl.enabled", Boolean.class)
                .orElseGet(() -> binder.bind("server.ssl", anyProperties).isBound());
        return new MeshKitProperties.Registration(
                configuredSettings.enabled(),
                configuredSettings.id(),
                configuredSettings.role(),
                configuredSettings.address(),
                binder.bind("meshkit.registration.transport", MeshKitProperties.Transport.class)
                        .orElse(tls ? MeshKitProperties.Transport.HTTPS : MeshKitProperties.Transport.HTTP),
                configuredSettings.cluster(),
                configuredSettings.region(),
                configuredSettings.zone().isEmpty()
                        ? environment.getProperty("spring.cloud.loadbalancer.zone", "")
                        : configuredSettings.zone(),
                configuredSettings.labels(),
                configuredSettings.ttl(),
                configuredSettings.version());
    }

    @Bean
    @ConditionalOnMissingBean
    ServiceCache meshKitServiceCache(MeshKitClient client, ApplicationContext context) {
        MeshKitProperties.Registration registration = settings(context.getEnvironment());
        ServiceCache services = ServiceCache.of(client, registration.region(), registration.zone());
        // On a heartbeat event, Spring Cloud Gateway updates the routes that it derives from the service names.
        return services.onNamesChanged(names -> context.publishEvent(new HeartbeatEvent(services, names)));
    }

    @Bean
    MergedDiscovery meshKitMergedDiscovery(
            ServiceCache services, DiscoveryProperties discovery, ApplicationContext context) {
        // Merges MeshKit's instances with those of other registries, such as Eureka.
        return new MergedDiscovery(
                new ServiceLookup(services)::getAsync,
                services::namesAsync,
                new OtherClients(context),
                discovery.migration().refreshInterval(),
                discovery.migration().leftTimeout());
    }

    @Bean
    MeshKitRegistration meshKitRegistration(
            MeshKitClient client,
            DiscoveryProperties discovery,
            Environment environment,
            ObjectProvider<PeerCustomizer> customizers) {
        MeshKitRegistration registration = new MeshKitRegistration(
                client,
                settings(environment),
                environment,
                customizers.orderedStream().toList(),
                discovery.shutdownDelay());
        // A blocker is a reason not to be registered. Block the registration until the application is ready, and also
        // if Spring Cloud's automatic registration is turned off.
        registration.setBlocked(Blocker.NOT_READY, true);
        registration.setBlocked(
                Blocker.DEREGISTERED,
                !environment.getProperty(
                        "spring.cloud.service-registry.auto-registration.enabled", Boolean.class, true));
        return registration;
    }

    @Bean
    @Fallback
    ReadinessListener meshKitReadinessListener(MeshKitRegistration registration, ApplicationContext context) {
        return new ReadinessListener(registration, context);
    }

    @Bean
    @Fallback
    @ConditionalOnProperty(name = "meshkit.registration.enabled", matchIfMissing = true)
    Registration meshKitInstance(MeshKitRegistration registration) {
        return new ApplicationInstance(registration);
    }

    @Bean
    @Fallback
    ServiceRegistry<Registration> meshKitServiceRegistry(
            MeshKitClient client, MeshKitRegistration registration, Environment environment) {
        return new MeshKitServiceRegistry(
                client, registration, settings(environment).ttl());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {
        @Bean
        DiscoveryClient meshKitDiscoveryClient(MergedDiscovery discovery) {
            return new MeshKitDiscoveryClient(discovery);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {
        @Bean
        ReactiveDiscoveryClient meshKitReactiveDiscoveryClient(MergedDiscovery discovery) {
            return new MeshKitReactiveDiscoveryClient(discovery);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerClientSpecification.class)
    static class LoadBalancer {
        @Bean
        LoadBalancerClientSpecification meshKitLoadBalancerSpecification() {
            return new LoadBalancerClientSpecification(
                    "default.meshkit", new Class<?>[] {LoadBalancerConfiguration.class});
        }
    }
}
