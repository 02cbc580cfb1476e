/**
 * Traces of calls, from the node that receives one to the leader's apply.
 *
 * <p>Invariants: a trace travels in headers only, so the log and the state are the same with and without it. The rest of
 * the server knows only {@code Tracing} and {@code CallTrace}, which load no class of OpenTelemetry while tracing is off.
 */
@NullMarked
package io.meshkit.server.tracing;

import org.jspecify.annotations.NullMarked;
