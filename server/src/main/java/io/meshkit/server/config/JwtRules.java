package io.meshkit.server.config;

import com.nimbusds.jose.JWSAlgorithm;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The conditions for accepting a JWT.
 *
 * @param issuer         its {@code iss}
 * @param audience       that its {@code aud} must name
 * @param algorithms     accepted for its signature, all asymmetric
 * @param clockSkewMs    by which the issuer's clock may differ
 * @param tokenBytesMax  its largest size
 * @param principalClaim that names the principal
 * @param groupsClaim    that names the groups
 * @param prefix         before the principal and each group, so that the issuer cannot name any other kind of principal
 */
public record JwtRules(
        String issuer,
        String audience,
        Set<JWSAlgorithm> algorithms,
        long clockSkewMs,
        int tokenBytesMax,
        String principalClaim,
        String groupsClaim,
        String prefix) {
    /**
     * All algorithms that can be configured. HMAC is missing because its key would be secret, not public, and
     * {@code none} because it is no signature.
     */
    public static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

    public JwtRules {
        algorithms = Set.copyOf(algorithms);
        for (JWSAlgorithm algorithm : algorithms) {
            if (!ALGORITHMS.contains(algorithm.getName())) {
                throw new IllegalArgumentException(algorithm + " is none of " + ALGORITHMS);
            }
        }
    }

    /** In alphabetical order, separated by commas. */
    public String algorithmNames() {
        return algorithms.stream().map(JWSAlgorithm::getName).collect(Collectors.toCollection(TreeSet::new)).stream()
                .collect(Collectors.joining(", "));
    }
}
