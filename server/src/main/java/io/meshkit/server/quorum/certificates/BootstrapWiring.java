package io.meshkit.server.quorum.certificates;

import io.meshkit.raft.Member;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.NodeEndpoint;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Response;
import io.omnirelay.transport.tls.TlsWatcher;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Wires the components that issue certificates. A new workload or member exchanges a join token for its first
 * certificate, and renews that certificate later. This class provides the preprocessors that complete those
 * requests before they enter the Raft log, the CA synchronization, and the HTTP route from which a joining process
 * fetches the servers' CA. Thread-safe.
 */
public final class BootstrapWiring {
    /**
     * The path that serves the servers' CA certificates (the trust anchor). They are public, so it needs no
     * authentication.
     */
    static final String ANCHOR_PATH = "/meshkit/bootstrap/anchor";

    private final ServerConfig config;
    private final Supplier<List<Member>> members;
    private final MemberAuthority memberAuthority;
    private final String quorumId;
    private final TrustFile serverTrust;
    private final JoinTokens tokens;
    private final Joins joins;

    /**
     * @param members supplies the current members
     * @param joinsPerSecond the rate limit of this node
     */
    public BootstrapWiring(
            ServerConfig config, SecureRandom random, Supplier<List<Member>> members, LongSupplier joinsPerSecond) {
        ServerConfig.Bootstrap settings = config.bootstrap();
        this.quorumId = config.clusterId().toString();
        this.serverTrust = new TrustFile(settings.serverTrust(), "bootstrap.server-trust");
        this.config = config;
        this.members = members;
        this.memberAuthority = new MemberAuthority(
                Issuer.of(config, CaKind.MEMBER),
                config.clusterName(),
                new TrustFile(config.raftTls().ca(), "tls.raft.ca"),
                new TrustFile(config.clientTls().ca(), "tls.client.ca"),
                serverTrust,
                members,
                settings.issuedOnly());
        this.tokens = new JoinTokens(random, quorumId, serverTrust, memberAuthority);
        this.joins = new Joins(
                random,
                quorumId,
                Issuer.of(config, CaKind.WORKLOAD),
                memberAuthority,
                serverTrust,
                new PossessionAttestor(quorumId),
                () -> members.get().stream()
                        .flatMap(member -> endpoint(member).stream())
                        .toList(),
                new JoinRateLimiter(joinsPerSecond, System::nanoTime));
    }

    /**
     * Creates the component that synchronizes CAs between members.
     *
     * @param tls reloads the TLS files that a CA rotation changes
     */
    public Authorities authorities(Replica replica, TlsWatcher tls, MemberCalls calls) {
        return new Authorities(config, replica, members, new LocalAuthorities(config, memberAuthority, tls), calls);
    }

    /** Creates the handler that renews the certificates of members. */
    public MemberRenewalHandler renewalHandler(LeaderProposals proposals) {
        return new MemberRenewalHandler(joins, proposals);
    }

    public void addTo(RpcHandlers rpcs) {
        tokens.addTo(rpcs);
        joins.addTo(rpcs);
        rpcs.before(RevokeCertificatesRequest.class, (request, _) -> expandRevocationId(request));
        rpcs.before(PutIssuingPolicyRequest.class, (request, _) -> expandPolicyIds(request));
    }

    private PreprocessedRequest expandPolicyIds(PutIssuingPolicyRequest request) {
        PutIssuingPolicyRequest.Builder expandedRequest = request.toBuilder();
        IssuingPolicy.Builder policy = expandedRequest.getIssuingPolicyBuilder();
        for (int i = 0; i < policy.getSpiffeIdsCount(); i++) {
            policy.setSpiffeIds(i, SpiffePaths.expand(quorumId, policy.getSpiffeIds(i)));
        }
        return new PreprocessedRequest(expandedRequest.build());
    }

    /** Expands the request's SPIFFE id to the full form that certificates contain. */
    private PreprocessedRequest expandRevocationId(RevokeCertificatesRequest request) {
        return new PreprocessedRequest(
                request.hasSpiffeId()
                        ? request.toBuilder()
                                .setSpiffeId(SpiffePaths.expand(quorumId, request.getSpiffeId()))
                                .build()
                        : request);
    }

    /** Returns the route that serves the CA certificates whose hash is in each join token. */
    public Route anchorRoute() {
        return new Route(
                ANCHOR_PATH, request -> Response.text(200, "quorum: " + quorumId + "\n" + serverTrust.anchorPem()));
    }

    private static Optional<NodeEndpoint> endpoint(Member member) {
        int https = port(member.addresses().https());
        int grpc = port(member.addresses().grpc());
        return https == 0 || grpc == 0
                ? Optional.empty()
                : Optional.of(NodeEndpoint.newBuilder()
                        .setNode(member.id().value())
                        .setHost(member.host())
                        .setHttpsPort(https)
                        .setGrpcPort(grpc)
                        .build());
    }

    private static int port(String address) {
        try {
            return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
