package io.meshkit.server.wiring;

import io.meshkit.server.access.AccessState;
import io.meshkit.server.access.AuthenticationProvider;
import io.meshkit.server.access.IssuedCertificates;
import io.meshkit.server.access.JoinTokenProvider;
import io.meshkit.server.access.MtlsProvider;
import io.meshkit.server.access.RegionAuthorities;
import io.meshkit.server.access.TokenProvider;
import io.meshkit.server.access.TokenUses;
import io.meshkit.server.config.ConfigException;
import io.meshkit.server.config.ServerConfig;
import io.meshkit.server.jwt.JwksSource;
import io.meshkit.server.jwt.JwtKeys;
import io.meshkit.server.jwt.JwtProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The kinds of credential that callers may present.
 *
 * @param jwtKeys of the issuer, if there is one
 */
record Credentials(List<AuthenticationProvider> providers, Optional<JwtKeys> jwtKeys) {

    static Credentials open(NodeContext node, AccessState access, TokenUses uses, RegionAuthorities regions)
            throws ConfigException, IOException {
        Optional<JwtKeys> jwtKeys = jwtKeys(node);
        List<AuthenticationProvider> providers = new ArrayList<>();
        jwtKeys.ifPresent(keys -> providers.add(new JwtProvider(
                node.live().value("rules for JWTs", now -> jwt(now).rules()), keys, node.clock()::millis)));
        providers.add(new JoinTokenProvider(access));
        providers.add(new TokenProvider(access, uses));
        providers.add(regions);
        providers.add(new MtlsProvider(issued(node.config(), access), node.clock()));
        return new Credentials(List.copyOf(providers), jwtKeys);
    }

    private static IssuedCertificates issued(ServerConfig config, AccessState access) {
        ServerConfig.Bootstrap bootstrap = config.bootstrap();
        return new IssuedCertificates(
                config.clusterId().toString(), bootstrap.issuerCertificate(), bootstrap.issuedOnly(), access::recordOf);
    }

    /** Whether there is an issuer does not change while the node runs. */
    private static ServerConfig.Jwt jwt(ServerConfig config) {
        return Objects.requireNonNull(config.jwt());
    }

    /** A key file must be readable at once; an unreachable issuer does not keep the node from starting. */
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
                node.live()
                        .value(
                                "keys of the JWT issuer",
                                now -> new JwtKeys.Limits(jwt(now).refreshIntervalMs(), jwt(now).staleMaxMs())),
                node.metrics());
        try {
            return Optional.of(node.closing().add("keys of the JWT issuer", keys.start(jwt.keysFile() != null)));
        } catch (IOException e) {
            throw new ConfigException(List.of("authentication.jwt.jwks-file: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Waits up to so many ms. Returns whether the issuer was asked for its keys. */
    boolean awaitKeys(long ms) {
        return jwtKeys.map(keys -> keys.awaitAsked(ms)).orElse(false);
    }
}
