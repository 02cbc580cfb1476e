/**
 * Distributed tracing of calls, from the receiving node to the leader's state machine.
 *
 * <p>Invariants: trace context travels only in headers, so the Raft log and the state are the same with and without
 * tracing. The rest of the server uses only {@code Tracing} and {@code CallTrace}, which load no OpenTelemetry class
 * while tracing is off.
 */
@NullMarked
package io.meshkit.server.runtime.telemetry;

import org.jspecify.annotations.NullMarked;
