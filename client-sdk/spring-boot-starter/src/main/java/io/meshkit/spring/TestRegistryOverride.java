package io.meshkit.spring;

import java.nio.file.Path;
import java.util.List;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Points the starter at the testkit's registry. The testkit does not simply set {@code meshkit.context}, because
 * endpoints and credentials take precedence over that file, and one property source cannot unset another's values.
 */
final class TestRegistryOverride {
    private static final String PROPERTY = "meshkit.testkit.client-yaml";

    private TestRegistryOverride() {}

    /**
     * If the test has a registry of its own, returns properties with that registry's {@code client.yaml} as the
     * context, and with the endpoints, CA, credentials and transport unset.
     */
    static MeshKitProperties apply(MeshKitProperties properties, Binder binder) {
        return binder.bind(PROPERTY, String.class)
                .map(file -> new MeshKitProperties(
                        Path.of(file),
                        List.of(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        properties.deadline(),
                        properties.healthDeadline(),
                        properties.registration()))
                .orElse(properties);
    }
}
