package io.meshkit.client;

import static io.omnirelay.transport.internal.formats.YamlWriter.quoted;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlErrors;
import io.omnirelay.transport.internal.formats.YamlReader;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The contents of a {@code client.yaml} file, similar to a kubeconfig: the endpoints of a quorum (a registry cluster)
 * and the credential to use. Paths in the file are relative to its directory.
 *
 * @param certificate the client certificate, which together with {@code key} takes precedence over the token
 * @param tokenFile a file with a bearer token, which is read again before every attempt
 * @param transport the transport to use, by default {@link TransportMode#AUTO}
 */
public record ClientContext(
        String name,
        String clusterId,
        List<Endpoint> endpoints,
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path tokenFile,
        TransportMode transport) {

    private static final String API_VERSION = "meshkit.io/v1";
    private static final String KIND = "ClientContext";
    private static final Set<String> KEYS = Set.of(
            "apiVersion",
            "kind",
            "name",
            "clusterId",
            "endpoints",
            "ca",
            "certificate",
            "key",
            "tokenFile",
            "transport");
    private static final Set<String> ENDPOINT_KEYS = Set.of("node", "host", "httpsPort", "grpcPort");

    public ClientContext {
        endpoints = List.copyOf(endpoints);
    }

    /** Creates a context with the default transport. */
    public ClientContext(
            String name,
            String clusterId,
            List<Endpoint> endpoints,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path tokenFile) {
        this(name, clusterId, endpoints, ca, certificate, key, tokenFile, TransportMode.AUTO);
    }

    /**
     * Reads the file, or {@code client.yaml} in the directory.
     *
     * @throws RegistryException INVALID_REQUEST if it cannot be read, is malformed or has an unknown key
     */
    public static ClientContext load(Path path) {
        if (path.toString().isBlank()) {
            throw RegistryException.invalid(
                    "the path of the context is empty",
                    "Specify a client.yaml or its directory. If the path comes from a variable, check that it is set.");
        }
        Path file = Files.isDirectory(path) ? path.resolve("client.yaml") : path;
        String text;
        try {
            text = TextFiles.read(file);
        } catch (IOException e) {
            throw invalidContext(file, "cannot be read: " + FileErrors.reason(e));
        }
        try {
            boolean resolveNulls = true;
            return parse(
                    YamlReader.readValues(text, resolveNulls),
                    file.toAbsolutePath().normalize());
        } catch (YAMLException e) {
            throw invalidContext(file, YamlErrors.describe(text, e));
        } catch (IllegalArgumentException e) {
            throw invalidContext(file, String.valueOf(e.getMessage()));
        }
    }

    private static ClientContext parse(@Nullable Object tree, Path file) {
        Map<?, ?> map = mapping(tree, "the file", KEYS);
        if (!API_VERSION.equals(map.get("apiVersion")) || !KIND.equals(map.get("kind"))) {
            throw new IllegalArgumentException("apiVersion must be " + API_VERSION + " and kind must be " + KIND);
        }
        if (!(map.get("endpoints") instanceof List<?> entries) || entries.isEmpty()) {
            throw new IllegalArgumentException("endpoints must list at least one node");
        }
        List<Endpoint> endpoints = new ArrayList<>();
        for (Object entry : entries) {
            Map<?, ?> endpoint = mapping(entry, "an endpoint", ENDPOINT_KEYS);
            endpoints.add(new Endpoint(
                    text(endpoint, "node"),
                    text(endpoint, "host"),
                    number(endpoint, "httpsPort"),
                    number(endpoint, "grpcPort")));
        }
        return new ClientContext(
                text(map, "name"),
                text(map, "clusterId"),
                endpoints,
                path(map, "ca", file),
                path(map, "certificate", file),
                path(map, "key", file),
                path(map, "tokenFile", file),
                map.containsKey("transport") ? TransportMode.parse(text(map, "transport")) : TransportMode.AUTO);
    }

    private static Map<?, ?> mapping(@Nullable Object tree, String subject, Set<String> allowedKeys) {
        if (!(tree instanceof Map<?, ?> map)) {
            throw new IllegalArgumentException(subject + " must be a mapping");
        }
        for (Object key : map.keySet()) {
            if (key == null || !allowedKeys.contains(key)) {
                throw new IllegalArgumentException(subject + " has the unknown key " + key + "; expected one of "
                        + String.join(", ", new TreeSet<>(allowedKeys)));
            }
        }
        return map;
    }

    private static String text(Map<?, ?> map, String key) {
        Object value = map.get(key);
        return value == null ? "" : value.toString();
    }

    private static int number(Map<?, ?> map, String key) {
        Object value = map.get(key);
        if (value == null) {
            return 0;
        }
        try {
            return Integer.parseInt(value.toString().strip().replace("_", ""));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " must be a number: " + value, e);
        }
    }

    private static @Nullable Path path(Map<?, ?> map, String key, Path file) {
        Object value = map.get(key);
        // Errors quote a path, and would print the token.
        if (value != null && value.toString().matches("mk[tr]_[\\w-]{32,}|eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+")) {
            throw invalidContext(file, key + " is a token, but must be the name of a file");
        }
        return value == null ? null : file.resolveSibling(value.toString()).normalize();
    }

    /** Returns the text of the file, with paths relative to the given absolute directory. */
    public String toYaml(Path directory) {
        Mapping yaml = Mapping.of("apiVersion", API_VERSION)
                .with("kind", KIND)
                .with("name", quoted(name))
                .with("clusterId", quoted(clusterId))
                .with("endpoints", Inline.onePerLine(endpoints, ClientContext::toMapping))
                .with("ca", relative(directory, ca))
                .with("certificate", relative(directory, certificate))
                .with("key", relative(directory, key))
                .with("tokenFile", relative(directory, tokenFile))
                .with("transport", transport == TransportMode.AUTO ? null : transport.label());
        return YamlWriter.print(yaml);
    }

    private static Mapping toMapping(Endpoint endpoint) {
        return Mapping.of("node", quoted(endpoint.node()))
                .with("host", quoted(endpoint.host()))
                .with("httpsPort", endpoint.httpsPort())
                .with("grpcPort", endpoint.grpcPort());
    }

    private static @Nullable Object relative(Path directory, @Nullable Path file) {
        return file == null ? null : quoted(directory.relativize(file).toString());
    }

    /**
     * Returns a warning if the context names both a certificate and a token, because only the certificate is used. For
     * example, a copy of an administrator's file to which another user's token was added still authenticates as the
     * administrator. There is no warning for the file that {@code quorum up} writes, whose certificate and token belong
     * to the same principal.
     */
    public Optional<String> ambiguity() {
        if (certificate == null || key == null || tokenFile == null || isGeneratedAdminPair(certificate, tokenFile)) {
            return Optional.empty();
        }
        return Optional.of("the context " + (name.isEmpty() ? "" : name + " ")
                + "has both a certificate and a token: the certificate " + certificate + " is used, and " + tokenFile
                + " is not used. Remove one of them");
    }

    private static boolean isGeneratedAdminPair(Path certificate, Path tokenFile) {
        return tokenFile.resolveSibling("tls/admin.pem").equals(certificate) && tokenFile.endsWith("admin.token");
    }

    /** Returns a client builder that is configured from this context. */
    public MeshKitClientBuilder toBuilder() {
        ambiguity()
                .ifPresent(warning ->
                        System.getLogger(ClientContext.class.getName()).log(System.Logger.Level.WARNING, warning));
        MeshKitClientBuilder builder =
                MeshKitClient.builder().endpoints(endpoints).transport(transport);
        if (ca != null) {
            builder.ca(ca);
        }
        if (certificate != null && key != null) {
            builder.clientCertificate(certificate, key);
        } else if (tokenFile != null) {
            Path file = tokenFile;
            builder.bearerToken(() -> readToken(file));
        }
        return builder;
    }

    private static String readToken(Path file) {
        try {
            return TextFiles.read(file).strip();
        } catch (IOException e) {
            // This has the code of any failed token supplier, because the request itself is valid.
            throw RegistryException.of(
                    ErrorCode.INTERNAL,
                    "cannot read the token file " + file + ": " + FileErrors.reason(e),
                    "Check tokenFile in client.yaml, and that this process may read the file.",
                    e);
        }
    }

    private static RegistryException invalidContext(Path file, String problem) {
        return RegistryException.invalid(
                file + ": " + problem,
                "Specify the client.yaml of a quorum, or the directory that contains it. If this is the right file,"
                        + " correct its content or permissions.");
    }

    /** Returns a copy with other endpoints. */
    public ClientContext withEndpoints(List<Endpoint> others) {
        return new ClientContext(name, clusterId, others, ca, certificate, key, tokenFile, transport);
    }
}
