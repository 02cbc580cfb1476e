/**
 * Chaos scenarios, which combine jepsen's faults or experiments with jepsen's checkers and with objectives. They run as
 * a separate program that has all jars on its class path.
 */
@NullMarked
package io.omnirelay.tools.chaos;

import org.jspecify.annotations.NullMarked;
