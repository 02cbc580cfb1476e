package io.meshkit.spring;

import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.TransportMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the application's {@link MeshKitClient} from the {@code meshkit.*} properties, which override the values in
 * an optional client.yaml file. A missing or invalid property causes a {@link MeshKitSettingException}.
 */
final class ClientFactory {

    private ClientFactory() {}

    static MeshKitClient create(MeshKitProperties properties, Stream<MeshKitClientCustomizer> customizers) {
        ClientContext context = merge(properties, load(properties.context()));
        if (context.endpoints().isEmpty()) {
            throw SettingErrors.missingAddress();
        }
        if ((context.certificate() == null) != (context.key() == null)) {
            throw SettingErrors.incompleteKeyPair();
        }
        try {
            MeshKitClientBuilder builder = context.toBuilder();
            String token = properties.token();
            if (token != null) {
                builder.bearerToken(() -> token);
            }
            if (properties.deadline() != null) {
                builder.settings(CallSettings.DEFAULT.withDeadline(properties.deadline()));
            }
            customizers.forEach(customizer -> customizer.customize(builder));
            return builder.build();
        } catch (RegistryException e) {
            throw SettingErrors.clientCreationFailed(context, e);
        } catch (IllegalArgumentException e) {
            throw SettingErrors.invalidClientSetting(e);
        }
    }

    private static ClientContext load(@Nullable Path file) {
        if (file == null || file.toString().isEmpty()) {
            return new ClientContext("", "", List.of(), null, null, null, null);
        }
        try {
            return ClientContext.load(file);
        } catch (RegistryException e) {
            throw SettingErrors.invalidContext(e);
        }
    }

    private static ClientContext merge(MeshKitProperties properties, ClientContext file) {
        // Any credential property replaces the file's whole credential, so that the two are never mixed.
        boolean overridesCredential = properties.certificate() != null
                || properties.key() != null
                || properties.token() != null
                || properties.tokenFile() != null;
        TransportMode transport = properties.transport();
        return new ClientContext(
                file.name(),
                file.clusterId(),
                properties.endpoints().isEmpty() ? file.endpoints() : endpoints(properties.endpoints()),
                properties.ca() == null ? file.ca() : properties.ca(),
                overridesCredential ? properties.certificate() : file.certificate(),
                overridesCredential ? properties.key() : file.key(),
                overridesCredential ? properties.tokenFile() : file.tokenFile(),
                transport == null ? file.transport() : transport);
    }

    private static List<Endpoint> endpoints(List<MeshKitProperties.Endpoint> configuredEndpoints) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (MeshKitProperties.Endpoint endpoint : configuredEndpoints) {
            try {
                endpoints.add(
                        new Endpoint(endpoint.node(), endpoint.host(), endpoint.httpsPort(), endpoint.grpcPort()));
            } catch (IllegalArgumentException e) {
                throw SettingErrors.invalidEndpoint(endpoints.size(), e);
            }
        }
        return endpoints;
    }
}
