/**
 * Bootstrap: a workload or a new member exchanges a join token for a certificate.
 *
 * <p>Called by {@link io.meshkit.domain.RegistryStateMachine} for the RPCs of BootstrapService. Invariants: whether
 * and for what a token may be used is decided when the command is applied, by log time; no secret and no private key
 * ever reaches the domain.
 */
@NullMarked
package io.meshkit.domain.bootstrap;

import org.jspecify.annotations.NullMarked;
