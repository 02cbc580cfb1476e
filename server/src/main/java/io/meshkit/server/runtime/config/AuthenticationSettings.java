package io.meshkit.server.runtime.config;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.oauth2.sdk.auth.Secret;
import io.meshkit.domain.access.AccessChecks;
import io.meshkit.domain.access.ExternalNames;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares the {@code authentication.*} settings, with which a node accepts JWTs from external identity
 * providers, and validates their values.
 */
public final class AuthenticationSettings {

    static final Section ALL = new Section();

    private static final IssuerSettings SINGLE =
            IssuerSettings.declare(ALL, "authentication.jwt").withReloadableClaims();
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
                    "authentication.jwt.token-bytes-max", "bytes", 16_384, 512, 65_536)
            .means("Maximum size of a JWT. The limit on headers follows it, but only at a restart.")
            .reloadable();
    public static final Setting<String> PREFIX = ALL.text("authentication.jwt.prefix", "jwt:")
            .means("Prefix added to the principal and to each group from authentication.jwt.issuer.")
            .hazard("if other principals' names begin with it, the issuer can impersonate them")
            .reloadable();

    private static final Setting<String> NAME = ALL.text("authentication.issuers[].name", null)
            .means("Name of a further issuer. Its principals and groups have the prefix `jwt.NAME:`. The settings of"
                    + " authentication.jwt that are not repeated here apply to all issuers.");
    private static final IssuerSettings LISTED = IssuerSettings.declare(ALL, "authentication.issuers[]");
    public static final Setting<String> SCOPES = ALL.text("authentication.sign-in.scopes", "")
            .means("Scopes to request, comma-separated. Empty: those of profile, email, groups and offline_access"
                    + " that the provider offers.");
    public static final Setting<Boolean> CONSENT = ALL.toggle("authentication.sign-in.consent", true)
            .means("Whether offline_access is requested with prompt=consent, as OpenID Connect requires. Turn it off"
                    + " if only administrators may consent at your provider.");

    private static final Pattern ISSUER_NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");
    private static final Set<String> LOOPBACK_HOSTS = Set.of("127.0.0.1", "[::1]", "localhost");

    private AuthenticationSettings() {}

    public static final Setting<Boolean> END_SESSION = ALL.toggle("authentication.sign-in.end-session", true)
            .means(
                    "Whether logging out of the console opens the provider's page for ending its session. Turn it off if that page needs the ID token.");

    /** Returns the issuers whose JWTs are accepted. Invalid values are added to {@code problems}. */
    static List<ServerConfig.Jwt> parse(ResolvedSettings values, List<String> problems) {
        Set<JWSAlgorithm> algorithms = parseAlgorithms(values.get(ALGORITHMS), problems);
        List<ServerConfig.Jwt> issuers = new ArrayList<>();
        if (!values.get(SINGLE.issuer()).isEmpty()) {
            String prefix = values.get(PREFIX);
            // Append a sample character to test whether the prefix can begin a valid principal name.
            if (!AccessChecks.isPrincipal(prefix + "x") || prefix.startsWith("spiffe:")) {
                problems.add("authentication.jwt.prefix: '" + prefix
                        + "' is not a valid prefix for principals: use letters, digits and . _ @ : / + = -, start"
                        + " with a letter or digit, and avoid the reserved prefixes meshkit:, system: and spiffe:");
            }
            issuers.add(issuer(values, SINGLE, 0, prefix, algorithms, problems));
        } else if (Stream.of(SINGLE.jwksFile(), SINGLE.jwksUrl(), SINGLE.clientId())
                .anyMatch(setting -> values.getOrNull(setting) != null)) {
            problems.add("authentication.jwt.issuer is required when client-id, jwks-file or jwks-url is set; set it"
                    + " to the iss claim of the tokens");
        }
        issuers.addAll(values.list(NAME, index -> {
            String name = values.get(NAME, index);
            if (!ISSUER_NAME.matcher(name).matches()) {
                problems.add("authentication.issuers[" + index + "].name: '" + name
                        + "' is not valid: use 1 to 32 lower-case letters, digits or hyphens, starting with a letter");
            }
            return issuer(values, LISTED, index, ExternalNames.NAMED_ISSUER_PREFIX + name + ":", algorithms, problems);
        }));
        for (int i = 0; i < issuers.size(); i++) {
            for (ServerConfig.Jwt earlier : issuers.subList(0, i)) {
                checkDistinct(earlier, issuers.get(i), problems);
            }
        }
        return List.copyOf(issuers);
    }

    private static ServerConfig.Jwt issuer(
            ResolvedSettings values,
            IssuerSettings settings,
            int index,
            String prefix,
            Set<JWSAlgorithm> algorithms,
            List<String> problems) {
        String key = settings.issuer().key().replace("[]", "[" + index + "]").replaceFirst("\\.issuer$", "");
        String issuer = values.get(settings.issuer(), index);
        String clientId = values.get(settings.clientId(), index);
        String secret = values.get(settings.clientSecret(), index);
        String audience = values.get(settings.audience(), index);
        Path file = values.getOrNull(settings.jwksFile(), index);
        String url = values.get(settings.jwksUrl(), index);
        if (file != null && !url.isEmpty()) {
            problems.add(key + ".jwks-file and " + key + ".jwks-url are both set; remove one");
        }
        if (!url.isEmpty() && !isSecureUrl(url)) {
            problems.add(key + ".jwks-url: '" + url + "' is not an https URL with a host");
        }
        boolean needsDiscovery = (file == null && url.isEmpty()) || !clientId.isEmpty();
        if (needsDiscovery && !isSecureUrl(issuer)) {
            problems.add(key + ".issuer: '" + issuer + "' is not an https URL with a host; correct it, or set"
                    + " jwks-file or jwks-url and no client-id");
        }
        return new ServerConfig.Jwt(
                key,
                new JwtRules(
                        issuer,
                        audience.isEmpty() ? values.get(NodeSettings.CLUSTER_ID) : audience,
                        clientId,
                        algorithms,
                        values.get(CLOCK_SKEW_MS),
                        values.get(TOKEN_BYTES_MAX),
                        values.get(settings.principalClaim(), index),
                        values.get(settings.groupsClaim(), index),
                        List.of(values.get(settings.nameClaims(), index).strip().split("\\s*,\\s*", -1)),
                        prefix),
                file,
                isSecureUrl(url) ? URI.create(url) : null,
                values.getOrNull(settings.jwksCa(), index),
                secret.isEmpty() ? null : new Secret(secret));
    }

    private static void checkDistinct(ServerConfig.Jwt earlier, ServerConfig.Jwt later, List<String> problems) {
        JwtRules one = earlier.rules();
        JwtRules other = later.rules();
        String both = earlier.key() + " and " + later.key();
        if (one.issuer().equals(other.issuer())) {
            problems.add(both + " have the same issuer; remove one");
        }
        if (one.prefix().startsWith(other.prefix()) || other.prefix().startsWith(one.prefix())) {
            problems.add(both + " could produce the same names, because their prefixes are " + one.prefix() + " and "
                    + other.prefix() + "; change a name or the prefix");
        }
        if (!one.clientId().isEmpty() && !other.clientId().isEmpty()) {
            problems.add(both + " both have a client-id, but people sign in at only one issuer; remove one");
        }
    }

    /** Returns true for an https URL, and for an http URL on this machine. */
    public static boolean isSecureUrl(String url) {
        try {
            URI uri = URI.create(url);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme()) && LOOPBACK_HOSTS.contains(uri.getHost())));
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
