/**
 * The core of the state machine, shared by all record kinds: tables and keys, the overlay in which commands stage their
 * writes, record headers, the journal with its hash chain, and the deduplication of retries.
 *
 * <p>Called by the command handlers and by {@link io.meshkit.domain.RegistryStateMachine}. Every stored byte is a
 * function of the log: nothing here reads a clock, uses randomness or iterates in hash order.
 */
@NullMarked
package io.meshkit.domain.kernel;

import org.jspecify.annotations.NullMarked;
