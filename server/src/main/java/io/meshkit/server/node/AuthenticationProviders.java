package io.meshkit.server.node;

import io.meshkit.api.RegistryException;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.AuthRecheck;
import io.meshkit.server.security.access.AuthenticationProvider;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.access.IssuedCertificates;
import io.meshkit.server.security.access.JoinTokenProvider;
import io.meshkit.server.security.access.MtlsProvider;
import io.meshkit.server.security.access.TokenProvider;
import io.meshkit.server.security.access.TokenUseRecorder;
import io.meshkit.server.security.access.TokenUses;
import io.meshkit.server.security.jwt.JwksSource;
import io.meshkit.server.security.jwt.JwtKeys;
import io.meshkit.server.security.jwt.JwtProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Creates the authenticator of a node, which accepts JWTs, join tokens, access tokens and client certificates. */
final class AuthenticationProviders {
    private AuthenticationProviders() {}

    static Authenticator authenticator(NodeContext node, ClientState clients, NodeServices nodeServices)
            throws ConfigException, IOException {
        AccessState access = clients.access();
        TokenUses tokenUses = new TokenUses(node.clock()::nanos, node.clock()::millis);
        node.shutdownStack()
                .add(
                        "token usage recorder",
                        TokenUseRecorder.start(tokenUses, nodeServices.replica(), nodeServices::submit));
        Optional<JwtKeys> jwtKeys = jwtKeys(node);
        List<AuthenticationProvider> providers = new ArrayList<>();
        jwtKeys.ifPresent(keys -> providers.add(new JwtProvider(
                node.liveConfig()
                        .value(
                                "rules for JWTs",
                                currentConfig -> jwt(currentConfig).rules()),
                keys,
                node.clock()::millis)));
        providers.add(new JoinTokenProvider(access));
        providers.add(new TokenProvider(access, tokenUses));
        // Rejects certificates of other regions' CAs that the registry has no record of. Must precede MtlsProvider.
        providers.add(clients.regionAuthorities());
        providers.add(new MtlsProvider(issuedCertificates(node.config(), access), node.clock()));
        // A credential may be too new for this node. Before rejecting it, wait for both a refresh of the JWT keys and a
        // read barrier (hence the non-short-circuit OR), and check again if either succeeds.
        AuthRecheck recheck = new AuthRecheck(
                nodeServices.readiness()::requireAccepting,
                timeoutMs ->
                        jwtKeys.map(keys -> keys.awaitRequestedFetch(timeoutMs)).orElse(false)
                                | tryReadBarrier(nodeServices.barrier(), timeoutMs),
                System::nanoTime);
        return new Authenticator(List.copyOf(providers), access, recheck, clients.denials());
    }

    private static boolean tryReadBarrier(ReadBarrier barrier, long timeoutMs) {
        try {
            barrier.confirm(Deadline.inMs(timeoutMs));
            return true;
        } catch (RegistryException e) {
            return false;
        }
    }

    private static IssuedCertificates issuedCertificates(ServerConfig config, AccessState access) {
        ServerConfig.Bootstrap bootstrap = config.bootstrap();
        return new IssuedCertificates(
                config.clusterId().toString(),
                bootstrap.issuerCertificate(),
                bootstrap.issuedOnly(),
                access::findRecordedSerial);
    }

    /** Returns the JWT settings, which a reload cannot remove. */
    private static ServerConfig.Jwt jwt(ServerConfig config) {
        return Objects.requireNonNull(config.jwt());
    }

    /**
     * Starts loading the JWT issuer's keys, if configured. An unreadable key file fails the start; an unreachable URL
     * does not.
     */
    private static Optional<JwtKeys> jwtKeys(NodeContext node) throws ConfigException, IOException {
        ServerConfig.Jwt jwt = node.config().jwt();
        if (jwt == null) {
            return Optional.empty();
        }
        JwtKeys.Source source = jwt.keysFile() != null
                ? JwksSource.file(jwt.keysFile())
                : JwksSource.url(Objects.requireNonNull(jwt.keysUrl()), jwt.ca());
        JwtKeys keys = new JwtKeys(
                source,
                node.liveConfig()
                        .value(
                                "keys of the JWT issuer",
                                currentConfig -> new JwtKeys.Limits(
                                        jwt(currentConfig).refreshIntervalMs(),
                                        jwt(currentConfig).staleMaxMs())),
                node.metrics());
        try {
            // Keys from a file are loaded synchronously, and those from a URL in the background.
            return Optional.of(node.shutdownStack().add("keys of the JWT issuer", keys.start(jwt.keysFile() != null)));
        } catch (IOException e) {
            throw new ConfigException(List.of("authentication.jwt.jwks-file: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
