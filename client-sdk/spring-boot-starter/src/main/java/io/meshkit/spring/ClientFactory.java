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
import java.util.Objects;
import java.util.stream.Collectors;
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
            throw new MeshKitSettingException(
                    "The address of the registry is not configured.",
                    "Set meshkit.context to the client.yaml of a quorum (omnirelay quorum up writes one)."
                            + " Alternatively, set meshkit.endpoints[0].node, meshkit.endpoints[0].host, meshkit.ca,"
                            + " and either meshkit.token-file or meshkit.certificate and meshkit.key.",
                    null);
        }
        if ((context.certificate() == null) != (context.key() == null)) {
            throw new MeshKitSettingException(
                    "Only one of the client certificate and its private key is configured.",
                    "Set both meshkit.certificate and meshkit.key.",
                    null);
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
            throw new MeshKitSettingException(
                    "The registry client cannot be created: " + e.detail().getMessage() + describeTlsFiles(context),
                    e.detail().getHint() + " These settings are in the meshkit.* properties.",
                    e);
        } catch (IllegalArgumentException e) {
            throw new MeshKitSettingException(
                    "The registry client cannot be created: " + e.getMessage(),
                    "Correct the corresponding meshkit.* property.",
                    e);
        }
    }

    private static ClientContext load(@Nullable Path file) {
        if (file == null || file.toString().isEmpty()) {
            return new ClientContext("", "", List.of(), null, null, null, null);
        }
        try {
            return ClientContext.load(file);
        } catch (RegistryException e) {
            throw new MeshKitSettingException(
                    "meshkit.context: " + e.detail().getMessage(), e.detail().getHint(), e);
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
                throw new MeshKitSettingException(
                        "meshkit.endpoints[" + endpoints.size() + "]: " + e.getMessage(),
                        "Set the endpoint's node (the node id), host, https-port and grpc-port.",
                        e);
            }
        }
        return endpoints;
    }

    /** Lists the TLS files for an error message, because the underlying error may not name the file. */
    private static String describeTlsFiles(ClientContext context) {
        String files = Stream.of(context.ca(), context.certificate(), context.key())
                .filter(Objects::nonNull)
                .map(Path::toString)
                .collect(Collectors.joining(", "));
        return files.isEmpty() ? "" : ". The TLS files are " + files;
    }
}
