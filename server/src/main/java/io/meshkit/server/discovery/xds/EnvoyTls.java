package io.meshkit.server.discovery.xds;

import com.google.protobuf.Any;
import io.envoyproxy.envoy.config.core.v3.ApiVersion;
import io.envoyproxy.envoy.config.core.v3.DataSource;
import io.envoyproxy.envoy.config.core.v3.TransportSocket;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.CertificateValidationContext;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.CommonTlsContext;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.SdsSecretConfig;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.SubjectAltNameMatcher;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.TlsParameters;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext;
import io.envoyproxy.envoy.type.matcher.v3.StringMatcher;
import io.meshkit.domain.services.ServiceProtocol;
import io.meshkit.v1.ServiceTls;
import java.util.List;

/**
 * Builds the upstream TLS configuration of an xDS cluster, with which Envoy connects to a service's peers (instances).
 * It only names Envoy's own files, so no key passes through the registry.
 */
final class EnvoyTls {
    private EnvoyTls() {}

    static TransportSocket socket(ServiceTls tls, ServiceProtocol protocol, ClientSecrets secrets) {
        CommonTlsContext.Builder common = CommonTlsContext.newBuilder()
                // As a client, Envoy offers TLS 1.3 only if it is configured to.
                .setTlsParams(
                        TlsParameters.newBuilder().setTlsMaximumProtocolVersion(TlsParameters.TlsProtocol.TLSv1_3))
                .addAllAlpnProtocols(
                        switch (protocol) {
                            case HTTP2 -> List.of("h2");
                            case HTTPS -> List.of("h2", "http/1.1");
                            case HTTP, TCP -> List.<String>of();
                        })
                .addTlsCertificateSdsSecretConfigs(secret(ClientSecrets.CERTIFICATE, secrets.certificateFile()));
        CertificateValidationContext.Builder validation = CertificateValidationContext.newBuilder();
        expectedSubjectAltNames(tls).forEach(name -> validation.addMatchTypedSubjectAltNames(matcher(name)));
        if (tls.getCaFile().isEmpty()) {
            common.getCombinedValidationContextBuilder()
                    .setDefaultValidationContext(validation)
                    .setValidationContextSdsSecretConfig(secret(ClientSecrets.CA, secrets.caFile()));
        } else {
            common.setValidationContext(
                    validation.setTrustedCa(DataSource.newBuilder().setFilename(tls.getCaFile())));
        }
        return TransportSocket.newBuilder()
                .setName("envoy.transport_sockets.tls")
                .setTypedConfig(Any.pack(UpstreamTlsContext.newBuilder()
                        .setSni(tls.getServerName())
                        .setCommonTlsContext(common)
                        .build()))
                .build();
    }

    private static List<String> expectedSubjectAltNames(ServiceTls tls) {
        return tls.getSubjectAltNamesCount() > 0 || tls.getServerName().isEmpty()
                ? tls.getSubjectAltNamesList()
                : List.of(tls.getServerName());
    }

    private static SubjectAltNameMatcher.Builder matcher(String name) {
        return SubjectAltNameMatcher.newBuilder()
                .setSanType(name.contains(":") ? SubjectAltNameMatcher.SanType.URI : SubjectAltNameMatcher.SanType.DNS)
                .setMatcher(StringMatcher.newBuilder().setExact(name));
    }

    /**
     * Refers to a secret by name and, if given, by file. If Envoy cannot find it, it rejects the cluster instead of
     * using plain text.
     */
    private static SdsSecretConfig.Builder secret(String name, String file) {
        SdsSecretConfig.Builder secret = SdsSecretConfig.newBuilder().setName(name);
        if (!file.isEmpty()) {
            secret.getSdsConfigBuilder()
                    .setResourceApiVersion(ApiVersion.V3)
                    .getPathConfigSourceBuilder()
                    .setPath(file);
        }
        return secret;
    }
}
