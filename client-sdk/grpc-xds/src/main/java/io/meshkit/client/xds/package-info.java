/** Adds what grpc-java's xDS client needs to reach a quorum. gRPC discovers these classes automatically. */
@NullMarked
package io.meshkit.client.xds;

import org.jspecify.annotations.NullMarked;
