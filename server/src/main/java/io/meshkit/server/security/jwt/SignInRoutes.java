package io.meshkit.server.security.jwt;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP routes of {@link OidcFlows}, which need no credential. Their parameters are form-encoded in a header, which
 * keeps secrets out of URLs, and which the page of another site cannot send.
 */
public final class SignInRoutes {
    /** Describes the registry and its provider. Each step is a POST to a path below it. */
    public static final String PATH = "/meshkit/sign-in";

    private static final String HEADER = "x-meshkit-sign-in";

    /** Limits what callers without a credential can have waiting for the provider. One host gets half of it. */
    private static final int CONCURRENT_STEPS_MAX = 8;

    private static final Map<String, Step> STEPS = Map.of(
            PATH + "/start", (flows, form) -> flows.start(URI.create(form.get("redirectUri"))),
            PATH + "/finish",
                    (flows, form) -> flows.finish(
                            URI.create(form.get("redirectUri")),
                            form.get("query"),
                            new State(form.get("state")),
                            new Nonce(form.get("nonce")),
                            new CodeVerifier(form.get("verifier"))),
            PATH + "/start-device", (flows, _) -> flows.startDevice(),
            PATH + "/finish-device", (flows, form) -> flows.finishDevice(new DeviceCode(form.get("deviceCode"))),
            PATH + "/refresh", (flows, form) -> flows.refresh(new RefreshToken(form.get("refreshToken"))),
            PATH + "/revoke", (flows, form) -> flows.revoke(new RefreshToken(form.get("refreshToken"))));

    private final @Nullable OidcFlows flows;

    /** The host of each step that is running. Guarded by this. */
    private final List<Object> runningSteps = new ArrayList<>();

    private interface Step {
        Mapping take(OidcFlows flows, Form form) throws IOException, InterruptedException, ParseException;
    }

    private record Form(Map<String, List<String>> values) {
        String get(String name) {
            return values.getOrDefault(name, List.of()).stream()
                    .filter(value -> value != null && !value.isBlank())
                    .findFirst()
                    .orElseThrow(() -> malformed("has no " + name));
        }
    }

    /** @param flows null if no issuer has a client id */
    public SignInRoutes(@Nullable OidcFlows flows) {
        this.flows = flows;
    }

    public static Set<String> stepPaths() {
        return STEPS.keySet();
    }

    public List<Route> routes(ServerConfig config) {
        Mapping description = Mapping.of("clusterId", config.clusterId().toString())
                .with("clusterName", config.clusterName())
                .with("issuer", flows == null ? null : flows.issuer());
        List<Route> routes = new ArrayList<>(List.of(new Route(PATH, _ -> json(description))));
        STEPS.forEach((path, step) -> routes.add(new Route(path, Set.of("POST"), request -> take(step, request))));
        return routes;
    }

    private Route.Response take(Step step, Route.Request request) throws InterruptedException {
        if (flows == null) {
            throw RegistryException.precondition(
                    "this registry has no provider at which people can sign in",
                    "Have an administrator set an issuer and its client-id in the authentication settings of every"
                            + " node, or request a credential from them.");
        }
        String form = request.headers().get(HEADER);
        if (form == null) {
            throw malformed("is missing");
        }
        Object host = request.remote() instanceof InetSocketAddress address ? address.getAddress() : request.remote();
        if (!tryBegin(host)) {
            throw RegistryException.of(
                    ErrorCode.OVERLOADED,
                    "too many sign-ins are waiting for " + flows.issuer(),
                    "Try again in a few seconds.");
        }
        try {
            return json(step.take(flows, new Form(URLUtils.parseParameters(form))));
        } catch (IllegalArgumentException e) {
            // The library's message may quote a secret.
            throw malformed("has an invalid value");
        } catch (IOException | ParseException e) {
            throw RegistryException.precondition(
                    "the provider " + flows.issuer() + " is not available: " + e.getMessage(),
                    "If the provider is up, have an administrator check the issuer in the nodes' authentication"
                            + " settings. Otherwise try again later. Certificates and the registry's own tokens still"
                            + " work.");
        } finally {
            end(host);
        }
    }

    private synchronized boolean tryBegin(Object host) {
        return runningSteps.size() < CONCURRENT_STEPS_MAX
                && Collections.frequency(runningSteps, host) < CONCURRENT_STEPS_MAX / 2
                && runningSteps.add(host);
    }

    private synchronized void end(Object host) {
        runningSteps.remove(host);
    }

    private static Route.Response json(Mapping body) {
        return Route.Response.json(200, JsonWriter.compact(body) + "\n");
    }

    private static RegistryException malformed(String problem) {
        return RegistryException.invalid(
                "the header " + HEADER + " " + problem, "Sign in with the console, or run: omnirelay login");
    }
}
