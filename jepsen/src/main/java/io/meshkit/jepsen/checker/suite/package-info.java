/** Selects the checkers for each workload, and runs them. */
@NullMarked
package io.meshkit.jepsen.checker.suite;

import org.jspecify.annotations.NullMarked;
