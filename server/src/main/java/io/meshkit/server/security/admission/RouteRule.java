package io.meshkit.server.security.admission;

import io.meshkit.domain.rpc.RpcRule;
import org.jspecify.annotations.Nullable;

/**
 * Who may call a plain HTTP route, and how the call is charged.
 *
 * @param method GET, which includes HEAD, or POST
 * @param access null if the route needs no credential. A health check applies it only to callers that present one.
 */
public record RouteRule(
        String method, String path, CallKind kind, @Nullable RpcRule access) {}
