package io.meshkit.server.node;

import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.server.api.console.ConsoleFiles;
import io.meshkit.server.discovery.PrometheusTargets;
import io.meshkit.server.security.admission.CallKind;
import io.meshkit.server.security.admission.RouteRule;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists every plain HTTP route of a node with its access rule and its cost, as the protos do for RPCs. A node does not
 * start unless it serves exactly these routes.
 */
public final class RouteTable {
    private RouteTable() {}

    public static List<RouteRule> all() {
        List<RouteRule> rules = new ArrayList<>(List.of(
                open("/livez", CallKind.HEALTH),
                open("/readyz", CallKind.HEALTH),
                // Its cost is small and constant, and a fleet could not join while it was refused.
                open("/meshkit/bootstrap/anchor", CallKind.HEALTH),
                open("/", CallKind.SMALL),
                scoped("GET", "/healthz", CallKind.HEALTH, Scope.SCOPE_OBSERVE),
                scoped("GET", "/metrics", CallKind.METRICS, Scope.SCOPE_OBSERVE),
                scoped("GET", "/openapi.json", CallKind.LIST, Scope.SCOPE_OBSERVE),
                scoped("GET", "/console/dns", CallKind.SMALL, Scope.SCOPE_OBSERVE),
                scoped("GET", "/omnirelay/control/tls", CallKind.SMALL, Scope.SCOPE_OBSERVE),
                scoped("POST", "/omnirelay/control/tls", CallKind.ADMINISTRATION, Scope.SCOPE_ADMIN),
                new RouteRule("GET", PrometheusTargets.PATH, CallKind.SCAN, PrometheusTargets.RULE)));
        ConsoleFiles.routes().forEach(file -> rules.add(open(file.path(), CallKind.SMALL)));
        return List.copyOf(rules);
    }

    private static RouteRule open(String path, CallKind kind) {
        return new RouteRule("GET", path, kind, null);
    }

    private static RouteRule scoped(String method, String path, CallKind kind, Scope scope) {
        return new RouteRule(method, path, kind, new RpcRule(path, scope, VerbKind.VERB_KIND_NODE, false));
    }
}
