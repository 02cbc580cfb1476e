/**
 * OmniRelay, the transport library: serves any protobuf service over gRPC and as REST, on HTTP/3, HTTP/2 and HTTP/1.1.
 * It holds no registry state.
 *
 * <p>The subpackages build on the types in this package, and {@code server} assembles them into a server.
 */
@NullMarked
package io.omnirelay.transport;

import org.jspecify.annotations.NullMarked;
