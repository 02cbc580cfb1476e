/**
 * Reports this node's liveness, its readiness and its view of the quorum.
 *
 * <p>Called by the health endpoints and by GetQuorumStatus. Invariant: a node is ready only if it has just passed a
 * read barrier.
 */
@NullMarked
package io.meshkit.server.quorum.status;

import org.jspecify.annotations.NullMarked;
