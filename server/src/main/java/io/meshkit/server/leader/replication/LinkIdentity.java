package io.meshkit.server.leader.replication;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.RetryPolicy;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.Region;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.internal.tls.PemTexts;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client certificate with which this node connects to other regions for replication, and a factory for those
 * connections.
 *
 * @param files the TLS files, or null if replication is not configured
 * @param principal the certificate's SPIFFE id, or empty
 */
public record LinkIdentity(ServerConfig.@Nullable Tls files, String principal) {
    /** The timeout of one attempt, short enough to try another node within the same call. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(1_500);

    /**
     * Loads the certificate named in the configuration.
     *
     * @throws ConfigException if a file cannot be used
     */
    public static LinkIdentity load(ServerConfig config) throws ConfigException {
        ServerConfig.Tls files = config.replication();
        if (files == null) {
            return new LinkIdentity(null, "");
        }
        try {
            // Read the files only to validate them.
            PemTexts.readForServer(files.certificate(), files.key(), files.ca());
            return new LinkIdentity(
                    files,
                    PeerIdentity.of(Pem.certificate(TextFiles.readPem(files.certificate())))
                            .spiffeId()
                            .orElseThrow(() -> new CertificateException(
                                    files.certificate() + " must contain exactly one SPIFFE id")));
        } catch (IOException | CertificateException | IllegalArgumentException e) {
            throw new ConfigException(List.of("replication: " + FileErrors.describe(e)));
        }
    }

    /** Opens a client that calls only the given region, even if another one is the primary. */
    MeshKitClient connect(Region region) {
        if (files == null) {
            throw RegistryException.precondition(
                    "this node has no certificate for other regions, so it cannot connect to them for replication",
                    "Set replication.certificate, replication.key and replication.ca, and restart the node.");
        }
        return MeshKitClient.builder()
                .endpoints(region.getNodesList().stream()
                        .map(node ->
                                new Endpoint(node.getNode(), node.getHost(), node.getHttpsPort(), node.getGrpcPort()))
                        .toList())
                .ca(files.ca())
                .clientCertificate(files.certificate(), files.key())
                .followPrimary(false)
                .retryPolicy(new RetryPolicy(
                        RetryPolicy.DEFAULT.initialBackoff(), RetryPolicy.DEFAULT.maxBackoff(), ATTEMPT_TIMEOUT))
                .build();
    }
}
