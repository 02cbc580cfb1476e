/**
 * The backup file format: reading and verifying files, and determining what they can restore. It makes no calls to a
 * registry.
 */
@NullMarked
package io.omnirelay.cli.snapshot;

import org.jspecify.annotations.NullMarked;
