package io.meshkit.server.security.jwt;

import com.codahale.metrics.MetricRegistry;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.server.security.access.PresentedCredentials;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import java.io.IOException;
import java.text.ParseException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;

/** JWTs and key sets. The claims have a target of their own, because a fuzzer cannot sign them. */
public final class JwtFuzzTest extends FuzzTargets {

    private JwtKeys keys;

    @AfterEach
    void stop() throws InterruptedException {
        keys.close();
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        Issuer issuer = new Issuer("registry", "k1", Issuer.NOW_MS);
        JwtRules rules = new JwtRules(
                Issuer.NAME,
                "registry",
                "",
                Set.of(JWSAlgorithm.RS256, JWSAlgorithm.ES256),
                0,
                4_096,
                "sub",
                "groups",
                List.of("email"),
                "jwt:");
        keys = new JwtKeys("jwt", issuer::publicKeys, () -> new JwtKeys.Limits(3_600_000, 0), new MetricRegistry())
                .start(true);
        JwtProvider provider =
                new JwtProvider(List.of(new JwtProvider.TrustedIssuer(() -> rules, keys)), () -> Issuer.NOW_MS);
        JWTClaimsSet claims = issuer.claims(builder -> builder.claim("groups", List.of("admins")));
        String token = issuer.ecToken(claims);
        return List.of(
                FuzzTarget.ofText(
                                "jwt", text -> provider.authenticate(new PresentedCredentials("Bearer " + text, null)))
                        .rejectsWith(RefusedException.class)
                        .seeds(token),
                FuzzTarget.ofText(
                                "jwt-header",
                                header -> provider.authenticate(new PresentedCredentials(
                                        "Bearer " + Base64URL.encode(header) + token.substring(token.indexOf('.')),
                                        null)))
                        .rejectsWith(RefusedException.class)
                        .seeds(new Base64URL(token.substring(0, token.indexOf('.'))).decodeToString()),
                FuzzTarget.ofText("jwt-claims", json -> new JwtClaims(rules).validate(JWTClaimsSet.parse(json)))
                        .rejectsWith(RefusedException.class, ParseException.class)
                        .seeds(claims.toString()),
                FuzzTarget.ofBytes("jwks", set -> JwksSource.parse(set, "the issuer"))
                        .rejectsWith(IOException.class)
                        .seeds(issuer.jwks()));
    }
}
