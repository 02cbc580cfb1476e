/**
 * Health checks of a quorum and its machines. Checks are functions of measured values; probes measure the values of
 * this machine. Nothing here changes anything.
 */
@NullMarked
package io.omnirelay.cli.doctor;

import org.jspecify.annotations.NullMarked;
