/** Reads the audit history in order, and verifies its hash chain. */
@NullMarked
package io.omnirelay.cli.ops.audit;

import org.jspecify.annotations.NullMarked;
