/**
 * Charges stored bytes to principals, from feature level 5 on: the records that each has written, and the bytes that it
 * adds to the journal per hour. The kernel calls {@link io.meshkit.domain.usage.PrincipalAccounts} for every accepted
 * command. All members must compute the same charges, so they can change only with a feature level
 * (docs/adr/state-machine.md).
 */
@NullMarked
package io.meshkit.domain.usage;

import org.jspecify.annotations.NullMarked;
