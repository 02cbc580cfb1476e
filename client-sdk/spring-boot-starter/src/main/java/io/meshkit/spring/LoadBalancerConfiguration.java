package io.meshkit.spring;

import io.meshkit.client.ServiceCache;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Is part of the context that Spring Cloud LoadBalancer creates for each service, and not of the application's. */
class LoadBalancerConfiguration {

    /** It is a fallback because the application's default configuration may be registered after this one. */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    @Conditional(NoOtherConfigurationChosen.class)
    ServiceInstanceListSupplier meshKitInstanceSupplier(ServiceCache services, ConfigurableApplicationContext context) {
        ServiceInstanceListSupplierBuilder others = ServiceInstanceListSupplier.builder();
        boolean reactive = context.getBeanProvider(ReactiveDiscoveryClient.class).stream()
                .findAny()
                .isPresent();
        return new MeshKitInstanceSupplier(
                services,
                (reactive ? others.withDiscoveryClient() : others.withBlockingDiscoveryClient()).build(context));
    }

    static final class NoOtherConfigurationChosen implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(
                    context.getEnvironment(), "configurations", "default");
        }
    }
}
