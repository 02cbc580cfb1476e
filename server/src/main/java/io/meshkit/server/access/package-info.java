/**
 * Who calls and what they may do: principals, scopes, and the interceptor that checks every RPC's rule.
 *
 * <p>Invariant: nothing passes without a principal whose scopes include the RPC's, except the health check.
 */
@NullMarked
package io.meshkit.server.access;

import org.jspecify.annotations.NullMarked;
