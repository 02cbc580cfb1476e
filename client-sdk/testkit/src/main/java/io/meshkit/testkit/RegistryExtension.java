package io.meshkit.testkit;

import io.meshkit.client.MeshKitClient;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit 5 extension behind {@link RegistryTest}. It starts one {@link TestRegistry} per test run, empties it before
 * each class and test, and injects it or a client as parameters.
 */
final class RegistryExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(RegistryExtension.class);

    /** Holds the shared registry, which JUnit closes after the last test. */
    private record SharedRegistry(TestRegistry registry) implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            registry.close();
        }
    }

    /** Holds a test's client, so that its watches and leases end with the test. */
    private record ClientResource(MeshKitClient client) implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            client.close();
        }
    }

    /** Resets the registry here too, so that {@code @BeforeAll} methods see it empty. */
    @Override
    public void beforeAll(ExtensionContext context) {
        reset(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        reset(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type.equals(TestRegistry.class) || type.equals(MeshKitClient.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestRegistry registry = registry(context);
        return parameter.getParameter().getType().equals(TestRegistry.class)
                ? registry
                : stored(context, ClientResource.class, () -> new ClientResource(registry.newClient()))
                        .client();
    }

    private static void reset(ExtensionContext context) {
        TestRegistry registry = registry(context);
        // An earlier test may have ended during an outage.
        registry.startAgain();
        registry.reset();
    }

    private static TestRegistry registry(ExtensionContext context) {
        return stored(context.getRoot(), SharedRegistry.class, () -> new SharedRegistry(TestRegistry.start()))
                .registry();
    }

    // JUnit 5, which Spring Boot 3.5 brings, lacks the method that replaces this one.
    @SuppressWarnings("deprecation")
    private static <T> T stored(ExtensionContext context, Class<T> type, Supplier<T> create) {
        return Objects.requireNonNull(context.getStore(NAMESPACE).getOrComputeIfAbsent(type, _ -> create.get(), type));
    }
}
