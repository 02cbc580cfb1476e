/**
 * What every request has, whatever it does: a caller, options, an access rule, and a place in a command of the Raft
 * log. This package does not read the state.
 */
@NullMarked
package io.meshkit.domain.rpc;

import org.jspecify.annotations.NullMarked;
