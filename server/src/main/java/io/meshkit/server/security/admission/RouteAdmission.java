package io.meshkit.server.security.admission;

import com.google.common.collect.Sets;
import io.grpc.Context;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.access.PresentedCredentials;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.internal.call.AdmittedHandler;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives plain HTTP routes the stages that an RPC passes: a CPU priority, the access check, a {@link Permit}, a turn, and
 * the charge for the unsent response. A handler finds its {@link Principal} and permit in the gRPC context. Thread-safe.
 */
public record RouteAdmission(
        Admission admission, Authenticator authenticator, CallPriorities priorities, InstantSource clock) {
    /** The time for which a caller is assumed to wait, which is the default timeout of a Prometheus scrape. */
    public static final long TIMEOUT_MS = 10_000;

    /**
     * Returns the routes with admission control applied.
     *
     * @param policy applies the transport policy, which comes before the access check
     * @throws IllegalStateException unless each method of each route has exactly one rule, and each rule has a route
     */
    public List<Route> apply(List<Route> routes, List<RouteRule> rules, UnaryOperator<Route> policy) {
        requireMatch(routes, rules);
        return routes.stream()
                .map(route -> {
                    Map<String, RouteRule> byMethod = rules.stream()
                            .filter(rule -> rule.path().equals(route.path()))
                            .collect(Collectors.toMap(RouteRule::method, rule -> rule));
                    Route admitted = new Route(route.path(), route.methods(), request -> {
                        RouteRule rule = byMethod.get(request.method().equals("HEAD") ? "GET" : request.method());
                        return serve(route, Objects.requireNonNull(rule), request);
                    });
                    // A path has one CPU priority, which is the lowest of its methods.
                    CallKind kind = Collections.max(
                            byMethod.values().stream().map(RouteRule::kind).toList());
                    return new Route(
                            route.path(),
                            route.methods(),
                            new AdmittedHandler(
                                    policy.apply(admitted).handler(),
                                    priorities.forRoute(kind),
                                    kind == CallKind.HEALTH));
                })
                .toList();
    }

    static void requireMatch(List<Route> routes, List<RouteRule> rules) {
        Set<String> served = routes.stream()
                .flatMap(route -> route.methods().stream().map(method -> method + " " + route.path()))
                .collect(Collectors.toSet());
        Set<String> declared =
                rules.stream().map(rule -> rule.method() + " " + rule.path()).collect(Collectors.toSet());
        if (!served.equals(declared)) {
            throw new IllegalStateException("these routes need both a handler and a row in RouteTable: "
                    + Sets.symmetricDifference(served, declared));
        }
    }

    private Route.Response serve(Route route, RouteRule rule, Route.Request request) throws Exception {
        AdmittedHandler.Call call = Objects.requireNonNull(AdmittedHandler.CALL.get());
        Principal principal = authorize(rule, request);
        // The details of a health check keep their priority, but can wait for other members, so their number is
        // limited.
        CallKind kind = rule.kind() == CallKind.HEALTH && principal != null ? CallKind.ADMINISTRATION : rule.kind();
        Permit permit = admission.admit(principal, call.connection(), rule.path(), kind, clock);
        var unusedEncoded = call.encoded().thenRun(() -> {
            permit.refund(Resource.CALLS, 1);
            permit.releaseTurn();
        });
        var unusedReleased = call.released().thenRun(permit::close);
        permit.charge(Resource.MEMORY, ChargedUnaryCall.SMALL_BYTES + sizeOf(request));
        Waits.await(permit.takeTurn(TIMEOUT_MS), Deadline.inMs(TIMEOUT_MS));
        Route.Response response = Context.current()
                .withValues(Principal.KEY, principal, Permit.KEY, permit)
                .call(() -> route.handler().handle(request));
        chargeResponse(permit, response.body().length);
        return response;
    }

    private @Nullable Principal authorize(RouteRule rule, Route.Request request) {
        RpcRule access = rule.access();
        if (access == null) {
            return null;
        }
        PresentedCredentials credentials =
                PresentedCredentials.of(request.headers().get("authorization"), request.session());
        return rule.kind() == CallKind.HEALTH && authenticator.isAnonymous(credentials)
                ? null
                : authenticator.authorize(credentials, access);
    }

    private static long sizeOf(Route.Request request) {
        return request.query().length()
                + request.headers().entrySet().stream()
                        .mapToLong(header -> (long) header.getKey().length()
                                + header.getValue().length())
                        .sum();
    }

    private static void chargeResponse(Permit permit, int bytes) {
        if (bytes >= ChargedUnaryCall.LARGE_BYTES) {
            permit.recordLargeResponse();
        }
        // A ChargedBody has paid in advance.
        long unpaidBytes = bytes - permit.held(Resource.RESPONSES);
        if (unpaidBytes > ChargedUnaryCall.SMALL_BYTES) {
            permit.chargeResponse(unpaidBytes);
        }
    }
}
