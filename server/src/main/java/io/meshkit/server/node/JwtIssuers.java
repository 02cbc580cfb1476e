package io.meshkit.server.node;

import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.jwt.IssuerClient;
import io.meshkit.server.security.jwt.JwksSource;
import io.meshkit.server.security.jwt.JwtKeys;
import io.meshkit.server.security.jwt.JwtProvider.TrustedIssuer;
import io.meshkit.server.security.jwt.OidcFlows;
import io.meshkit.server.security.jwt.SavedKeys;
import io.meshkit.server.security.jwt.SignInService;
import io.omnirelay.internal.secrets.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The issuers whose JWTs a node accepts, and the service with which people sign in at one of them. */
record JwtIssuers(List<TrustedIssuer> trusted, SignInService signIn) {
    /** Starts loading the issuers' keys. An unreadable key file fails the start; an unreachable issuer does not. */
    static JwtIssuers start(NodeContext node) throws ConfigException, IOException {
        List<TrustedIssuer> trusted = new ArrayList<>();
        OidcFlows flows = null;
        for (ServerConfig.Jwt jwt : node.config().jwtIssuers()) {
            int index = trusted.size();
            trusted.add(new TrustedIssuer(
                    node.liveConfig()
                            .value(
                                    "rules of " + jwt.key(),
                                    config -> config.jwtIssuers().get(index).rules()),
                    startKeys(node, jwt)));
            if (!jwt.rules().clientId().isEmpty()) {
                flows = new OidcFlows(jwt, node.config());
            }
        }
        return new JwtIssuers(List.copyOf(trusted), new SignInService(flows, node.config()));
    }

    private static JwtKeys startKeys(NodeContext node, ServerConfig.Jwt jwt) throws ConfigException, IOException {
        JwtKeys.Source source = jwt.keysFile() != null ? JwksSource.file(jwt.keysFile()) : remoteKeys(node, jwt);
        String component = "keys of " + jwt.key();
        Supplier<JwtKeys.Limits> limits = node.liveConfig()
                .value(
                        component,
                        config -> new JwtKeys.Limits(
                                config.get(AuthenticationSettings.JWKS_REFRESH_INTERVAL_MS),
                                config.get(AuthenticationSettings.JWKS_STALE_MAX_MS)));
        JwtKeys keys = new JwtKeys(jwt.rules().prefix().replaceFirst(":.*", ""), source, limits, node.metrics());
        if (source instanceof SavedKeys saved) {
            saved.restoreInto(keys);
        }
        try {
            // Keys from a file are loaded synchronously, and the others in the background.
            return node.shutdownStack().add(component, keys.start(jwt.keysFile() != null));
        } catch (IOException e) {
            throw new ConfigException(List.of(jwt.key() + ".jwks-file: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static SavedKeys remoteKeys(NodeContext node, ServerConfig.Jwt jwt) throws IOException {
        String issuer = jwt.rules().issuer();
        IssuerClient client = new IssuerClient(jwt.ca());
        // The name ties the keys to their origin, so that they are not used once the settings have changed.
        String origin = Sha256.hex((issuer + " " + jwt.keysUrl()).getBytes(StandardCharsets.UTF_8));
        return new SavedKeys(
                jwt.keysUrl() == null ? JwksSource.discovered(issuer, client) : JwksSource.url(jwt.keysUrl(), client),
                node.config().dataDirectory().resolve("jwt-keys-" + origin + ".json"),
                node.clock()::millis);
    }

    /** Waits for the fetches that tokens with unknown keys have requested. Returns true if one finished in time. */
    boolean awaitRequestedFetches(long timeoutMs) {
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        boolean anyFinished = false;
        for (TrustedIssuer issuer : trusted) {
            anyFinished |=
                    issuer.keys().awaitRequestedFetch(TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
        }
        return anyFinished;
    }
}
