package io.meshkit.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A class of JUnit 5 whose tests need a registry: each begins with an empty one. Constructors and methods may take a {@link
 * TestRegistry} and a {@link io.meshkit.client.MeshKitClient}.
 *
 * <p>All such classes of a JVM share one registry, so that only the first waits for a start; tests that run in parallel take
 * turns. A test that needs its own starts a {@link TestRegistry}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(RegistryExtension.class)
@ResourceLock("io.meshkit.testkit.TestRegistry")
public @interface RegistryTest {}
