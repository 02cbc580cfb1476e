package io.omnirelay.cli.mesh.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import io.envoyproxy.envoy.config.bootstrap.v3.Bootstrap;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.SdsSecretConfig;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.Secret;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext;
import io.envoyproxy.envoy.extensions.upstreams.http.v3.HttpProtocolOptions;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.TransportMode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

class XdsBootstrapTest {
    private static final String ODD = "a \"b\": %s #\\";

    @TempDir
    Path directory;

    private String of(String client, Path certificate) {
        List<Endpoint> nodes = List.of(new Endpoint("n1", "one.example", 1, 2), new Endpoint("n2", "::1", 3, 4));
        return new XdsBootstrap(
                        new ClientContext(
                                "",
                                "",
                                nodes,
                                Path.of("/ca"),
                                certificate,
                                certificate,
                                Path.of("/token"),
                                TransportMode.AUTO),
                        ODD,
                        "no",
                        "",
                        null)
                .generate(client);
    }

    @Test
    void envoy_hasOnlyWhatEnvoysProtosKnow_andKeepsTextsAsTheyAre() throws Exception {
        Path certificate = directory.resolve(ODD);
        Object yaml = new Yaml().load(of("envoy", certificate));
        Bootstrap.Builder bootstrap = Bootstrap.newBuilder();
        JsonFormat.parser()
                .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                        .add(List.of(
                                HttpConnectionManager.getDescriptor(),
                                Router.getDescriptor(),
                                HttpProtocolOptions.getDescriptor(),
                                UpstreamTlsContext.getDescriptor()))
                        .build())
                .merge(new Gson().toJson(yaml), bootstrap);

        var registry = bootstrap.getStaticResources().getClusters(0);
        var tls = registry.getTransportSocket()
                .getTypedConfig()
                .unpack(UpstreamTlsContext.class)
                .getCommonTlsContext();
        assertThat(bootstrap.getNode().getId()).isEqualTo(ODD);
        assertThat(bootstrap.getNode().getLocality().getRegion()).isEqualTo("no");
        assertThat(registry.getLoadAssignment().getEndpoints(0).getLbEndpointsCount())
                .isEqualTo(2);
        assertThat(secret(tls.getTlsCertificateSdsSecretConfigs(0))
                        .getTlsCertificate()
                        .getPrivateKey()
                        .getFilename())
                .isEqualTo(certificate.toString());
        var validation = tls.getCombinedValidationContext();
        assertThat(secret(validation.getValidationContextSdsSecretConfig())
                        .getValidationContext()
                        .getTrustedCa()
                        .getFilename())
                .isEqualTo("/ca");
        assertThat(bootstrap.getNode().getMetadata().getFieldsMap())
                .containsOnlyKeys("meshkit.certificate", "meshkit.ca")
                .allSatisfy((name, file) -> assertThatCode(() -> secret(name, file.getStringValue()))
                        .doesNotThrowAnyException());
        assertThat(validation.getDefaultValidationContext().getMatchTypedSubjectAltNamesList())
                .extracting(name -> name.getSanType() + " " + name.getMatcher().getExact())
                .containsExactly("DNS one.example", "IP_ADDRESS ::1");
    }

    private static Secret secret(SdsSecretConfig config) throws Exception {
        return secret(
                config.getName(), config.getSdsConfig().getPathConfigSource().getPath());
    }

    private static Secret secret(String name, String file) throws Exception {
        Object yaml = new Yaml().load(Files.readString(Path.of(file)));
        DiscoveryResponse.Builder response = DiscoveryResponse.newBuilder();
        JsonFormat.parser()
                .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                        .add(Secret.getDescriptor())
                        .build())
                .merge(new Gson().toJson(yaml), response);
        Secret secret = response.getResources(0).unpack(Secret.class);
        assertThat(secret.getName()).isEqualTo(name);
        return secret;
    }

    @Test
    void grpc_namesAllNodes_andOneCredential() {
        assertThat(servers(of("grpc-java", null)))
                .extracting(uri -> URI.create(uri).getPath())
                .containsExactly("/one.example:2,[::1]:4");
        assertThat(servers(of("grpc", Path.of("/pem")))).containsExactly("one.example:2", "[::1]:4");
        assertThat(of("grpc", Path.of("/pem"))).contains("\"refresh_interval\": \"60s\"");
        assertThat(of("grpc-java", null)).contains("token_file");
        assertThat(of("grpc-java", Path.of("/pem"))).doesNotContain("token_file");
        assertThatThrownBy(() -> of("grpc", null)).hasMessageContaining("needs a certificate");
        assertThatThrownBy(() -> of("node", null)).hasMessageContaining("does not support a custom CA");
    }

    private static Stream<String> servers(String json) {
        return JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("xds_servers").asList().stream()
                .map(server -> server.getAsJsonObject().get("server_uri").getAsString());
    }
}
