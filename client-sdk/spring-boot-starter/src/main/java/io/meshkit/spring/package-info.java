/**
 * The client in an application of Spring Boot 3.5 or 4: a {@code MeshKitClient} made of properties, the application's own
 * registration, their health, imported config documents, and Spring Cloud's discovery. Called by Spring Boot.
 *
 * <p>Invariants: what is moved between the two versions of Boot is named in one class for each, which the other never loads.
 * Classes that name Spring Cloud are loaded only if it is there. No class names gRPC, which the shaded client relocates.
 */
@NullMarked
package io.meshkit.spring;

import org.jspecify.annotations.NullMarked;
