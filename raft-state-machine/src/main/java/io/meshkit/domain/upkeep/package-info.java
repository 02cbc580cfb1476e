/**
 * The maintenance commands that the leader itself proposes; clients cannot send them. Only raising the feature level
 * and removing records create revisions.
 */
@NullMarked
package io.meshkit.domain.upkeep;

import org.jspecify.annotations.NullMarked;
