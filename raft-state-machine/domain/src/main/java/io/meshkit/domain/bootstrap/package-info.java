/**
 * Certificate bootstrap: a workload (an application process) or a new quorum member exchanges a secret join token for a
 * certificate.
 *
 * <p>{@link io.meshkit.domain.RegistryStateMachine} calls these handlers for the RPCs of BootstrapService. A token is
 * checked when the command is applied, against the timestamp of the log entry. No secret or private key reaches the
 * state machine.
 */
@NullMarked
package io.meshkit.domain.bootstrap;

import org.jspecify.annotations.NullMarked;
