package io.meshkit.client;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.PossessionProof;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.client.internal.joining.Pkcs10;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RenewCertificateRequest;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.CredentialFiles;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Renews a workload's client certificate while it is still valid, in the directory that {@link JoinedIdentity#writeTo}
 * created. It generates a new key, which is never sent, and replaces the key and the certificate atomically under the
 * same file names. {@link CertificateKeeper} does this on a schedule.
 *
 * <p>The methods block. Use only one renewer per directory at a time.
 */
public final class Renewer {
    private static final String USE_JOINED_DIRECTORY =
            "Specify a directory that was written by omnirelay mesh bootstrap join.";

    private final Path directory;

    /** Creates a renewer for a directory that {@link JoinedIdentity#writeTo} created. */
    public Renewer(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    /**
     * Returns the directory's current certificate.
     *
     * @throws RegistryException INVALID_REQUEST if it cannot be read
     */
    public X509Certificate certificate() {
        Path file = directory.resolve(JoinedIdentity.CERTIFICATE_FILE);
        try {
            return Pem.certificate(TextFiles.readPem(file));
        } catch (IOException | CertificateException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    file + " cannot be read as a certificate: " + FileErrors.reason(e),
                    USE_JOINED_DIRECTORY,
                    e);
        }
    }

    /** Returns the time at which the given fraction ({@code share}, 0–1) of the certificate's lifetime has passed. */
    public Instant after(double share) {
        X509Certificate current = certificate();
        // A certificate's notBefore is backdated by BEGINS_BEFORE, which does not count as part of its lifetime.
        long issuedAtMs = current.getNotBefore().getTime() + CertificateRequest.BEGINS_BEFORE.toMillis();
        return Instant.ofEpochMilli(issuedAtMs + (long) ((current.getNotAfter().getTime() - issuedAtMs) * share));
    }

    /**
     * Renews the certificate and writes the new files. Nodes are tried in turn with the same request.
     *
     * @param lifetime the new lifetime, or null for that of the current certificate
     * @throws RegistryException UNAUTHENTICATED if the certificate has expired or was revoked, FORBIDDEN if it may not
     *     be renewed, or any other error of the registry; nothing is written then
     * @throws IOException if a file cannot be written; the key and the certificate are then either both old or both new
     */
    public JoinedIdentity renew(@Nullable Duration lifetime) throws IOException {
        ClientContext context = ClientContext.load(directory);
        requireFileInDirectory(context.certificate(), JoinedIdentity.CERTIFICATE_FILE);
        requireFileInDirectory(context.key(), JoinedIdentity.KEY_FILE);
        credentialFiles().recover();
        String serial = certificate().getSerialNumber().toString(16);
        KeyPair keys = Pkcs10.newKeys();
        JoinedIdentity renewedIdentity =
                new JoinedIdentity(keys, renewInAnyRegion(context, buildRequest(context, serial, keys, lifetime)));
        write(serial, renewedIdentity);
        return renewedIdentity;
    }

    JoinedIdentity renewWithSameLifetime() throws IOException {
        return renew(null);
    }

    private void requireFileInDirectory(@Nullable Path file, String name) {
        if (file == null || !file.equals(directory.resolve(name))) {
            throw RegistryException.invalid(
                    directory.resolve(JoinedIdentity.CONTEXT_FILE) + " does not refer to the file " + name
                            + " in the same directory",
                    USE_JOINED_DIRECTORY);
        }
    }

    private static RenewCertificateRequest buildRequest(
            ClientContext context, String serial, KeyPair keys, @Nullable Duration lifetime) {
        try {
            // Signing this message proves to the registry that the caller holds the new private key.
            byte[] message = PossessionProof.ofRenewal(context.clusterId(), serial, Pkcs10.keySha256(keys));
            RenewCertificateRequest.Builder request = RenewCertificateRequest.newBuilder()
                    .setOptions(MutationOptions.newBuilder().setRequestId(RequestIds.next("renewal")))
                    .setCertificateRequest(Pkcs10.pem(keys))
                    .setSignature(ByteString.copyFrom(Pkcs10.sign(keys.getPrivate(), message)));
            if (lifetime != null) {
                request.setLifetime(RegistryException.millis(lifetime.toMillis()));
            }
            return request.build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to sign the certificate request with the new key", e);
        }
    }

    /** Tries the context's own (home) region and then the others. If all fail, it throws the home region's error. */
    private JoinResponse renewInAnyRegion(ClientContext context, RenewCertificateRequest request) {
        try {
            return renewAt(context, request);
        } catch (RegistryException homeError) {
            Path regions = directory.resolve(JoinedIdentity.REGIONS_FILE);
            // Give up if the error is not retryable on another server, or if no other regions are known.
            if (!Joiner.mayBeOtherElsewhere(homeError) || !Files.exists(regions)) {
                throw homeError;
            }
            for (Endpoint node : ClientContext.load(regions).endpoints()) {
                if (context.endpoints().stream()
                        .anyMatch(triedNode ->
                                triedNode.host().equals(node.host()) && triedNode.grpcPort() == node.grpcPort())) {
                    continue;
                }
                try {
                    return renewAt(
                            new ClientContext(
                                    context.name(),
                                    context.clusterId(),
                                    List.of(node),
                                    context.ca(),
                                    context.certificate(),
                                    context.key(),
                                    null,
                                    context.transport()),
                            request);
                } catch (RegistryException regionError) {
                    homeError.addSuppressed(regionError);
                }
            }
            throw homeError;
        }
    }

    /** Uses a new client, so that it presents the certificate that is currently in the file. */
    private static JoinResponse renewAt(ClientContext context, RenewCertificateRequest request) {
        RegistryException lastError = null;
        try (MeshKitClient client = MeshKitClient.open(context)) {
            for (Endpoint node : context.endpoints()) {
                try {
                    return client.call(
                            BootstrapServiceGrpc.getRenewCertificateMethod(),
                            request,
                            CallSettings.DEFAULT.withNode(node.node()));
                } catch (RegistryException e) {
                    // Try the next node only if the error is retryable.
                    if (!Joiner.mayBeOtherElsewhere(e)) {
                        throw e;
                    }
                    lastError = e;
                }
            }
        }
        throw lastError == null ? new IllegalStateException("the client context has no endpoints") : lastError;
    }

    private CredentialFiles credentialFiles() {
        return new CredentialFiles(directory, JoinedIdentity.KEY_FILE, JoinedIdentity.CERTIFICATE_FILE);
    }

    private void write(String oldSerial, JoinedIdentity renewedIdentity) throws IOException {
        JoinResponse response = renewedIdentity.answer();
        credentialFiles()
                .replace(
                        oldSerial,
                        response.getCertificate().getSerial(),
                        Pem.encode(renewedIdentity.keys().getPrivate()),
                        response.getCertificateChain());
        SecretFiles.write(directory.resolve(JoinedIdentity.SERVER_TRUST_FILE), response.getServerTrust());
        SecretFiles.write(directory.resolve(JoinedIdentity.WORKLOAD_TRUST_FILE), response.getWorkloadTrust());
        renewedIdentity.writeRegions(directory);
    }
}
