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
import io.meshkit.v1.GroupsProblem;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the claims of a JWT whose signature has been verified, and derives the caller from them: its principal, its
 * groups and the widest access scope that it may use. Thread-safe.
 */
final class JwtClaims {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:-]{1,128}");
    private static final String SCOPE_PREFIX = "mesh.";
    private static final String EMAIL = "email";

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
        requireOurs(claims);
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
        if (rules.principalClaim().equals(EMAIL) && hasUnverifiedEmail(claims)) {
            throw new RefusedException(
                    "the JWT's e-mail address is not verified",
                    "Verify the address at the issuer, and get a new token. If you have signed in, run: omnirelay login");
        }
        List<Object> groups = valuesAt(claims.getClaims(), rules.groupsClaim()).toList();
        Credential credential = Credential.newBuilder()
                .setMethod(Caller.JWT_METHOD)
                .setId(id(claims))
                .setDisplayName(displayName(claims, rules))
                .addAllGroups(groupNames(groups))
                .setGroupsProblem(groupsProblem(claims, groups))
                .setExpiresAtMs(saturatedAdd(expiry.getTime(), rules.clockSkewMs()))
                .setIssuedAtMs(earliestIssueMs(claims))
                .setScopeMax(scopeMax(claims))
                .build();
        Date notBefore = claims.getNotBeforeTime();
        return new ValidatedClaims(
                new Caller(principal, credential), notBefore == null ? 0 : notBefore.getTime(), expiry.getTime());
    }

    private void requireOurs(JWTClaimsSet claims) throws RefusedException {
        List<String> audiences = claims.getAudience();
        if (!rules.audience().equals(rules.clientId()) && audiences.contains(rules.audience())) {
            return;
        }
        if (rules.clientId().isEmpty() || !audiences.contains(rules.clientId())) {
            throw new RefusedException(
                    "the JWT is for another audience",
                    "Get a token whose aud claim contains the audience that the registry's settings have for its"
                            + " issuer. The default is the registry's cluster.id.");
        }
        // Keycloak adds our client to the audiences of other applications' tokens. See OpenID Connect Core, 3.1.3.7.
        Object party = claims.getClaim("azp");
        if (party == null ? audiences.size() > 1 : !party.equals(rules.clientId())) {
            throw new RefusedException(
                    "the JWT was issued to another application",
                    "Get a token whose azp claim is the registry's client-id, for example with: omnirelay login");
        }
    }

    /** Issuers that do not verify addresses omit the claim, and some send it as a text. */
    private static boolean hasUnverifiedEmail(JWTClaimsSet claims) {
        Object isVerified = claims.getClaim("email_verified");
        return isVerified != null && !isVerified.toString().equals("true");
    }

    /** Follows a path such as {@code realm_access.roles} through objects and lists. A claim's own name may have dots too. */
    private static Stream<Object> valuesAt(@Nullable Object value, String path) {
        return switch (value) {
            case null -> Stream.empty();
            case Collection<?> list -> list.stream().flatMap(element -> valuesAt(element, path));
            case Object leaf when path.isEmpty() -> Stream.of(leaf);
            case Map<?, ?> object when object.containsKey(path) -> valuesAt(object.get(path), "");
            case Map<?, ?> object ->
                IntStream.range(0, path.length())
                        .filter(index -> path.charAt(index) == '.')
                        .boxed()
                        .flatMap(dot -> valuesAt(object.get(path.substring(0, dot)), path.substring(dot + 1)));
            default -> Stream.empty();
        };
    }

    private GroupsProblem groupsProblem(JWTClaimsSet claims, List<Object> groups) {
        if (groups.stream().anyMatch(Map.class::isInstance)) {
            return GroupsProblem.GROUPS_PROBLEM_NOT_TEXT;
        }
        // See OpenID Connect Core, 5.6.2.
        boolean isElsewhere =
                claims.getClaim("_claim_names") instanceof Map<?, ?> names && names.containsKey(rules.groupsClaim());
        return isElsewhere ? GroupsProblem.GROUPS_PROBLEM_OMITTED : GroupsProblem.GROUPS_PROBLEM_UNSPECIFIED;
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
    private List<String> groupNames(List<Object> groups) {
        return stringsIn(groups)
                .map(group -> rules.prefix() + group)
                .filter(AccessChecks::isGroup)
                .distinct()
                .sorted()
                // Thousands of cached tokens can list the same hundreds of groups.
                .map(String::intern)
                .toList();
    }

    static String displayName(JWTClaimsSet claims, JwtRules rules) {
        return rules.nameClaims().stream()
                .filter(name -> !name.equals(EMAIL) || !hasUnverifiedEmail(claims))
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
