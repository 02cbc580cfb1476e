/**
 * The RPCs on leadership scopes (campaign, resign, delete), and the fencing of mutations made on behalf of a scope.
 *
 * <p>Called through {@code io.meshkit.domain.CommandHandlers} and, when leases end, by
 * {@code io.meshkit.domain.leases}. Pure. Invariants: a scope has at most one leader; candidates wait only while there
 * is a leader; every election gets a new fencing token.
 */
@NullMarked
package io.meshkit.domain.leadership;

import org.jspecify.annotations.NullMarked;
