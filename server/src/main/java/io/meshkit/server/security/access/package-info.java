/**
 * Authentication and authorization of client calls: credential providers, principals, and the interceptor that enforces
 * each RPC's required scope.
 *
 * <p>Invariant: apart from the health check, no call proceeds without a principal that holds the RPC's scope.
 */
@NullMarked
package io.meshkit.server.security.access;

import org.jspecify.annotations.NullMarked;
