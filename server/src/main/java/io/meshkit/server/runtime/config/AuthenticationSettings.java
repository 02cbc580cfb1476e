package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.path;
import static io.meshkit.server.runtime.config.Setting.text;

import com.nimbusds.jose.JWSAlgorithm;
import io.meshkit.domain.access.AccessChecks;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares the {@code authentication.jwt.*} settings, with which a node accepts JWTs from an external identity
 * provider, and validates their values.
 */
final class AuthenticationSettings {
    private static final String JWT = "authentication.jwt.";

    private AuthenticationSettings() {}

    static final List<Setting> ALL = List.of(
            text(
                            JWT + "issuer",
                            "",
                            "Issuer (iss claim) whose JWTs are accepted. Empty: JWT authentication is off. Use the same"
                                    + " value on every node.")
                    .hazard("anyone with the issuer's keys can act as any principal whose name begins with"
                            + " authentication.jwt.prefix"),
            text(JWT + "audience", "", "Audience that the aud claim must contain. Empty: cluster.id.")
                    .hazard("with a shared audience, tokens meant for other services are accepted here too")
                    .reloadable(),
            path(JWT + "jwks-file", "", "JWK Set file with the issuer's public keys; set either this or jwks-url."),
            text(JWT + "jwks-url", "", "https URL of the issuer's JWK Set; set either this or jwks-file."),
            path(
                    JWT + "jwks-ca",
                    "",
                    "PEM file of the CAs that verify the server of jwks-url. Empty: the system's" + " CAs."),
            number(
                            JWT + "jwks-refresh-interval-ms",
                            "ms",
                            300_000,
                            1_000,
                            86_400_000,
                            "How often the keys are refreshed. A token signed by an unknown key triggers a refresh, at"
                                    + " most every 10 s.")
                    .hazard("a key that the issuer has withdrawn is accepted for up to this long")
                    .reloadable(),
            number(
                            JWT + "jwks-stale-max-ms",
                            "ms",
                            86_400_000,
                            0,
                            31_622_400_000L,
                            "How long cached keys stay valid while refreshing fails.")
                    .zeroMeans("until the node stops")
                    .hazard("too low: all JWTs are refused while the issuer is unreachable")
                    .reloadable(),
            text(
                            JWT + "algorithms",
                            "RS256,PS256,ES256",
                            "Accepted signature algorithms, comma-separated:" + " "
                                    + String.join(", ", JwtRules.ALGORITHMS) + ".")
                    .reloadable(),
            number(
                            JWT + "clock-skew-ms",
                            "ms",
                            30_000,
                            0,
                            300_000,
                            "Allowed difference between the issuer's clock and the node's.")
                    .zeroMeans("none")
                    .reloadable(),
            number(JWT + "token-bytes-max", "bytes", 8_192, 512, 65_536, "Maximum size of a JWT.")
                    .reloadable(),
            text(JWT + "principal-claim", "sub", "The claim that names the principal.")
                    .reloadable(),
            text(JWT + "groups-claim", "groups", "The claim that names the groups: a string or a list of strings.")
                    .reloadable(),
            text(
                            JWT + "prefix",
                            "jwt:",
                            "Prefix added to the principal and to each group, in bindings and in the audit history.")
                    .hazard("if other principals' names begin with it, the issuer can impersonate them")
                    .reloadable());

    /** Returns the JWT configuration, or null if no issuer is set. Invalid values are added to {@code problems}. */
    static ServerConfig.@Nullable Jwt parse(ResolvedSettings values, List<String> problems) {
        String issuer = values.text(JWT + "issuer");
        String file = values.text(JWT + "jwks-file");
        String url = values.text(JWT + "jwks-url");
        if (issuer.isEmpty()) {
            if (!file.isEmpty() || !url.isEmpty()) {
                // Keys are configured, but no issuer.
                problems.add(
                        "authentication.jwt.issuer is required when jwks-file or jwks-url is set; set it to the iss"
                                + " claim of the tokens");
            }
            return null;
        }
        if (file.isEmpty() == url.isEmpty()) {
            problems.add(
                    file.isEmpty()
                            ? "authentication.jwt.jwks-file or authentication.jwt.jwks-url must be given, because"
                                    + " authentication.jwt.issuer is set"
                            : "authentication.jwt.jwks-file and authentication.jwt.jwks-url are both set; remove one");
        }
        if (!url.isEmpty() && !isHttps(url)) {
            problems.add("authentication.jwt.jwks-url: '" + url + "' is not an https URL with a host");
        }
        String prefix = values.text(JWT + "prefix");
        // Append a sample character to test whether the prefix can begin a valid principal name.
        if (!AccessChecks.isPrincipal(prefix + "x") || prefix.startsWith("spiffe:")) {
            problems.add("authentication.jwt.prefix: '" + prefix
                    + "' is not a valid prefix for principals: use letters, digits and . _ @ : / + = -, start"
                    + " with a letter or digit, and avoid the reserved prefixes meshkit:, system: and spiffe:");
        }
        String audience = values.text(JWT + "audience");
        return new ServerConfig.Jwt(
                new JwtRules(
                        issuer,
                        audience.isEmpty() ? values.text("cluster.id") : audience,
                        parseAlgorithms(values.text(JWT + "algorithms"), problems),
                        values.number(JWT + "clock-skew-ms"),
                        (int) values.number(JWT + "token-bytes-max"),
                        values.text(JWT + "principal-claim"),
                        values.text(JWT + "groups-claim"),
                        prefix),
                file.isEmpty() ? null : values.path(JWT + "jwks-file"),
                url.isEmpty() || !isHttps(url) ? null : URI.create(url),
                values.text(JWT + "jwks-ca").isEmpty() ? null : values.path(JWT + "jwks-ca"),
                values.number(JWT + "jwks-refresh-interval-ms"),
                values.number(JWT + "jwks-stale-max-ms"));
    }

    private static boolean isHttps(String url) {
        try {
            URI uri = URI.create(url);
            return "https".equals(uri.getScheme()) && uri.getHost() != null && uri.getUserInfo() == null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static Set<JWSAlgorithm> parseAlgorithms(String text, List<String> problems) {
        Set<String> names =
                Stream.of(text.split(",", -1)).map(String::trim).collect(Collectors.toCollection(TreeSet::new));
        for (String name : names) {
            if (!JwtRules.ALGORITHMS.contains(name)) {
                problems.add("authentication.jwt.algorithms: '" + name + "' is not one of "
                        + String.join(", ", JwtRules.ALGORITHMS));
            }
        }
        return names.stream()
                .filter(JwtRules.ALGORITHMS::contains)
                .map(JWSAlgorithm::parse)
                .collect(Collectors.toUnmodifiableSet());
    }
}
