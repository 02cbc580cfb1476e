/** Scenarios: jepsen's faults or experiments, jepsen's checkers, and objectives. A program of its own, with all jars. */
@NullMarked
package io.omnirelay.cli.chaos;

import org.jspecify.annotations.NullMarked;
