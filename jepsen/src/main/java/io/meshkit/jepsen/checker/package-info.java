/**
 * The interface, verdicts and helpers that all checkers share. The checkers are in the subpackages. They verify a
 * recorded history after a fault test or in {@code omnirelay jepsen check}, and do not depend on clusters or clients.
 *
 * <p>A verdict is valid or invalid only if that is proved. It is unknown if the search exceeds its budget, or if the
 * history has an operation that the model does not support.
 */
@NullMarked
package io.meshkit.jepsen.checker;

import org.jspecify.annotations.NullMarked;
