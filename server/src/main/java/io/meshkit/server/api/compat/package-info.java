/**
 * The compatibility layer for clients of the legacy OmniRelay control API: the gRPC package
 * {@code omnirelay.mesh.control.v1} and the REST resources under {@code /control}.
 *
 * <p>Every call is translated to {@code meshkit.v1} and uses the same reads and watches. Invariant: a client that
 * resumes from the last position that it received misses nothing.
 */
@NullMarked
package io.meshkit.server.api.compat;

import org.jspecify.annotations.NullMarked;
