/**
 * The client SDK: one entry point, {@link io.meshkit.client.MeshKitClient}, whose generic core calls any RPC of
 * the contract, with the retries, the leader awareness and the paging that every caller needs. The typed façades
 * ({@code PeersApi} and its siblings) are thin: a new RPC works through the core before it has a façade. Each of their
 * methods has an asynchronous form, {@code getAsync} beside {@code get}, which makes the request; the other waits for it.
 * Tests of users override what they need of a façade, or of the client.
 *
 * <p>Called by the CLI, the test tools and third parties. Invariants: a mutation keeps its request id over all of
 * its attempts, a rejection is never retried, and a call never takes longer than its deadline.
 *
 * <p>This package is the whole API. The machinery is in {@code internal.calls}, {@code .watches}, {@code .shards},
 * {@code .joining} and {@code .threads}, which the module does not export and any release may change. The few helpers
 * that remain here use package-private members of the public classes.
 */
@NullMarked
package io.meshkit.client;

import org.jspecify.annotations.NullMarked;
