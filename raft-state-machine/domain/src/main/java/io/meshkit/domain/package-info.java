/**
 * The registry's state machine, written as a pure function: from a view of the state, a command and its position and
 * time in the Raft log, it computes the writes and the response. It uses no clocks, randomness, threads or I/O.
 */
@NullMarked
package io.meshkit.domain;

import org.jspecify.annotations.NullMarked;
