/** Checks that the history of a register is linearizable, and minimizes counterexamples. */
@NullMarked
package io.meshkit.jepsen.checker.linearizability;

import org.jspecify.annotations.NullMarked;
