/**
 * Applies the transport policy, which restricts the transports (such as HTTP/3) and encodings that clients may use for
 * each endpoint. The policy engine itself is {@code io.omnirelay.transport.policy}.
 *
 * <p>Invariants: a node does not start with a policy that conflicts with what it serves; a conflicting policy document
 * in the registry is ignored, and the previous policy stays in force; metric label values come from the catalog of
 * endpoints.
 */
@NullMarked
package io.meshkit.server.api.policy;

import org.jspecify.annotations.NullMarked;
