/**
 * The RPCs that register, update, list, cordon and drain peers (service instances). The handlers are deterministic: the
 * same state and request give the same decision on every replica.
 */
@NullMarked
package io.meshkit.domain.peers;

import org.jspecify.annotations.NullMarked;
