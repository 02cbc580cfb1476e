/**
 * Formats and prints results, errors and progress for people and for programs. Every command uses this package, and it
 * depends on no command.
 */
@NullMarked
package io.omnirelay.cli.output;

import org.jspecify.annotations.NullMarked;
