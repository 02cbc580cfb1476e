package io.meshkit.server.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.runtime.config.ConfigFiles;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.BrowserSignIn;
import io.meshkit.v1.EndSignInRequest;
import io.meshkit.v1.FinishDeviceSignInRequest;
import io.meshkit.v1.FinishSignInRequest;
import io.meshkit.v1.LastLogout;
import io.meshkit.v1.RefreshSignInRequest;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.StartDeviceSignInRequest;
import io.meshkit.v1.StartDeviceSignInResponse;
import io.meshkit.v1.StartSignInRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of signing in, at a provider on loopback that has the habits of several real ones. */
class OidcFlowsTest {
    private final Issuer keys = new Issuer("meshkit", "flows", System.currentTimeMillis());
    private final List<Map<String, List<String>>> forms = new CopyOnWriteArrayList<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private volatile int tokenStatus = 200;
    private volatile String tokenError = "";
    private volatile boolean saysWhenItAsked = true;
    private HttpServer provider;
    private String issuer;
    private ServerConfig config;
    private OidcFlows flows;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        provider = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        provider.createContext("/", this::answer);
        provider.start();
        issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
        String settings =
                "authentication: {jwt: {issuer: '" + issuer + "', client-id: meshkit, client-secret: s3cret}}";
        config = ServerConfig.load(ConfigFiles.write(directory, ConfigFiles.MINIMAL + settings), Map.of(), List.of());
        flows = new OidcFlows(config.jwtIssuers().getFirst(), config);
    }

    @AfterEach
    void stop() {
        provider.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestMethod().equals("POST")) {
            forms.add(URLUtils.parseParameters(
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
            authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("authorization")));
        }
        String body = switch (path) {
            case "/moved" -> """
                {"issuer": "@", "authorization_endpoint": "@/auth", "token_endpoint": "@/token", "device_authorization_endpoint": "@/device",
                 "end_session_endpoint": "@/logout", "subject_types_supported": [], "ui_locales_supported": ["en_US"],
                 "scopes_supported": ["openid", "email"], "authorization_response_iss_parameter_supported": true}""";
            case "/device" -> """
                {"device_code": "d", "user_code": "CODE", "verification_url": "@/confirm", "expires_in": 90}""";
            case "/token" ->
                tokenStatus != 200
                        ? "{\"error\": \"" + tokenError + "\", \"error_description\": \"for s3cret\"}"
                        : "{\"token_type\": \"Bearer\", \"access_token\": \"a\", \"scope\": \"email\", \"id_token\": \""
                                + keys.token(claims -> claims.issuer(issuer)
                                        .issueTime(new Date())
                                        .claim(
                                                "auth_time",
                                                saysWhenItAsked ? Instant.now().getEpochSecond() - 600 : null))
                                + "\"}";
            default -> "{}";
        };
        byte[] bytes = body.replace("@", issuer).getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("content-type", "application/json");
        exchange.getResponseHeaders().set("location", "/moved");
        exchange.sendResponseHeaders(
                path.startsWith("/.well-known") ? 301 : path.equals("/token") ? tokenStatus : 200, bytes.length);
        try (exchange) {
            exchange.getResponseBody().write(bytes);
        }
    }

    @Test
    void deviceFlow_hasPkceAndTheSecret_andTheRefreshAsksForAnIdToken() throws Exception {
        StartDeviceSignInResponse started = flows.startDevice(StartDeviceSignInRequest.getDefaultInstance());
        SignInTokens tokens = flows.finishDevice(FinishDeviceSignInRequest.newBuilder()
                        .setFlow(started.getFlow())
                        .build())
                .getTokens();
        SignInTokens refreshed = flows.refresh(RefreshSignInRequest.newBuilder()
                .setRefreshToken("kept")
                .setScope(tokens.getScope())
                .build());

        assertThat(started.getUrl()).isEqualTo(issuer + "/confirm");
        assertThat(forms.get(0)).containsKeys("client_id", "code_challenge");
        assertThat(forms.get(1).get("code_verifier"))
                .containsExactly(started.getFlow().getVerifier());
        assertThat(forms.get(2).get("scope").getFirst().split(" ", -1)).containsExactlyInAnyOrder("openid", "email");
        assertThat(authorizations)
                .containsOnly("Basic "
                        + Base64.getEncoder().encodeToString("meshkit:s3cret".getBytes(StandardCharsets.UTF_8)));
        assertThat(refreshed.getRefreshToken()).isEqualTo("kept");
    }

    @Test
    void deviceFlow_refusesASessionFromBeforeTheLogout_ifTheProviderHasAskedForNoPassword() throws Exception {
        FinishDeviceSignInRequest.Builder poll = FinishDeviceSignInRequest.newBuilder()
                .setFlow(flows.startDevice(StartDeviceSignInRequest.getDefaultInstance())
                        .getFlow());

        assertThat(flows.finishDevice(poll.setLastLogout(LastLogout.newBuilder().setAge(Times.duration(700_000)))
                                .build())
                        .hasTokens())
                .isTrue();
        assertThatThrownBy(() -> flows.finishDevice(
                        poll.setLastLogout(LastLogout.newBuilder().setAge(Times.duration(500_000)))
                                .build()))
                .isInstanceOfSatisfying(RegistryException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                    assertThat(refusal.detail().getHint()).contains("private window", issuer + "/logout");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "400, invalid_grant, UNAUTHENTICATED",
        "400, interaction_required, UNAUTHENTICATED",
        "400, invalid_request, UNAUTHENTICATED",
        "401, invalid_client, PRECONDITION_FAILED",
        "400, temporarily_unavailable, PROVIDER_UNAVAILABLE",
        "429, invalid_request, PROVIDER_UNAVAILABLE",
        "503, any, PROVIDER_UNAVAILABLE"
    })
    void refusedRefresh_endsTheSession_unlessTheProviderOrItsSettingsAreAtFault(
            int status, String error, ErrorCode expected) {
        tokenStatus = status;
        tokenError = error;

        assertThatThrownBy(() -> flows.refresh(
                        RefreshSignInRequest.newBuilder().setRefreshToken("r").build()))
                .hasMessageContaining(error)
                .hasMessageNotContaining("s3cret")
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&iss=https://other.test"})
    void redirectOfAnotherIssuer_isRefused_beforeItsCodeIsSent(String parameter) throws Exception {
        BrowserSignIn flow = flows.start(StartSignInRequest.newBuilder()
                        .setRedirectUri("http://127.0.0.1/callback")
                        .build())
                .getFlow();

        assertThatThrownBy(() -> flows.finish(FinishSignInRequest.newBuilder()
                        .setFlow(flow)
                        .setQuery("code=c&state=" + flow.getState() + parameter)
                        .build()))
                .hasMessageContaining("another sign-in");
        assertThat(forms).isEmpty();
    }

    @Test
    void logout_leadsToTheProvider_andTheNextSignInAsksForTheAccount() throws Exception {
        StartSignInRequest.Builder start = StartSignInRequest.newBuilder().setRedirectUri("http://127.0.0.1/callback");

        assertThat(flows.end(EndSignInRequest.getDefaultInstance()).getUrl())
                .isEqualTo(issuer + "/logout?client_id=meshkit");
        assertThat(flows.start(start.build()).getUrl()).doesNotContain("prompt", "max_age");
        assertThat(flows.start(start.setReauthenticate(true).build()).getUrl()).contains("prompt=login", "max_age=0");
    }

    @Test
    void clientSecret_isNeverPrinted() {
        assertThat(config.values().print()).contains("client-secret").doesNotContain("s3cret");
        assertThat(config.jwtIssuers().toString()).doesNotContain("s3cret");
    }

    @Test
    void accountThatHasLoggedOut_mustBeConfirmed_ifTheProviderDoesNotSayWhenItAsked() throws Exception {
        saysWhenItAsked = false;
        SignInTokens first = signInAfterLogoutOf("another.session");

        assertThat(first.getLoggedOutAccount()).isEmpty();
        assertThat(signInAfterLogoutOf(first.getSession()).getLoggedOutAccount())
                .isNotEmpty();
        assertThat(signInAfterLogoutOf("").getLoggedOutAccount()).isNotEmpty();
    }

    private SignInTokens signInAfterLogoutOf(String session) throws Exception {
        return flows.finishDevice(FinishDeviceSignInRequest.newBuilder()
                        .setFlow(flows.startDevice(StartDeviceSignInRequest.getDefaultInstance())
                                .getFlow())
                        .setLastLogout(LastLogout.newBuilder().addSessions(session))
                        .build())
                .getTokens();
    }
}
