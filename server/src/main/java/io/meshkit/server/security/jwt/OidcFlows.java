package io.meshkit.server.security.jwt;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationGrantError;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of OpenID Connect, which a node takes for the command line and the console. The caller keeps all state
 * between two steps, so any node can take the next one. The credential that results is the ID token. Thread-safe.
 */
public final class OidcFlows {
    private static final Scope USUAL_SCOPES = new Scope("profile", "email", "groups", "offline_access");

    private final IssuerClient client;
    private final JwtRules rules;
    private final ClientID clientId;
    private final Scope configuredScopes;
    private final boolean promptsForConsent;

    public OidcFlows(IssuerClient client, JwtRules rules, ServerConfig config) {
        this.client = client;
        this.rules = rules;
        this.clientId = new ClientID(rules.clientId());
        this.configuredScopes = Scope.parse(config.get(AuthenticationSettings.SCOPES));
        this.promptsForConsent = config.get(AuthenticationSettings.CONSENT);
    }

    String issuer() {
        return rules.issuer();
    }

    /** Begins the authorization code flow. The provider checks that the client may use the redirect address. */
    Mapping start(URI redirectUri) throws IOException, InterruptedException {
        OIDCProviderMetadata provider = client.discover(issuer());
        Scope scopes = scopes(provider);
        State state = new State();
        Nonce nonce = new Nonce();
        CodeVerifier verifier = new CodeVerifier();
        boolean needsConsent = promptsForConsent && scopes.contains(OIDCScopeValue.OFFLINE_ACCESS);
        URI url = new AuthenticationRequest.Builder(ResponseType.CODE, scopes, clientId, redirectUri)
                .endpointURI(IssuerClient.requireSecure(provider.getAuthorizationEndpointURI()))
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .prompt(needsConsent ? new Prompt(Prompt.Type.CONSENT) : null)
                .build()
                .toURI();
        return Mapping.of("url", url.toString())
                .with("state", state.getValue())
                .with("nonce", nonce.getValue())
                .with("verifier", verifier.getValue());
    }

    /** Exchanges the code in the query with which the provider has redirected the browser. */
    Mapping finish(URI redirectUri, String query, State state, Nonce nonce, CodeVerifier verifier)
            throws IOException, InterruptedException, ParseException {
        AuthorizationResponse response = AuthorizationResponse.parse(redirectUri, URLUtils.parseParameters(query));
        if (!state.equals(response.getState())) {
            throw RegistryException.invalid("the provider's response belongs to another sign-in", "Sign in again.");
        }
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
        if (code == null) {
            throw new ParseException("the redirect has no code");
        }
        return tokens(requestTokens(new AuthorizationCodeGrant(code, redirectUri, verifier)), nonce);
    }

    Mapping startDevice() throws IOException, InterruptedException, ParseException {
        OIDCProviderMetadata provider = client.discover(issuer());
        URI endpoint = provider.getDeviceAuthorizationEndpointURI();
        if (endpoint == null) {
            throw RegistryException.precondition(
                    issuer() + " does not offer the device flow",
                    "Sign in with a browser that reaches this machine: omnirelay login --no-browser");
        }
        DeviceAuthorizationResponse response = DeviceAuthorizationResponse.parse(
                client.send(new DeviceAuthorizationRequest(endpoint, clientId, scopes(provider)).toHTTPRequest()));
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        DeviceAuthorizationSuccessResponse device = response.toSuccessResponse();
        URI url = Objects.requireNonNullElse(device.getVerificationURIComplete(), device.getVerificationURI());
        return Mapping.of("url", url.toString())
                .with("userCode", device.getUserCode().getValue())
                .with("deviceCode", device.getDeviceCode().getValue())
                .with("intervalSeconds", device.getInterval())
                .with("lifetimeSeconds", device.getLifetime());
    }

    /** Returns the tokens, or only {@code slowDown} if the person has not finished yet. */
    Mapping finishDevice(DeviceCode code) throws IOException, InterruptedException, ParseException {
        TokenResponse response = requestTokens(new DeviceCodeGrant(code));
        ErrorObject error =
                response.indicatesSuccess() ? null : response.toErrorResponse().getErrorObject();
        boolean slowDown = DeviceAuthorizationGrantError.SLOW_DOWN.equals(error);
        return slowDown || DeviceAuthorizationGrantError.AUTHORIZATION_PENDING.equals(error)
                ? Mapping.of("slowDown", slowDown)
                : tokens(response, null);
    }

    Mapping refresh(RefreshToken token) throws IOException, InterruptedException, ParseException {
        Mapping tokens = tokens(requestTokens(new RefreshTokenGrant(token)), null);
        // A provider that does not rotate refresh tokens need not repeat the old one.
        tokens.putIfAbsent("refreshToken", token.getValue());
        return tokens;
    }

    Mapping revoke(RefreshToken token) throws IOException, InterruptedException {
        URI endpoint = client.discover(issuer()).getRevocationEndpointURI();
        if (endpoint != null) {
            HTTPResponse response = client.send(new TokenRevocationRequest(endpoint, clientId, token).toHTTPRequest());
            if (!response.indicatesSuccess()) {
                throw refusal(ErrorObject.parse(response));
            }
        }
        return Mapping.of("revoked", endpoint != null);
    }

    private Scope scopes(OIDCProviderMetadata provider) {
        Scope offered = Objects.requireNonNullElse(provider.getScopes(), USUAL_SCOPES);
        Stream<Scope.Value> wanted = configuredScopes.isEmpty()
                ? USUAL_SCOPES.stream().filter(offered::contains)
                : configuredScopes.stream();
        Scope scopes = new Scope(OIDCScopeValue.OPENID);
        wanted.forEach(scopes::add);
        return scopes;
    }

    private TokenResponse requestTokens(AuthorizationGrant grant)
            throws IOException, InterruptedException, ParseException {
        URI endpoint = IssuerClient.requireSecure(client.discover(issuer()).getTokenEndpointURI());
        return OIDCTokenResponseParser.parse(client.send(
                new TokenRequest.Builder(endpoint, clientId, grant).build().toHTTPRequest()));
    }

    /** Checks the ID token's claims. {@link JwtProvider} verifies its signature when it is used. */
    private Mapping tokens(TokenResponse response, @Nullable Nonce nonce) throws IOException {
        if (!response.indicatesSuccess()) {
            throw refusal(response.toErrorResponse().getErrorObject());
        }
        OIDCTokens tokens = response.toSuccessResponse().getTokens().toOIDCTokens();
        JWT idToken = tokens.getIDToken();
        if (idToken == null) {
            throw RegistryException.of(ErrorCode.UNAUTHENTICATED, issuer() + " sent no ID token", "Sign in again.");
        }
        try {
            JWTClaimsSet claims = idToken.getJWTClaimsSet();
            int skewSeconds = (int) Math.ceilDiv(rules.clockSkewMs(), 1000);
            new IDTokenClaimsVerifier(new Issuer(issuer()), clientId, nonce, skewSeconds).verify(claims, null);
            RefreshToken refreshToken = tokens.getRefreshToken();
            // A lifetime, unlike a time, does not depend on the caller's clock.
            return Mapping.of("token", idToken.getParsedString())
                    .with("refreshToken", refreshToken == null ? null : refreshToken.getValue())
                    .with(
                            "lifetimeMs",
                            claims.getExpirationTime().getTime()
                                    - claims.getIssueTime().getTime());
        } catch (BadJWTException | java.text.ParseException e) {
            throw new IOException("its ID token is not valid: " + e.getMessage(), e);
        }
    }

    /** Only UNAUTHENTICATED tells the caller that its code or token is of no further use. */
    private RegistryException refusal(ErrorObject error) {
        String reason = Objects.requireNonNullElse(error.getCode(), "HTTP status " + error.getHTTPStatusCode())
                + (error.getDescription() == null ? "" : " (" + error.getDescription() + ")");
        boolean isFinal = Stream.of(
                        OAuth2Error.INVALID_GRANT,
                        OAuth2Error.ACCESS_DENIED,
                        DeviceAuthorizationGrantError.EXPIRED_TOKEN)
                .anyMatch(error::equals);
        boolean isMisconfigured = Stream.of(
                        OAuth2Error.INVALID_CLIENT, OAuth2Error.UNAUTHORIZED_CLIENT, OAuth2Error.INVALID_SCOPE)
                .anyMatch(error::equals);
        String check = " check that " + clientId + " is a public client that may use this flow and its scopes.";
        return RegistryException.of(
                isFinal ? ErrorCode.UNAUTHENTICATED : ErrorCode.PRECONDITION_FAILED,
                issuer() + " refused the request: " + reason,
                isFinal
                        ? "Sign in again."
                        : isMisconfigured
                                ? "Have an administrator" + check
                                : "Try again later. If this repeats, have an administrator" + check);
    }
}
