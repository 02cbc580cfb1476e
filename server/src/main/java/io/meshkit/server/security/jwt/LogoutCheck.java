package io.meshkit.server.security.jwt;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.v1.LastLogout;
import io.meshkit.v1.SignInTokens;
import io.omnirelay.internal.secrets.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Date;
import java.util.Optional;

/** Keeps the next person at a browser from being signed in with the session of someone who has logged out. */
final class LogoutCheck {
    private final JwtRules rules;

    LogoutCheck(JwtRules rules) {
        this.rules = rules;
    }

    static String sessionOf(JWTClaimsSet claims) {
        return accountOf(claims) + hash(String.valueOf(claims.getClaim("sid")));
    }

    private static String accountOf(JWTClaimsSet claims) {
        return hash(claims.getSubject()) + ".";
    }

    private static String hash(String text) {
        return Sha256.hex(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the tokens, marked if the person must confirm the account.
     *
     * @param logoutUrl where a browser ends its session at the provider
     * @throws RegistryException if the provider says that the password was entered before the logout
     */
    SignInTokens check(SignInTokens tokens, LastLogout logout, Optional<String> logoutUrl) throws ParseException {
        JWTClaimsSet claims;
        Date authenticated;
        try {
            claims = JWTParser.parse(tokens.getToken()).getJWTClaimsSet();
            authenticated = claims.getDateClaim(IDTokenClaimsSet.AUTH_TIME_CLAIM_NAME);
        } catch (java.text.ParseException e) {
            throw new ParseException("the ID token's auth_time is not a time", e);
        }
        if (authenticated == null) {
            String account = accountOf(claims);
            return logout.getSessionsList().stream()
                            .anyMatch(session -> session.isEmpty() || session.startsWith(account))
                    ? tokens.toBuilder().setLoggedOutAccount(nameOf(claims)).build()
                    : tokens;
        }
        // Both times are from the provider's clock, in whole seconds.
        Duration age = Duration.between(
                authenticated.toInstant(), claims.getIssueTime().toInstant());
        if (age.toSeconds() > logout.getAge().getSeconds() + 1) {
            throw RegistryException.of(
                    ErrorCode.UNAUTHENTICATED,
                    "the browser has signed in with a session from before the last logout, which may be someone else's",
                    "Sign in again in a private window"
                            + logoutUrl
                                    .map(url -> ", or first end that session at " + url)
                                    .orElse("."));
        }
        return tokens;
    }

    private String nameOf(JWTClaimsSet claims) {
        String name = JwtClaims.displayName(claims, rules);
        return name.isEmpty() ? claims.getSubject() : name;
    }
}
