package io.meshkit.testkit.spring;

import io.meshkit.client.MeshKitClient;
import io.meshkit.testkit.TestRegistry;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Adds the {@link TestRegistry} as a bean to the context of an {@link AutoConfigureTestRegistry} test. It also replaces
 * the application's own {@code MeshKitClient} beans, and fails if a client would still call another registry.
 */
final class RegistryBeans implements ApplicationContextInitializer<GenericApplicationContext>, BeanPostProcessor {
    private static final String REGISTRY_BEAN = "meshKitTestRegistry";
    private static final String STARTER = "io.meshkit.spring.MeshKitAutoConfiguration";

    private final TestRegistry registry;

    RegistryBeans(TestRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void initialize(GenericApplicationContext context) {
        RegistryProperties.clearDeploymentSettings(context.getEnvironment());
        DefaultListableBeanFactory beans = context.getDefaultListableBeanFactory();
        beans.registerSingleton(REGISTRY_BEAN, registry);
        // The registry is registered before all other beans, so it is closed after every bean that calls it.
        beans.registerDisposableBean(REGISTRY_BEAN, registry::close);
        beans.addBeanPostProcessor(this);
        context.addBeanFactoryPostProcessor(_ -> provideClients(context));
    }

    private void provideClients(GenericApplicationContext context) {
        DefaultListableBeanFactory beans = context.getDefaultListableBeanFactory();
        String[] names = beans.getBeanNamesForType(MeshKitClient.class, true, false);
        // A slice test has no auto-configured client.
        if (names.length == 0 && context.getEnvironment().getProperty("meshkit.enabled", Boolean.class, true)) {
            context.registerBean("meshKitClient", MeshKitClient.class, registry::newClient);
        }
        for (String name : names) {
            // Replace the application's own clients. Skip the starter's client, and subclasses, which are the test's
            // fakes.
            if (MeshKitClient.class.equals(beans.getType(name, false))
                    && beans.containsBeanDefinition(name)
                    && beans.getBeanDefinition(name) instanceof AbstractBeanDefinition definition
                    && !STARTER.equals(definition.getFactoryBeanName())) {
                definition.setInstanceSupplier(registry::newClient);
            }
        }
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof MeshKitClient client
                && bean.getClass().equals(MeshKitClient.class)
                && !registry.context().endpoints().containsAll(client.endpoints())) {
            String problem =
                    "The client " + name + " has endpoints other than the test registry's: " + client.endpoints()
                            + ". Disable the MeshKitClientCustomizer that adds these endpoints, for example with @Profile.";
            client.close();
            throw new IllegalStateException(problem);
        }
        return bean;
    }
}
