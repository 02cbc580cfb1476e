/**
 * Certificate issuance: join tokens, certificates for new workloads and members, their renewal, and the rotation of the
 * quorum's CAs. Secrets are generated before a command enters the Raft log, and certificates are signed after it is
 * applied, exactly as the state machine has decided.
 *
 * <p>Called by {@link io.meshkit.server.api.Mutations}. Invariants: no secret or private key reaches the log, and
 * nothing is signed that is not recorded in the replicated state.
 */
@NullMarked
package io.meshkit.server.quorum.certificates;

import org.jspecify.annotations.NullMarked;
