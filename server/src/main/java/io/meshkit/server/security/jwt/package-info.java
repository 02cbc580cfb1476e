/**
 * Authenticates callers by the JSON Web Tokens of external issuers, and helps people to get one. Their permissions come from role bindings.
 *
 * <p>Authentication runs on every call and never blocks: the issuers' keys are fetched in the background. Invariants: a signature
 * is checked only with the issuer's public keys, never with a key from the token; only the configured, asymmetric
 * algorithms are accepted; a scope claim can only reduce permissions.
 */
@NullMarked
package io.meshkit.server.security.jwt;

import org.jspecify.annotations.NullMarked;
