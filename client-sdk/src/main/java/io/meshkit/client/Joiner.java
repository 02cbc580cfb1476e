package io.meshkit.client;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.PossessionProof;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.joining.Pkcs10;
import io.meshkit.client.internal.joining.TrustAnchor;
import io.meshkit.v1.Attestation;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a join token, a secret that an administrator gave to a new workload, for a client certificate. The private
 * key is generated locally and never sent.
 *
 * <p>The token is sent only after the server is verified: its certificate must chain to the CAs whose hash is embedded
 * in the token. Servers are tried in turn with the same request, so that the token is used only once. The methods
 * block. Thread-safe.
 */
public final class Joiner {
    /** Node settings for certificate issuers. If an error names one, another node may be able to issue. */
    private static final Set<String> ISSUER_SETTINGS = Set.of("bootstrap.issuer", "bootstrap.member-issuer");

    private final List<Endpoint> servers;

    /**
     * The properties of the certificate to request.
     *
     * @param spiffeId the SPIFFE id or its path, or empty for the one that the token names
     * @param lifetime the lifetime, or null for the maximum that the token allows
     * @param facts the workload's claims about itself, such as its host
     */
    public record Wish(String spiffeId, @Nullable Duration lifetime, Map<String, String> facts) {
        public Wish {
            facts = Map.copyOf(facts);
        }
    }

    /**
     * Creates a joiner.
     *
     * @param servers at least one node, with its HTTPS port; the gRPC port may be the same
     */
    public Joiner(List<Endpoint> servers) {
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("at least one server is required");
        }
        this.servers = List.copyOf(servers);
    }

    /**
     * Joins with a new key.
     *
     * @param ticket the parsed join token
     * @throws RegistryException UNAUTHENTICATED if the token is not valid or a server does not belong to the token's
     *     quorum, or any other error that the registry returns
     */
    public JoinedIdentity join(JoinTicket ticket, Wish wish) {
        return join(ticket, wish, JoinAttempt.fresh());
    }

    /**
     * Joins with a key pair and request id that the caller has stored. Repeating the call after a crash returns the
     * same certificate, for as long as the registry remembers the request id.
     *
     * @param attempt the key pair and request id, which must be used with this ticket and wish only
     */
    public JoinedIdentity join(JoinTicket ticket, Wish wish, JoinAttempt attempt) {
        RegistryException lastError = null;
        for (Endpoint server : servers) {
            try {
                return joinAt(server, ticket, wish, attempt);
            } catch (RegistryException e) {
                if (!mayBeOtherElsewhere(e)) {
                    throw e;
                }
                lastError = e;
            } catch (IOException | GeneralSecurityException e) {
                lastError = RegistryException.of(
                        ErrorCode.NO_LEADER,
                        "failed to join through " + server.host() + ":" + server.httpsPort() + ": "
                                + Objects.requireNonNullElse(e.getMessage(), e.toString()),
                        "Check that the node is running, and that this is its HTTPS address and is reachable over TCP.",
                        e);
            }
        }
        throw lastError == null ? new IllegalStateException("no server to join through is configured") : lastError;
    }

    /** Returns true if the error is retryable: another server, or the same one later, may succeed. */
    public static boolean mayBeOtherElsewhere(RegistryException e) {
        return ISSUER_SETTINGS.contains(e.detail().getField())
                || switch (e.code()) {
                    case NO_LEADER, NO_QUORUM, LEADERSHIP_LOST, DEADLINE_EXCEEDED, OVERLOADED, INTERNAL -> true;
                    default -> false;
                };
    }

    private static JoinedIdentity joinAt(Endpoint server, JoinTicket ticket, Wish wish, JoinAttempt attempt)
            throws IOException, GeneralSecurityException {
        KeyPair keys = attempt.keys();
        // The anchor is the servers' CA certificates. It is trusted only if its hash matches the one in the token.
        TrustAnchor anchor = TrustAnchor.fetchUnverified(server);
        if (!anchor.sha256().equals(ticket.anchorSha256())) {
            throw RegistryException.of(
                    ErrorCode.UNAUTHENTICATED,
                    "the CA of " + server.host() + ":" + server.httpsPort()
                            + " does not match the fingerprint in the join token; the token was not sent",
                    "Check that the server belongs to the quorum that issued the token. If the servers' CA has changed"
                            + " since then, request a new token.");
        }
        String quorumId = anchor.fetchVerified(server).quorumId();
        String keySha256 = Pkcs10.keySha256(keys);
        JoinRequest.Builder request = JoinRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setRequestId(attempt.requestId()))
                .setCertificateRequest(Pkcs10.pem(keys))
                .setSpiffeId(wish.spiffeId())
                .setAttestation(Attestation.newBuilder()
                        .putAllFacts(wish.facts())
                        .setSignature(ByteString.copyFrom(Pkcs10.sign(
                                keys.getPrivate(),
                                PossessionProof.ofJoin(quorumId, ticket.id(), wish.spiffeId(), keySha256)))));
        if (wish.lifetime() != null) {
            request.setLifetime(RegistryException.millis(wish.lifetime().toMillis()));
        }
        return new JoinedIdentity(keys, send(server, anchor, ticket, request.build()));
    }

    private static JoinResponse send(Endpoint server, TrustAnchor anchor, JoinTicket ticket, JoinRequest request)
            throws IOException {
        try (TemporaryFile ca = TemporaryFile.inSystemDirectory("meshkit-anchor-", ".pem")) {
            ca.output().write(anchor.pem().getBytes(StandardCharsets.UTF_8));
            try (MeshKitClient client = MeshKitClient.builder()
                    .endpoint(server)
                    .ca(ca.path())
                    .transport(TransportMode.GRPC)
                    .bearerToken(ticket::bearer)
                    .build()) {
                return client.call(BootstrapServiceGrpc.getJoinMethod(), request);
            }
        }
    }
}
