package io.omnirelay.cli.mesh.services;

import static io.omnirelay.cli.output.Json.quote;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.input.OptionValues;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the bootstrap file with which an xDS client (gRPC or Envoy) connects to the registry, for {@code mesh
 * services bootstrap}. The file refers to the credential files of the CLI's context (its client.yaml) and contains no
 * secret.
 *
 * @param id the client's xDS node id
 * @param sdsDirectory where to write Envoy's Secret Discovery Service (SDS) files, which point to the credential files;
 *     null for the default, normally the certificate's directory
 */
record XdsBootstrap(
        ClientContext context,
        String id,
        String region,
        String zone,
        @Nullable Path sdsDirectory) {
    private static final String GRPC_TEMPLATE = """
            {
              "node": {"id": %s, "locality": {"region": %s, "zone": %s}},
              "xds_servers": [%s]
            }
            """;

    private static final String GRPC_SERVER_TEMPLATE = """
            {
                "server_uri": %s,
                "server_features": ["xds_v3"],
                "channel_creds": [{"type": "%s", "config": {
                  %s
                }}]
              }""";

    /** Returns the bootstrap file for a client type. For Envoy, also writes the SDS files that it refers to. */
    String generate(String clientType) {
        if (sdsDirectory != null && !clientType.equals("envoy")) {
            throw RegistryException.invalid("--sds-directory applies only to envoy", "Omit --sds-directory.");
        }
        return switch (clientType) {
            case "grpc-java" ->
                grpcBootstrap(
                        "meshkit",
                        Stream.of("meshkit:///"
                                + addresses()
                                        .collect(Collectors.joining(","))
                                        .replace("[", "%5B")
                                        .replace("]", "%5D")));
            case "grpc" -> {
                requireCertificate(clientType);
                yield grpcBootstrap("tls", addresses());
            }
            case "envoy" -> {
                requireCertificate(clientType);
                yield envoyBootstrap();
            }
            case "node", "grpc-js" ->
                throw RegistryException.invalid(
                        "the xDS client of Node.js cannot connect to the registry, because it does not support a"
                                + " custom CA",
                        "Use DNS, the ResolveService RPC, or a local proxy instead; see"
                                + " docs/guides/discovery-recipes.md");
            default -> throw OptionValues.invalid("CLIENT", clientType, "grpc-java, grpc or envoy");
        };
    }

    private void requireCertificate(String clientType) {
        if (context.certificate() == null || context.ca() == null) {
            throw RegistryException.invalid(
                    clientType + " needs a certificate and a CA, but the selected client.yaml does not have both",
                    "Get them with omnirelay mesh bootstrap join --server HOST:PORT --token-file FILE --out DIR, then"
                            + " pass that directory to --context.");
        }
    }

    private Stream<String> addresses() {
        return context.endpoints().stream()
                .map(node ->
                        (node.host().contains(":") ? "[" + node.host() + "]" : node.host()) + ":" + node.grpcPort());
    }

    private String grpcBootstrap(String credentialsType, Stream<String> servers) {
        StringJoiner files = new StringJoiner(",\n      ");
        addFile(files, "ca_certificate_file", context.ca());
        addFile(files, "certificate_file", context.certificate());
        addFile(files, "private_key_file", context.key());
        addFile(files, "token_file", context.certificate() == null ? context.tokenFile() : null);
        if (credentialsType.equals("tls")) {
            // By default, gRPC takes up to ten minutes to notice a renewed certificate.
            files.add("\"refresh_interval\": \"60s\"");
        }
        return String.format(
                Locale.ROOT,
                GRPC_TEMPLATE,
                quote(id),
                quote(region),
                quote(zone),
                servers.map(server ->
                                String.format(Locale.ROOT, GRPC_SERVER_TEMPLATE, quote(server), credentialsType, files))
                        .collect(Collectors.joining(", ")));
    }

    private static void addFile(StringJoiner files, String key, @Nullable Path file) {
        if (file != null) {
            files.add(quote(key) + ": " + quotedPath(file));
        }
    }

    private String envoyBootstrap() {
        String nodes = context.endpoints().stream()
                .map(node -> "- endpoint: {address: {socket_address: {address: " + quote(node.host()) + ", port_value: "
                        + node.grpcPort() + "}}}")
                .collect(Collectors.joining("\n        "));
        // Envoy accepts a server certificate that names any node's host. The regex detects IPv4 and IPv6 addresses.
        String sanMatchers = context.endpoints().stream()
                .map(Endpoint::host)
                .distinct()
                .map(host -> "- {san_type: " + (host.matches("[0-9.]+|.*:.*") ? "IP_ADDRESS" : "DNS")
                        + ", matcher: {exact: " + quote(host) + "}}")
                .collect(Collectors.joining("\n              "));
        EnvoySecrets secrets = EnvoySecrets.write(
                sdsDirectory,
                Objects.requireNonNull(context.certificate()),
                Objects.requireNonNull(context.key()),
                Objects.requireNonNull(context.ca()));
        try (InputStream template = Objects.requireNonNull(XdsBootstrap.class.getResourceAsStream("envoy.yaml"))) {
            return String.format(
                    Locale.ROOT,
                    new String(template.readAllBytes(), StandardCharsets.UTF_8),
                    quote(id),
                    quote(region),
                    quote(zone),
                    nodes,
                    quotedPath(secrets.certificateFile()),
                    quotedPath(secrets.caFile()),
                    sanMatchers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String quotedPath(Path file) {
        return quote(file.toAbsolutePath().toString());
    }
}
