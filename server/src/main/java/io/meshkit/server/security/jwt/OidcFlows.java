package io.meshkit.server.security.jwt;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationGrantError;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCScopeValue;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.BrowserSignIn;
import io.meshkit.v1.DeviceSignIn;
import io.meshkit.v1.EndSignInRequest;
import io.meshkit.v1.EndSignInResponse;
import io.meshkit.v1.FinishDeviceSignInRequest;
import io.meshkit.v1.FinishDeviceSignInResponse;
import io.meshkit.v1.FinishSignInRequest;
import io.meshkit.v1.RefreshSignInRequest;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.StartDeviceSignInRequest;
import io.meshkit.v1.StartDeviceSignInResponse;
import io.meshkit.v1.StartSignInRequest;
import io.meshkit.v1.StartSignInResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import net.minidev.json.JSONObject;
import org.jspecify.annotations.Nullable;

/** The steps of OpenID Connect, as {@code sign_in.proto} describes them. Thread-safe. */
public final class OidcFlows {
    private static final List<String> USUAL_SCOPES = List.of("profile", "email", "groups", "offline_access");

    /** A code or a refresh token can be used only once, so giving up on its answer ends the session. */
    private static final Duration SINGLE_USE_TIMEOUT = Duration.ofSeconds(25);

    private final IssuerClient client;
    private final JwtRules rules;
    private final ClientID clientId;
    private final @Nullable Secret secret;
    private final ProviderErrors errors;
    private final LogoutCheck logouts;
    private final Scope configuredScopes;
    private final boolean promptsForConsent;
    private final boolean endsSessions;

    public OidcFlows(ServerConfig.Jwt issuer, ServerConfig config) throws IOException {
        this.client = new IssuerClient(issuer.ca());
        this.rules = issuer.rules();
        this.clientId = new ClientID(rules.clientId());
        this.secret = issuer.clientSecret();
        this.errors = new ProviderErrors(rules, secret != null);
        this.logouts = new LogoutCheck(rules);
        this.configuredScopes = Scope.parse(config.get(AuthenticationSettings.SCOPES));
        this.promptsForConsent = config.get(AuthenticationSettings.CONSENT);
        this.endsSessions = config.get(AuthenticationSettings.END_SESSION);
    }

    String issuer() {
        return rules.issuer();
    }

    ProviderErrors errors() {
        return errors;
    }

    StartSignInResponse start(StartSignInRequest request) throws IOException, InterruptedException {
        URI redirectUri = URI.create(required(request.getRedirectUri()));
        ProviderDescription provider = client.discover(issuer());
        Scope scopes = scopes(provider);
        State state = new State();
        Nonce nonce = new Nonce();
        CodeVerifier verifier = new CodeVerifier();
        Prompt prompt = new Prompt();
        if (request.getReauthenticate()) {
            prompt.add(Prompt.Type.LOGIN);
        }
        if (promptsForConsent && scopes.contains(OIDCScopeValue.OFFLINE_ACCESS)) {
            prompt.add(Prompt.Type.CONSENT);
        }
        URI url = new AuthenticationRequest.Builder(ResponseType.CODE, scopes, clientId, redirectUri)
                .endpointURI(provider.endpoint("authorization_endpoint"))
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .prompt(prompt.isEmpty() ? null : prompt)
                // Not every provider knows prompt=login. A negative age sends none.
                .maxAge(request.getReauthenticate() ? 0 : -1)
                .build()
                .toURI();
        return StartSignInResponse.newBuilder()
                .setUrl(url.toString())
                .setFlow(BrowserSignIn.newBuilder()
                        .setRedirectUri(request.getRedirectUri())
                        .setState(state.getValue())
                        .setNonce(nonce.getValue())
                        .setVerifier(verifier.getValue()))
                .build();
    }

    SignInTokens finish(FinishSignInRequest request) throws IOException, InterruptedException, ParseException {
        BrowserSignIn flow = request.getFlow();
        URI redirectUri = URI.create(required(flow.getRedirectUri()));
        AuthorizationResponse response =
                AuthorizationResponse.parse(redirectUri, URLUtils.parseParameters(required(request.getQuery())));
        ProviderDescription provider = client.discover(issuer());
        boolean isFromIssuer = response.getIssuer() == null
                ? !provider.namesItselfInRedirects()
                : response.getIssuer().getValue().equals(issuer());
        if (!new State(flow.getState()).equals(response.getState()) || (!isFromIssuer && response.indicatesSuccess())) {
            throw RegistryException.invalid("the provider's response belongs to another sign-in", "Sign in again.");
        }
        if (!response.indicatesSuccess()) {
            throw errors.refusal(response.toErrorResponse().getErrorObject());
        }
        AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
        if (code == null) {
            throw RegistryException.invalid("the provider's response has no code", "Sign in again.");
        }
        TokenRequest.Builder exchange = tokenRequest(
                provider, new AuthorizationCodeGrant(code, redirectUri, new CodeVerifier(flow.getVerifier())));
        SignInTokens tokens = tokens(
                requestTokens(provider, exchange, SINGLE_USE_TIMEOUT), new Nonce(flow.getNonce()), scopes(provider));
        return request.hasLastLogout() ? logouts.check(tokens, request.getLastLogout(), logoutUrl(provider)) : tokens;
    }

    StartDeviceSignInResponse startDevice(StartDeviceSignInRequest request)
            throws IOException, InterruptedException, ParseException {
        ProviderDescription provider = client.discover(issuer());
        if (!provider.offers("device_authorization_endpoint")) {
            throw RegistryException.precondition(
                    issuer() + " does not offer the device flow",
                    "Sign in with a browser that reaches this machine: omnirelay login --no-browser");
        }
        // Keycloak can require PKCE here too, and other providers ignore it.
        CodeVerifier verifier = new CodeVerifier();
        DeviceAuthorizationRequest.Builder authorization = new DeviceAuthorizationRequest.Builder(clientId)
                .endpointURI(provider.endpoint("device_authorization_endpoint"))
                .scope(scopes(provider))
                .customParameter(
                        "code_challenge",
                        CodeChallenge.compute(CodeChallengeMethod.S256, verifier)
                                .getValue())
                .customParameter("code_challenge_method", CodeChallengeMethod.S256.getValue());
        if (request.hasMaxAge()) {
            authorization.customParameter(
                    "max_age", Long.toString(request.getMaxAge().getSeconds()));
        }
        HTTPResponse response = send(provider, authorization.build().toHTTPRequest(), IssuerClient.TIMEOUT);
        if (!response.indicatesSuccess()) {
            throw errors.refusal(ErrorObject.parse(response));
        }
        JSONObject fields = response.getBodyAsJSONObject();
        // Google has its own name for the address.
        fields.putIfAbsent("verification_uri", fields.get("verification_url"));
        DeviceAuthorizationSuccessResponse device = DeviceAuthorizationSuccessResponse.parse(fields);
        return StartDeviceSignInResponse.newBuilder()
                .setUrl(Objects.requireNonNullElse(device.getVerificationURIComplete(), device.getVerificationURI())
                        .toString())
                .setUserCode(device.getUserCode().getValue())
                .setFlow(DeviceSignIn.newBuilder()
                        .setDeviceCode(device.getDeviceCode().getValue())
                        .setVerifier(verifier.getValue()))
                .setInterval(Times.duration(1_000 * device.getInterval()))
                .setLifetime(Times.duration(1_000 * device.getLifetime()))
                .build();
    }

    FinishDeviceSignInResponse finishDevice(FinishDeviceSignInRequest request)
            throws IOException, InterruptedException, ParseException {
        DeviceCodeGrant grant =
                new DeviceCodeGrant(new DeviceCode(request.getFlow().getDeviceCode()));
        ProviderDescription provider = client.discover(issuer());
        TokenResponse response = requestTokens(
                provider,
                tokenRequest(provider, grant)
                        .customParameter("code_verifier", request.getFlow().getVerifier()),
                SINGLE_USE_TIMEOUT);
        ErrorObject error =
                response.indicatesSuccess() ? null : response.toErrorResponse().getErrorObject();
        boolean slowDown = DeviceAuthorizationGrantError.SLOW_DOWN.equals(error);
        FinishDeviceSignInResponse.Builder result =
                FinishDeviceSignInResponse.newBuilder().setSlowDown(slowDown);
        if (slowDown || DeviceAuthorizationGrantError.AUTHORIZATION_PENDING.equals(error)) {
            return result.build();
        }
        SignInTokens tokens = tokens(response, null, scopes(provider));
        return result.setTokens(
                        request.hasLastLogout()
                                ? logouts.check(tokens, request.getLastLogout(), logoutUrl(provider))
                                : tokens)
                .build();
    }

    SignInTokens refresh(RefreshSignInRequest request) throws IOException, InterruptedException, ParseException {
        RefreshTokenGrant grant = new RefreshTokenGrant(new RefreshToken(request.getRefreshToken()));
        ProviderDescription provider = client.discover(issuer());
        // Okta sends an ID token only if the request has the scope openid.
        Scope scopes = Scope.parse(request.getScope());
        SignInTokens tokens = tokens(
                requestTokens(
                        provider,
                        tokenRequest(provider, grant).scope(scopes.isEmpty() ? null : scopes),
                        SINGLE_USE_TIMEOUT),
                null,
                scopes);
        // A provider that does not rotate refresh tokens need not repeat the old one.
        return tokens.getRefreshToken().isEmpty()
                ? tokens.toBuilder().setRefreshToken(request.getRefreshToken()).build()
                : tokens;
    }

    EndSignInResponse end(EndSignInRequest request) throws IOException, InterruptedException {
        ProviderDescription provider = client.discover(issuer());
        EndSignInResponse.Builder response = EndSignInResponse.newBuilder();
        logoutUrl(provider).ifPresent(response::setUrl);
        if (!request.getRefreshToken().isEmpty() && provider.offers("revocation_endpoint")) {
            TokenRevocationRequest revocation = new TokenRevocationRequest(
                    provider.endpoint("revocation_endpoint"), clientId, new RefreshToken(request.getRefreshToken()));
            response.setRevoked(send(provider, revocation.toHTTPRequest(), IssuerClient.TIMEOUT)
                    .indicatesSuccess());
        }
        return response.build();
    }

    private Optional<String> logoutUrl(ProviderDescription provider) throws IOException {
        if (!endsSessions || !provider.offers("end_session_endpoint")) {
            return Optional.empty();
        }
        // The usual hint is left out. It is the ID token, which would stay valid in the browser's history.
        return Optional.of(
                new LogoutRequest(provider.endpoint("end_session_endpoint"), null, null, clientId, null, null, null)
                        .toURI()
                        .toString());
    }

    private static String required(String value) {
        if (value.isBlank()) {
            throw new IllegalArgumentException("a value is missing");
        }
        return value;
    }

    private Scope scopes(ProviderDescription provider) {
        Scope scopes = new Scope(OIDCScopeValue.OPENID);
        scopes.addAll(configuredScopes);
        if (configuredScopes.isEmpty()) {
            USUAL_SCOPES.stream()
                    .filter(scope -> provider.maySupport("scopes_supported", scope))
                    .forEach(scopes::add);
        }
        return scopes;
    }

    private TokenRequest.Builder tokenRequest(ProviderDescription provider, AuthorizationGrant grant)
            throws IOException {
        return new TokenRequest.Builder(provider.endpoint("token_endpoint"), clientId, grant);
    }

    private TokenResponse requestTokens(ProviderDescription provider, TokenRequest.Builder request, Duration timeout)
            throws IOException, InterruptedException, ParseException {
        return OIDCTokenResponseParser.parse(send(provider, request.build().toHTTPRequest(), timeout));
    }

    private HTTPResponse send(ProviderDescription provider, HTTPRequest request, Duration timeout)
            throws IOException, InterruptedException {
        if (secret != null) {
            (provider.maySupport("token_endpoint_auth_methods_supported", "client_secret_basic")
                            ? new ClientSecretBasic(clientId, secret)
                            : new ClientSecretPost(clientId, secret))
                    .applyTo(request);
        }
        return client.send(request, timeout);
    }

    /** Checks the ID token's claims. {@link JwtProvider} verifies its signature when it is used. */
    private SignInTokens tokens(TokenResponse response, @Nullable Nonce nonce, Scope requested) {
        if (!response.indicatesSuccess()) {
            throw errors.refusalOfGrant(response.toErrorResponse().getErrorObject());
        }
        OIDCTokens tokens = response.toSuccessResponse().getTokens().toOIDCTokens();
        JWT idToken = tokens.getIDToken();
        if (idToken == null) {
            throw RegistryException.of(
                    ErrorCode.UNAUTHENTICATED,
                    issuer() + " sent no ID token",
                    "Sign in again. If this repeats, have an administrator check that the client may use the scope openid.");
        }
        try {
            JWTClaimsSet claims = idToken.getJWTClaimsSet();
            int skewSeconds = (int) Math.ceilDiv(rules.clockSkewMs(), 1000);
            new IDTokenClaimsVerifier(new Issuer(issuer()), clientId, nonce, skewSeconds).verify(claims, null);
            Scope granted =
                    new Scope(Objects.requireNonNullElse(tokens.getAccessToken().getScope(), requested));
            if (!granted.isEmpty()) {
                granted.add(OIDCScopeValue.OPENID);
            }
            return SignInTokens.newBuilder()
                    .setToken(idToken.getParsedString())
                    .setRefreshToken(
                            tokens.getRefreshToken() == null
                                    ? ""
                                    : tokens.getRefreshToken().getValue())
                    .setLifetime(Times.duration(claims.getExpirationTime().getTime()
                            - claims.getIssueTime().getTime()))
                    .setScope(granted.toString())
                    .setSession(LogoutCheck.sessionOf(claims))
                    .build();
        } catch (BadJWTException | java.text.ParseException e) {
            throw RegistryException.precondition(
                    "the ID token of " + issuer() + " is not valid: " + e.getMessage(),
                    "Have an administrator check the clocks of the nodes, and the issuer and client-id in their settings.");
        }
    }
}
