package io.meshkit.server.runtime.config;

import com.nimbusds.jose.JWSAlgorithm;
import io.meshkit.domain.access.AccessChecks;
import java.net.URI;
import java.nio.file.Path;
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
public final class AuthenticationSettings {

    static final Section ALL = new Section();

    public static final Setting<String> ISSUER = ALL.text("authentication.jwt.issuer", "")
            .means("Issuer (iss claim) whose JWTs are accepted. Empty: JWT authentication is off. Use the same value"
                    + " on every node.")
            .hazard("anyone with the issuer's keys can act as any principal whose name begins with"
                    + " authentication.jwt.prefix");
    public static final Setting<String> AUDIENCE = ALL.text("authentication.jwt.audience", "")
            .means("Audience that the aud claim must contain. Empty: cluster.id.")
            .hazard("with a shared audience, tokens meant for other services are accepted here too")
            .reloadable();
    public static final Setting<Path> JWKS_FILE = ALL.path("authentication.jwt.jwks-file", "")
            .means("JWK Set file with the issuer's public keys; set either this or jwks-url.");
    public static final Setting<String> JWKS_URL = ALL.text("authentication.jwt.jwks-url", "")
            .means("https URL of the issuer's JWK Set; set either this or jwks-file.");
    public static final Setting<Path> JWKS_CA = ALL.path("authentication.jwt.jwks-ca", "")
            .means("PEM file of the CAs that verify the server of jwks-url. Empty: the system's CAs.");
    public static final Setting<Long> JWKS_REFRESH_INTERVAL_MS = ALL.number(
                    "authentication.jwt.jwks-refresh-interval-ms", "ms", 300_000, 1_000, 86_400_000)
            .means("How often the keys are refreshed. A token signed by an unknown key triggers a refresh, at most"
                    + " every 10 s.")
            .hazard("a key that the issuer has withdrawn is accepted for up to this long")
            .reloadable();
    public static final Setting<Long> JWKS_STALE_MAX_MS = ALL.number(
                    "authentication.jwt.jwks-stale-max-ms", "ms", 86_400_000, 0, 31_622_400_000L)
            .means("How long cached keys stay valid while refreshing fails.")
            .zeroMeans("until the node stops")
            .hazard("too low: all JWTs are refused while the issuer is unreachable")
            .reloadable();
    public static final Setting<String> ALGORITHMS = ALL.text("authentication.jwt.algorithms", "RS256,PS256,ES256")
            .means("Accepted signature algorithms, comma-separated: " + String.join(", ", JwtRules.ALGORITHMS) + ".")
            .reloadable();
    public static final Setting<Long> CLOCK_SKEW_MS = ALL.number(
                    "authentication.jwt.clock-skew-ms", "ms", 30_000, 0, 300_000)
            .means("Allowed difference between the issuer's clock and the node's.")
            .zeroMeans("none")
            .reloadable();
    public static final Setting<Integer> TOKEN_BYTES_MAX = ALL.integer(
                    "authentication.jwt.token-bytes-max", "bytes", 8_192, 512, 65_536)
            .means("Maximum size of a JWT.")
            .reloadable();
    public static final Setting<String> PRINCIPAL_CLAIM = ALL.text("authentication.jwt.principal-claim", "sub")
            .means("The claim that names the principal.")
            .reloadable();
    public static final Setting<String> GROUPS_CLAIM = ALL.text("authentication.jwt.groups-claim", "groups")
            .means("The claim that names the groups: a string or a list of strings.")
            .reloadable();
    public static final Setting<String> PREFIX = ALL.text("authentication.jwt.prefix", "jwt:")
            .means("Prefix added to the principal and to each group, in bindings and in the audit history.")
            .hazard("if other principals' names begin with it, the issuer can impersonate them")
            .reloadable();

    private AuthenticationSettings() {}

    /** Returns the JWT configuration, or null if no issuer is set. Invalid values are added to {@code problems}. */
    static ServerConfig.@Nullable Jwt parse(ResolvedSettings values, List<String> problems) {
        String issuer = values.get(ISSUER);
        Path file = values.getOrNull(JWKS_FILE);
        String url = values.get(JWKS_URL);
        if (issuer.isEmpty()) {
            if (file != null || !url.isEmpty()) {
                // Keys are configured, but no issuer.
                problems.add(
                        "authentication.jwt.issuer is required when jwks-file or jwks-url is set; set it to the iss"
                                + " claim of the tokens");
            }
            return null;
        }
        if ((file == null) == url.isEmpty()) {
            problems.add(
                    file == null
                            ? "authentication.jwt.jwks-file or authentication.jwt.jwks-url must be given, because"
                                    + " authentication.jwt.issuer is set"
                            : "authentication.jwt.jwks-file and authentication.jwt.jwks-url are both set; remove one");
        }
        if (!url.isEmpty() && !isHttps(url)) {
            problems.add("authentication.jwt.jwks-url: '" + url + "' is not an https URL with a host");
        }
        String prefix = values.get(PREFIX);
        // Append a sample character to test whether the prefix can begin a valid principal name.
        if (!AccessChecks.isPrincipal(prefix + "x") || prefix.startsWith("spiffe:")) {
            problems.add("authentication.jwt.prefix: '" + prefix
                    + "' is not a valid prefix for principals: use letters, digits and . _ @ : / + = -, start"
                    + " with a letter or digit, and avoid the reserved prefixes meshkit:, system: and spiffe:");
        }
        String audience = values.get(AUDIENCE);
        return new ServerConfig.Jwt(
                new JwtRules(
                        issuer,
                        audience.isEmpty() ? values.get(NodeSettings.CLUSTER_ID) : audience,
                        parseAlgorithms(values.get(ALGORITHMS), problems),
                        values.get(CLOCK_SKEW_MS),
                        values.get(TOKEN_BYTES_MAX),
                        values.get(PRINCIPAL_CLAIM),
                        values.get(GROUPS_CLAIM),
                        prefix),
                file,
                url.isEmpty() || !isHttps(url) ? null : URI.create(url),
                values.getOrNull(JWKS_CA),
                values.get(JWKS_REFRESH_INTERVAL_MS),
                values.get(JWKS_STALE_MAX_MS));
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
