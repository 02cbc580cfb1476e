/** What grpc-java's xDS client lacks to reach a quorum. gRPC finds these classes by itself. */
@NullMarked
package io.meshkit.client.xds;

import org.jspecify.annotations.NullMarked;
