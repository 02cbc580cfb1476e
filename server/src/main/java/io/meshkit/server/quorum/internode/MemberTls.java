package io.meshkit.server.quorum.internode;

import io.grpc.netty.GrpcSslContexts;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftTls;
import io.meshkit.server.quorum.internode.MemberRevocationCheck.CertificateStatus;
import io.meshkit.server.runtime.config.ServerConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.tls.OneKey;
import io.omnirelay.transport.tls.PemMaterial;
import io.omnirelay.transport.tls.ReloadableManagers;
import io.omnirelay.transport.tls.ReloadableSslContext;
import io.omnirelay.transport.tls.TlsFiles;
import io.omnirelay.transport.tls.TlsWatcher;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/**
 * Provides the mutual TLS 1.3 contexts for connections between members, on both the Raft port and the node port (the
 * other member-to-member RPCs). Reloaded certificates take effect atomically, for new connections. TLS sessions are
 * never resumed, because that would skip checking the other side's certificate. Thread-safe.
 */
public final class MemberTls implements TlsWatcher.Target {
    /**
     * The contexts that were built from one set of certificates.
     *
     * @param clients the client contexts by node id, each created when that node is first called
     */
    private record Contexts(SslContext server, ServerTls material, Map<String, SslContext> clients) {}

    private final ServerConfig config;
    private final MemberRevocationCheck revocationCheck;
    private final ReloadableManagers raftManagers;
    private final OutgoingConnections raftPortConnections = new OutgoingConnections();
    private final OutgoingConnections nodePortConnections = new OutgoingConnections();
    private volatile Contexts currentContexts;
    private volatile Runnable changeListener = () -> {};

    private MemberTls(ServerConfig config, MemberRevocationCheck revocationCheck, ServerTls tls) {
        this.config = config;
        this.revocationCheck = revocationCheck;
        this.raftManagers = new ReloadableManagers(tls);
        this.currentContexts = createContexts(tls);
    }

    /**
     * Reads the configured TLS files.
     *
     * @throws IOException if a file cannot be read
     * @throws IllegalArgumentException if the certificates are invalid
     */
    public static MemberTls open(ServerConfig config, MemberRevocationCheck revocationCheck) throws IOException {
        return new MemberTls(config, revocationCheck, files(config).read());
    }

    static MemberTls create(ServerConfig config, MemberRevocationCheck revocationCheck, ServerTls tls) {
        return new MemberTls(config, revocationCheck, tls);
    }

    public static TlsFiles files(ServerConfig config) {
        return new TlsFiles(
                config.raftTls().certificate(),
                config.raftTls().key(),
                config.raftTls().ca(),
                List.of());
    }

    /**
     * Switches to new certificates.
     *
     * @throws IllegalArgumentException if they are invalid; nothing changes then
     */
    @Override
    public void use(ServerTls tls) {
        Contexts newContexts = createContexts(tls);
        raftManagers.replace(tls);
        currentContexts = newContexts;
        changeListener.run();
    }

    /** Sets the action to run after new certificates have taken effect. */
    public void afterEachChange(Runnable action) {
        changeListener = action;
    }

    /** Returns the problems with new certificates, found by checking that they cover this node's host name. */
    @Override
    public List<String> problems(ServerTls tls) {
        return new MemberHandshake(config).checkHostName(tls);
    }

    /** Returns reloadable key and trust managers for Ratis, which creates its TLS contexts only once. */
    public RaftTls.Reloadable raft() {
        return new RaftTls.Reloadable(
                raftManagers.keyManager(),
                new RevocationTrustManager(raftManagers.trustManager(), revocationCheck, raftPortConnections),
                revocationCheck);
    }

    /**
     * Closes the connections that this node has opened to nodes whose certificates are no longer valid. Inbound
     * connections need no closing, because each call and message on them is checked.
     *
     * @return the affected nodes; the caller must close its remaining connections to them
     */
    public Set<NodeId> closeRevokedConnections() {
        Set<X509Certificate> closedCertificates = new HashSet<>(raftPortConnections.closeMatching(
                certificate -> revocationCheck.statusOf(certificate) != CertificateStatus.GOOD));
        // Keep connections to a removed node's node port open, because that node must be able to learn of its removal.
        closedCertificates.addAll(nodePortConnections.closeMatching(
                certificate -> !revocationCheck.statusOf(certificate).mayBeCalled()));
        return closedCertificates.stream()
                .map(revocationCheck::nodeOf)
                .flatMap(Optional::stream)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Returns the server context of the node port. It accepts any trusted node of this quorum; {@link NodeGate} then
     * decides which RPCs that node may call.
     */
    SslContext serverContext() {
        return new ReloadableSslContext(() -> currentContexts.server());
    }

    /** Returns a context that accepts only the given node as the server. */
    SslContext clientContext(String node) {
        return new ReloadableSslContext(() -> {
            Contexts snapshot = currentContexts;
            return snapshot.clients().computeIfAbsent(node, name -> clientContext(snapshot.material(), name));
        });
    }

    private SslContext clientContext(ServerTls tls, String node) {
        try {
            return clientContext(tls.main(), config.spiffeId(node)::equals);
        } catch (SSLException | GeneralSecurityException e) {
            throw new IllegalStateException(
                    "the member's certificate, key or CA file (tls.raft) is no longer valid", e);
        }
    }

    private Contexts createContexts(ServerTls tls) {
        try {
            // The result is discarded. Building it makes invalid certificates fail here, before anything changes.
            clientContext(tls.main(), config.spiffeId(config.node())::equals);
            String nodeIdPrefix = config.memberSpiffeIdPrefix();
            return new Contexts(
                    serverContext(tls.main(), id -> id.startsWith(nodeIdPrefix)), tls, new ConcurrentHashMap<>());
        } catch (SSLException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "the member's certificate, key or CA file (tls.raft) is not valid: " + e.getMessage(), e);
        }
    }

    private SslContext serverContext(TlsMaterial tls, Predicate<String> isExpectedId)
            throws SSLException, GeneralSecurityException {
        SslContextBuilder builder = SslContextBuilder.forServer(OneKey.of(tls))
                .trustManager(MemberTrust.create(authorities(tls), isExpectedId, revocationCheck, nodePortConnections))
                .clientAuth(ClientAuth.REQUIRE)
                .protocols("TLSv1.3");
        return withoutSessionCache(
                GrpcSslContexts.configure(builder, SslProvider.OPENSSL).build());
    }

    private SslContext clientContext(TlsMaterial tls, Predicate<String> isExpectedId)
            throws SSLException, GeneralSecurityException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .keyManager(OneKey.of(tls))
                .trustManager(MemberTrust.create(authorities(tls), isExpectedId, revocationCheck, nodePortConnections))
                .protocols("TLSv1.3");
        return withoutSessionCache(
                GrpcSslContexts.configure(builder, SslProvider.OPENSSL).build());
    }

    private static SslContext withoutSessionCache(SslContext context) {
        ((OpenSslSessionContext) context.sessionContext()).setSessionCacheEnabled(false);
        return context;
    }

    /** Returns the trusted CAs, which a member's TLS material always includes. */
    private static X509Certificate[] authorities(TlsMaterial tls) {
        return PemMaterial.certificates(Objects.requireNonNull(tls.trustedCaPem()));
    }
}
