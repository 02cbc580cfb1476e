package io.meshkit.testkit.spring;

import io.meshkit.api.RegistryException;
import io.meshkit.testkit.TestRegistry;
import io.meshkit.testkit.spring.AutoConfigureTestRegistry.Document;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Starts the {@link TestRegistry} for a test with {@link AutoConfigureTestRegistry}, and stores its initial config
 * documents. It is an application listener because config imports run before any context customizer. Spring Boot
 * creates one for each application, and sets the test class as the main class.
 */
final class RegistryStarter implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private static final boolean SPRING_TEST_PRESENT = ClassUtils.isPresent(
            "org.springframework.test.context.TestContextAnnotationUtils", RegistryStarter.class.getClassLoader());

    private @Nullable TestRegistry registry;

    /** Runs before the config imports, and before Spring Cloud's bootstrap context. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared && SPRING_TEST_PRESENT) {
            start(prepared);
        } else if (event instanceof ApplicationFailedEvent && registry != null) {
            // There may be no context yet that could close it.
            registry.close();
        }
    }

    private void start(ApplicationEnvironmentPreparedEvent event) {
        Class<?> testClass = event.getSpringApplication().getMainApplicationClass();
        AutoConfigureTestRegistry annotation =
                testClass == null ? null : RegistryCustomizerFactory.annotationOf(testClass);
        // Spring Cloud starts auxiliary applications with a copy of the environment, which already names a registry.
        if (annotation == null || event.getEnvironment().containsProperty(RegistryProperties.CLIENT_YAML)) {
            return;
        }
        TestRegistry newRegistry = TestRegistry.start();
        registry = newRegistry;
        for (Document document : annotation.value()) {
            try {
                newRegistry.putConfig(document.name(), document.format(), document.content());
            } catch (RegistryException e) {
                throw new IllegalArgumentException(
                        "Failed to store the config document " + document.name() + " of @AutoConfigureTestRegistry: "
                                + e.detail().getMessage(),
                        e);
            }
        }
        RegistryProperties.addTo(event.getEnvironment(), newRegistry);
        event.getSpringApplication().addInitializers(new RegistryBeans(newRegistry));
    }
}
