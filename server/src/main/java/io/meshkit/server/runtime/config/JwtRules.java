package io.meshkit.server.runtime.config;

import com.nimbusds.jose.JWSAlgorithm;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The conditions under which a node accepts the JWTs of one issuer.
 *
 * @param issuer the required {@code iss} claim
 * @param audience the value that the {@code aud} claim must contain
 * @param clientId the audience of the tokens that people get by signing in, which is accepted too; may be empty
 * @param algorithms the accepted signature algorithms, all asymmetric
 * @param clockSkewMs the tolerated difference from the issuer's clock
 * @param tokenBytesMax the maximum size of a token
 * @param principalClaim the claim that names the principal
 * @param groupsClaim the claim that names the groups
 * @param nameClaims the claims that may have a display name, in order of preference
 * @param prefix prepended to the principal and each group, so that the issuer cannot impersonate other principals
 */
public record JwtRules(
        String issuer,
        String audience,
        String clientId,
        Set<JWSAlgorithm> algorithms,
        long clockSkewMs,
        int tokenBytesMax,
        String principalClaim,
        String groupsClaim,
        List<String> nameClaims,
        String prefix) {
    /**
     * All algorithms that can be configured. HMAC is excluded because it needs a shared secret, and {@code none}
     * because it is unsigned.
     */
    public static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

    public JwtRules {
        algorithms = Set.copyOf(algorithms);
        nameClaims = List.copyOf(nameClaims);
        for (JWSAlgorithm algorithm : algorithms) {
            if (!ALGORITHMS.contains(algorithm.getName())) {
                throw new IllegalArgumentException(algorithm + " is not one of " + ALGORITHMS);
            }
        }
    }

    /** Returns the accepted algorithms, sorted and comma-separated. */
    public String algorithmNames() {
        return algorithms.stream().map(JWSAlgorithm::getName).collect(Collectors.toCollection(TreeSet::new)).stream()
                .collect(Collectors.joining(", "));
    }
}
