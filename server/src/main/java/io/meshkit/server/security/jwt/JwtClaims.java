package io.meshkit.server.security.jwt;

import com.nimbusds.jwt.JWTClaimsSet;
import io.meshkit.domain.access.AccessChecks;
import io.meshkit.domain.access.ExternalNames;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.v1.Credential;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the claims of a JWT whose signature has been verified, and derives the caller from them: its principal, its
 * groups and the widest access scope that it may use. Thread-safe.
 */
final class JwtClaims {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:-]{1,128}");
    private static final String SCOPE_PREFIX = "mesh.";

    private final JwtRules rules;

    JwtClaims(JwtRules rules) {
        this.rules = rules;
    }

    /**
     * The caller and validity period of a token.
     *
     * @param notBeforeMs Unix ms, or 0 if there is none
     * @param expiresAtMs Unix ms, without the clock skew
     */
    record ValidatedClaims(Caller caller, long notBeforeMs, long expiresAtMs) {
        void requireValidAt(long nowMs, long skewMs) throws RefusedException {
            if (nowMs >= expiresAtMs + skewMs) {
                throw new RefusedException(
                        "the JWT has expired",
                        "Get a new token from the issuer. If you have signed in, run: omnirelay login");
            }
            if (nowMs < notBeforeMs - skewMs) {
                throw new RefusedException(
                        "the JWT is not valid yet",
                        "Wait until the time in its nbf claim, or check the clocks of the issuer and the registry.");
            }
        }
    }

    ValidatedClaims validate(JWTClaimsSet claims) throws RefusedException {
        boolean isForClient =
                !rules.clientId().isEmpty() && claims.getAudience().contains(rules.clientId());
        if (!isForClient && !claims.getAudience().contains(rules.audience())) {
            throw new RefusedException(
                    "the JWT is for another audience",
                    "Get a token whose aud claim contains the audience that the registry's settings have for its"
                            + " issuer. The default is the registry's cluster.id.");
        }
        Date expiry = claims.getExpirationTime();
        if (expiry == null || expiry.getTime() <= 0) {
            throw new RefusedException("the JWT has no expiration time", "Configure the issuer to set the exp claim.");
        }
        // The configured prefix keeps JWT principals and groups apart from those of other authentication methods.
        String principal = rules.prefix() + stringOrEmpty(claims.getClaim(rules.principalClaim()));
        if (claims.getClaim(rules.principalClaim()) == null) {
            throw new RefusedException(
                    "the JWT has no claim " + rules.principalClaim(),
                    "Get a token with that claim, which the registry uses as the principal name, or change"
                            + " the issuer's principal-claim in the registry's settings.");
        }
        if (principal.equals(rules.prefix()) || !AccessChecks.isPrincipal(principal)) {
            throw new RefusedException(
                    "the JWT's claim " + rules.principalClaim() + " is not a valid principal name",
                    "The claim must have 1 to "
                            + (ExternalNames.BYTES_MAX - rules.prefix().length())
                            + " bytes of visible characters other than *. To use another claim, change the issuer's"
                            + " principal-claim in the registry's settings.");
        }
        Credential credential = Credential.newBuilder()
                .setMethod(Caller.JWT_METHOD)
                .setId(id(claims))
                .setDisplayName(displayName(claims))
                .addAllGroups(groups(claims))
                .setExpiresAtMs(saturatedAdd(expiry.getTime(), rules.clockSkewMs()))
                .setIssuedAtMs(earliestIssueMs(claims))
                .setScopeMax(scopeMax(claims))
                .build();
        Date notBefore = claims.getNotBeforeTime();
        return new ValidatedClaims(
                new Caller(principal, credential), notBefore == null ? 0 : notBefore.getTime(), expiry.getTime());
    }

    /** If the issuer's clock is ahead, a JWT from before the end of a principal's access would seem to be newer. */
    private long earliestIssueMs(JWTClaimsSet claims) {
        Date issued = claims.getIssueTime();
        return issued == null ? 0 : Math.max(rules.clockSkewMs(), issued.getTime()) - rules.clockSkewMs();
    }

    private static long saturatedAdd(long ms, long addedMs) {
        return ms > Long.MAX_VALUE - addedMs ? Long.MAX_VALUE : ms + addedMs;
    }

    private static String id(JWTClaimsSet claims) {
        String id = claims.getJWTID();
        return id != null && ID.matcher(id).matches() ? id : "";
    }

    /** Returns the token's groups, prefixed and sorted. Omits those that no binding could name. */
    private List<String> groups(JWTClaimsSet claims) {
        return stringsIn(claims.getClaim(rules.groupsClaim()))
                .map(group -> rules.prefix() + group)
                .filter(AccessChecks::isGroup)
                .distinct()
                .sorted()
                // Thousands of cached tokens can list the same hundreds of groups.
                .map(String::intern)
                .toList();
    }

    private String displayName(JWTClaimsSet claims) {
        return rules.nameClaims().stream()
                .map(name -> stringOrEmpty(claims.getClaim(name)).strip())
                .filter(ExternalNames::isVisible)
                .findFirst()
                .orElse("");
    }

    /** Returns the widest registry scope that the token claims, or UNSPECIFIED (no limit) if it claims none. */
    private static Scope scopeMax(JWTClaimsSet claims) throws RefusedException {
        List<String> registryScopes = Stream.of("scope", "scp")
                .flatMap(name -> stringsIn(claims.getClaim(name)))
                .flatMap(text -> Stream.of(text.split(" ", -1)))
                .filter(text -> text.startsWith(SCOPE_PREFIX))
                .toList();
        Scope widest = Scope.SCOPE_UNSPECIFIED;
        for (String name : registryScopes) {
            Scope scope = RpcRule.scope(name);
            // A wider scope has a higher enum number. An unknown name gives UNSPECIFIED, which is 0.
            widest = scope.getNumber() > widest.getNumber() ? scope : widest;
        }
        if (!registryScopes.isEmpty() && widest == Scope.SCOPE_UNSPECIFIED) {
            throw new RefusedException(
                    "all mesh.* scopes in the JWT are unknown",
                    "Use mesh.observe, mesh.read, mesh.operate or mesh.admin, or omit the mesh.* scopes.");
        }
        return widest;
    }

    private static String stringOrEmpty(@Nullable Object claim) {
        return claim instanceof String text ? text : "";
    }

    /** Returns the strings in a claim that is either a string or a list. */
    private static Stream<String> stringsIn(@Nullable Object claim) {
        if (claim instanceof Collection<?> list) {
            return list.stream().filter(String.class::isInstance).map(Objects::toString);
        }
        return Stream.of(stringOrEmpty(claim)).filter(text -> !text.isEmpty());
    }
}
