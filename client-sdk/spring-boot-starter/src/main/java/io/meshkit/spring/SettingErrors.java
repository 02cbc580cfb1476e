package io.meshkit.spring;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.ClientContext;
import io.meshkit.spring.internal.config.Rejection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;

/** The errors that stop an application at startup. Spring Boot prints the problem and the action as separate paragraphs. */
final class SettingErrors {
    private static final String ID_SYNTAX =
            "1 to 128 letters, digits, dots, underscores or hyphens, starting with a letter or digit";

    private SettingErrors() {}

    // The client

    static MeshKitSettingException missingAddress() {
        return new MeshKitSettingException(
                "The address of the registry is not configured.",
                "Set meshkit.context to the client.yaml of a quorum (omnirelay quorum up writes one)."
                        + " Alternatively, set meshkit.endpoints[0].node, meshkit.endpoints[0].host, meshkit.ca,"
                        + " and either meshkit.token-file or meshkit.certificate and meshkit.key.",
                null);
    }

    static MeshKitSettingException incompleteKeyPair() {
        return new MeshKitSettingException(
                "Only one of the client certificate and its private key is configured.",
                "Set both meshkit.certificate and meshkit.key.",
                null);
    }

    static MeshKitSettingException clientCreationFailed(ClientContext context, RegistryException cause) {
        return new MeshKitSettingException(
                "The registry client cannot be created: " + cause.detail().getMessage() + describeTlsFiles(context),
                cause.detail().getHint() + " These settings are in the meshkit.* properties.",
                cause);
    }

    /** Lists the TLS files for an error message, because the underlying error may not name the file. */
    private static String describeTlsFiles(ClientContext context) {
        String files = Stream.of(context.ca(), context.certificate(), context.key())
                .filter(Objects::nonNull)
                .map(Path::toString)
                .collect(Collectors.joining(", "));
        return files.isEmpty() ? "" : ". The TLS files are " + files;
    }

    static MeshKitSettingException invalidClientSetting(IllegalArgumentException cause) {
        return new MeshKitSettingException(
                "The registry client cannot be created: " + cause.getMessage(),
                "Correct the corresponding meshkit.* property.",
                cause);
    }

    static MeshKitSettingException invalidContext(RegistryException cause) {
        return new MeshKitSettingException(
                "meshkit.context: " + cause.detail().getMessage(),
                cause.detail().getHint(),
                cause);
    }

    static MeshKitSettingException invalidEndpoint(int index, IllegalArgumentException cause) {
        return new MeshKitSettingException(
                "meshkit.endpoints[" + index + "]: " + cause.getMessage(),
                "Set the endpoint's node (the node id), host, https-port and grpc-port.",
                cause);
    }

    // Config imports

    static MeshKitSettingException invalidImport(ConfigDataLocation location) {
        return new MeshKitSettingException(
                "spring.config.import: " + location + " does not specify a valid config document name.",
                "Use meshkit:NAME, where NAME is " + ID_SYNTAX
                        + ". Separate several imports with commas. Without a name, spring.application.name is used.",
                null);
    }

    static MeshKitSettingException unreadableDocument(Rejection cause) {
        return new MeshKitSettingException(
                String.valueOf(cause.getMessage()),
                "Store the document as valid YAML, JSON or properties, or restore an earlier version with"
                        + " omnirelay mesh config rollback NAME.",
                cause);
    }

    static MeshKitSettingException importFailed(ConfigImport resource, String name, RegistryException cause) {
        String baseName = resource.documents.get(0);
        String action = switch (cause.code()) {
            case NOT_FOUND ->
                "Create it with omnirelay mesh config put NAME -f FILE, or import optional:" + resource + ".";
            case FORBIDDEN ->
                "Grant read access to the document and its profile-specific documents: run omnirelay mesh"
                        + " access grant NAME --as reader --context-out DIR --config '" + baseName + "," + baseName
                        + "-*'.";
            default -> cause.detail().getHint();
        };
        return new MeshKitSettingException(
                "Config document " + name + " cannot be imported: "
                        + cause.detail().getMessage(),
                action,
                cause);
    }

    static MeshKitSettingException registryUnreachable(ConfigImport resource, String problem, RegistryException cause) {
        Path directory = resource.settings.cacheDirectory();
        return new MeshKitSettingException(
                problem
                        + (directory == null
                                ? ""
                                : ". The cache in " + directory + " does not hold all documents of this import"),
                "Check the quorum with omnirelay quorum status."
                        + " To start during later outages, "
                        + (directory == null
                                ? "set meshkit.config.cache-directory"
                                : "keep that directory after a successful start has filled it")
                        + ", or import optional:"
                        + resource + ".",
                cause);
    }

    // Registration and discovery

    static MeshKitSettingException invalidInterfacePattern(PatternSyntaxException cause) {
        return new MeshKitSettingException(
                "spring.cloud.inetutils has the invalid regular expression " + cause.getPattern(),
                "Correct the expression. For example, docker.* matches all names that begin with docker.",
                cause);
    }

    static MeshKitSettingException missingRole() {
        return new MeshKitSettingException(
                "Registration is enabled, but the application has no role (service name) to register under.",
                "Set meshkit.registration.role or spring.application.name, or set"
                        + " meshkit.registration.enabled to false.",
                null);
    }

    static MeshKitSettingException invalidPeerId(String id) {
        return new MeshKitSettingException(
                "meshkit.registration.id is " + id + ", which is not a valid peer id.", "Use " + ID_SYNTAX + ".", null);
    }

    static MeshKitSettingException ttlOutOfRange(Duration ttl) {
        return new MeshKitSettingException(
                "meshkit.registration.ttl is " + Quantities.format(ttl) + ", which is out of range.",
                "Use a TTL from 1s to 1d. A number without a unit means milliseconds.",
                null);
    }

    static MeshKitSettingException addressWithoutPort(String address) {
        return new MeshKitSettingException(
                "meshkit.registration.address is " + address
                        + ", which has no port, and no web server is running to supply one.",
                "Set it to host:port.",
                null);
    }

    static MeshKitSettingException refreshIntervalTooShort(Duration refreshInterval) {
        return new MeshKitSettingException(
                "meshkit.discovery.migration.refresh-interval is " + Quantities.format(refreshInterval)
                        + ", which is too short.",
                "Use 100ms or more. A number without a unit means milliseconds.",
                null);
    }

    static MeshKitSettingException missingSpringCloud() {
        return new MeshKitSettingException(
                "meshkit.discovery.enabled is true, but Spring Cloud is not on the class path.",
                "Add the dependency org.springframework.cloud:spring-cloud-starter-loadbalancer.",
                null);
    }
}
