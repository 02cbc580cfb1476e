package io.meshkit.spring;

import io.meshkit.client.MeshKitClientBuilder;

/**
 * A bean of this type customizes the client after the properties have been applied, for example to add a call listener.
 */
@FunctionalInterface
public interface MeshKitClientCustomizer {
    void customize(MeshKitClientBuilder builder);
}
