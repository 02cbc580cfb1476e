/**
 * gRPC over HTTP/2 by grpc-java's Netty server, with health, reflection and counters. Called by
 * {@code OmniRelayServer}. Requests are read, and calls are run, by the same code as on the HTTPS port.
 */
@NullMarked
package io.omnirelay.transport.grpc;

import org.jspecify.annotations.NullMarked;
