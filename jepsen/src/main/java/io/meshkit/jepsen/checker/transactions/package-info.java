/** Finds dependency cycles in the history of list-append transactions. */
@NullMarked
package io.meshkit.jepsen.checker.transactions;

import org.jspecify.annotations.NullMarked;
