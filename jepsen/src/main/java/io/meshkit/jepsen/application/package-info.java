/**
 * A program as users write them, with the client SDK and its defaults: none of its calls may fail while the quorum's
 * members are replaced in an orderly way. The runner starts it in separate processes, also with the SDK of an earlier
 * version.
 *
 * <p>Invariant: it uses only API that the SDK of the last release has (docs/compatibility.md).
 */
@NullMarked
package io.meshkit.jepsen.application;

import org.jspecify.annotations.NullMarked;
